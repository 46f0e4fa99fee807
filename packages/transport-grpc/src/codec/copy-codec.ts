import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import { type Ballot, type Copies, type ProposerId, type ScanPage, copyShortLived, isBallot } from "@quorate/replica";
import type { BodyCodecs } from "./body-codec.ts";
import type { ProcessTable, Processes } from "./process-table.ts";

/** The estimated encoded size of a register, excluding its key and value, in bytes. */
const rowBytes = 20;

/** Codecs for catch-up messages, each of which can carry a thousand registers. */
export const copyCodecs: BodyCodecs<"scanned" | "fill" | "filled"> = {
  scanned: {
    bytes: ({ page }) => 50 + copiesBytes(page),
    write: (writer, { page }, processes) => writePage(writer, page, processes),
    read: (reader, processes) => ({ kind: "scanned", page: readPage(reader, processes) }),
  },
  fill: {
    bytes: ({ copies }) => copiesBytes(copies),
    write: (writer, { copies }, processes) => writeColumns(writer, copies, processes),
    read: (reader, processes) => ({ kind: "fill", copies: readCopies(reader, processes) }),
  },
  filled: {
    write: (writer, { refused }) => writeKeys(writer, refused),
    read: (reader) => ({ kind: "filled", refused: readKeys(reader) }),
  },
};

export interface Columns {
  readonly keys: string[];
  readonly ballots: Ballot[];
  readonly values: Uint8Array[];
}

/** Estimates the encoded size of the columns, in bytes. */
export function copiesBytes({ keys, values }: Pick<ScanPage, "keys" | "values">): number {
  return keys.length * (rowBytes + (keys[0]?.length ?? 0) + (values?.[0]?.length ?? 0));
}

/** Writes the fields of a `ScanPage`. */
export function writePage(writer: WireWriter, page: ScanPage, processes: ProcessTable): void {
  writer.begin(1, copiesBytes(page));
  writeColumns(writer, page, processes);
  writer.end();
  if (page.values === undefined) writer.bool(2, true);
  if (page.end !== undefined) writer.text(3, page.end);
  writer.varint(4, page.total);
  if (page.sum !== undefined) writer.varint(5, page.sum);
}

/** Writes the fields of `Copies`. A digest has the same fields without the values. */
export function writeColumns(
  writer: WireWriter,
  { keys, ballots, values }: Pick<Copies, "keys" | "ballots"> & { readonly values: Copies["values"] | undefined },
  processes: ProcessTable,
): void {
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
  }
}

/** Reads what {@link writePage} writes. */
export function readPage(reader: WireReader, processes: Processes): ScanPage {
  let columns: Columns = { keys: [], ballots: [], values: [] };
  let isDigest = false;
  let end: string | undefined;
  let total = 0;
  let sum = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) columns = readColumns(reader, processes);
    else if (field === 2) isDigest = reader.bool();
    else if (field === 3) end = reader.text();
    else if (field === 4) total = reader.varint();
    else if (field === 5) sum = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  const { keys, ballots, values } = columns;
  if (isDigest && values.length > 0)
    throw new DecodeError("a peer's list of key versions must contain only keys and ballots, not values");
  if (!isDigest) checkLength(values, keys);
  return { keys, ballots, values: isDigest ? undefined : values, end, total, ...(sum === 0 ? {} : { sum }) };
}

/** Reads copies with their values. */
export function readCopies(reader: WireReader, processes: Processes): Copies {
  const copies = readColumns(reader, processes);
  checkLength(copies.values, copies.keys);
  return copies;
}

/** Reads what {@link writeColumns} writes, with or without values. */
export function readColumns(reader: WireReader, processes: Processes): Columns {
  const columns: Columns = { keys: [], ballots: [], values: [] };
  const epochs: number[] = [];
  const counters: number[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) columns.keys.push(reader.text());
    else if (field === 2) epochs.push(reader.varint());
    else if (field === 3) counters.push(reader.varint());
    else if (field === 4) {
      // This is the last of a row's three fields, so no column of positions is needed.
      const row = columns.ballots.length;
      columns.ballots.push(ballotOf(epochs[row], counters[row], reader.varint(), processes));
    } else if (field === 5) {
      // Copy, because a view would retain the whole frame for the lifetime of the value.
      columns.values.push(copyShortLived(reader.bytes()));
    } else reader.skip();
  }
  reader.leave(outer);
  for (const column of [epochs, counters, columns.ballots]) checkLength(column, columns.keys);
  return columns;
}

/** Writes the keys of a message that has nothing else. */
export function writeKeys(writer: WireWriter, keys: readonly string[]): void {
  for (const key of keys) writer.text(1, key);
}

/** Reads what {@link writeKeys} writes. */
export function readKeys(reader: WireReader): readonly string[] {
  const keys: string[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) keys.push(reader.text());
    else reader.skip();
  }
  reader.leave(outer);
  return keys;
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

function checkLength(column: readonly unknown[], keys: readonly string[]): void {
  if (column.length === keys.length) return;
  throw new DecodeError(
    `malformed peer message: it has ${keys.length} keys, but a per-key field has ${column.length} entries`,
  );
}
