import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import { type Ballot, type ProposerId, isBallot } from "@quorate/replica";
import { copyShortLived } from "@quorate/replica/internal";
import type { ProcessTable, Processes } from "./body-codec.ts";

// `Copies` carries up to a thousand registers. Like a run, it is encoded row by row, whereas a generated codec would
// write one column after another.

/** The estimated encoded size of a register, excluding its key and value, in bytes. */
const rowBytes = 20;

/** Registers as parallel arrays. A digest has no values. */
export interface Copies {
  readonly keys: readonly string[];
  readonly ballots: readonly Ballot[];
  readonly values?: readonly Uint8Array[] | undefined;
  /** In a digest, the size of each value. */
  readonly sizes?: readonly number[] | undefined;
  /** The keys that may have a transaction record (M9, M10). This is not one of the parallel arrays. */
  readonly recorded?: readonly string[] | undefined;
}

export interface CopiesReceived extends Copies {
  readonly values: readonly Uint8Array[];
  readonly recorded?: readonly string[];
  readonly sizes?: readonly number[];
}

/** Estimates the encoded size of the copies, in bytes. */
export function estimateCopiesSize({ keys, values }: Copies): number {
  return keys.length * (rowBytes + (keys[0]?.length ?? 0) + (values?.[0]?.length ?? 0));
}

/** Writes the fields of `Copies`. */
export function writeCopies(writer: WireWriter, copies: Copies, processes: ProcessTable): void {
  const { keys, ballots, values, sizes, recorded } = copies;
  for (const [index, key] of keys.entries()) {
    const ballot = ballots[index];
    if (ballot === undefined)
      throw new RangeError(
        `internal error: expected one ballot for each of ${keys.length} copied keys, got ${ballots.length}`,
      );
    writer.text(1, key);
    writer.varint(2, ballot.epoch);
    writer.varint(3, ballot.counter);
    writer.varint(4, processes.position(ballot.proposer));
    const value = values?.[index];
    if (value !== undefined) writer.bytes(5, value);
    const size = sizes?.[index];
    if (size !== undefined) writer.varint(7, size);
  }
  for (const key of recorded ?? []) writer.text(6, key);
}

/** Reads what {@link writeCopies} writes, with or without values. */
export function readCopies(reader: WireReader, processes: Processes): CopiesReceived {
  const keys: string[] = [];
  const ballots: Ballot[] = [];
  const values: Uint8Array[] = [];
  const recorded: string[] = [];
  const sizes: number[] = [];
  const epochs: number[] = [];
  const counters: number[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) keys.push(reader.text());
    else if (field === 2) epochs.push(reader.varint());
    else if (field === 3) counters.push(reader.varint());
    else if (field === 4) {
      // This is the last of a row's three fields, so no column of positions is needed.
      const row = ballots.length;
      ballots.push(ballotOf(epochs[row], counters[row], reader.varint(), processes));
    } else if (field === 5) {
      // Copy, because a view would retain the whole frame for the lifetime of the value.
      values.push(copyShortLived(reader.bytes()));
    } else if (field === 6) recorded.push(reader.text());
    else if (field === 7) sizes.push(reader.varint());
    else reader.skip();
  }
  reader.leave(outer);
  for (const column of [epochs, counters, ballots]) checkLength(column, keys);
  if (sizes.length > 0) checkLength(sizes, keys);
  return { keys, ballots, values, ...(sizes.length > 0 && { sizes }), ...(recorded.length > 0 && { recorded }) };
}

/** Returns the copies. Throws unless each key has a value. */
export function requireValues(copies: CopiesReceived): CopiesReceived {
  checkLength(copies.values, copies.keys);
  return copies;
}

function ballotOf(
  epoch: number | undefined,
  counter: number | undefined,
  position: number,
  processes: Processes,
): Ballot {
  const proposer = processes[position];
  // Position 0 is the empty proposer ID, which no accepted ballot has.
  if (epoch !== undefined && counter !== undefined && proposer !== undefined && position > 0) {
    const ballot = { epoch, counter, proposer: proposer as ProposerId };
    if (isBallot(ballot)) return ballot;
  }
  throw new DecodeError(`a peer sent a key with the invalid ballot ${epoch}.${counter} (proposer index ${position})`);
}

/** Throws unless the column has one entry per key. */
export function checkLength(column: readonly unknown[], keys: readonly string[]): void {
  if (column.length === keys.length) return;
  throw new DecodeError(
    `malformed peer message: it has ${keys.length} keys, but a per-key field has ${column.length} entries`,
  );
}
