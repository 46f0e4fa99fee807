import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { Ballot, ProposerId, TransactionRecord } from "@quorate/replica";
import { copyOf, copyShortLived } from "@quorate/replica/internal";
import {
  type BodyCodecs,
  type BodyOf,
  type Processes,
  type ProcessTable,
  emptyCodec,
  processAt,
  retainValue,
} from "./body-codec.ts";
import { checkLength } from "./copies-codec.ts";
import { checkId, checkKeys, checkRecordKeys, estimateTextsSize } from "./record-summary-codec.ts";
import { checkBallot, checkDrawnBallot, checkEncodable } from "./round-codec.ts";

/** Codecs for accepting, committing and forgetting a transaction (M2 to M4), and for its stored record (M11). */
export const proposalCodecs: BodyCodecs<"acceptAll" | "commit" | "committed" | "forget" | "recordPage"> = {
  acceptAll: {
    bytes: estimateProposalSize,
    write: (writer, body, processes) => {
      writeProposal(writer, body, processes);
      if (body.previous === undefined) writer.bool(9, true);
    },
    read: (reader, processes) => {
      const columns = readProposal(reader, processes);
      const { id, keys, ballots, values } = columns;
      checkLength(values, keys);
      return { kind: "acceptAll", id, keys, ballots, values, previous: previousOf(columns), next: nextOf(columns) };
    },
  },
  commit: {
    bytes: estimateProposalSize,
    write: writeProposal,
    read: (reader, processes) => {
      const columns = readProposal(reader, processes);
      const { id, keys, ballots } = columns;
      return { kind: "commit", id, keys, ballots, next: nextOf(columns) };
    },
  },
  committed: emptyCodec({ kind: "committed" }),
  forget: {
    bytes: ({ ids }) => estimateTextsSize(ids),
    write: (writer, { ids }) => {
      for (const id of ids) writer.text(1, id);
    },
    read: readForget,
  },
  recordPage: {
    bytes: ({ records }) => records.reduce((bytes, record) => bytes + estimateProposalSize(record), 2),
    write: (writer, { records, isLast }, processes) => {
      for (const record of records) {
        writer.begin(1, estimateProposalSize(record));
        writeProposal(writer, record, processes);
        if (record.previous === undefined) writer.bool(9, true);
        writer.end();
      }
      writer.bool(2, isLast);
    },
    read: readRecordPage,
  },
};

/** A proposal, a commit request or a record. All three are encoded as a `Proposal`. */
type Proposal = Pick<TransactionRecord, "id" | "keys" | "ballots"> &
  Partial<Pick<BodyOf<"acceptAll">, "values" | "previous" | "next">>;

/** A received `Proposal`. Only `id`, `keys` and `ballots` have been validated. */
interface ProposalColumns extends Pick<TransactionRecord, "id" | "keys" | "ballots"> {
  readonly epoch: number;
  readonly proposer: ProposerId;
  readonly nextCounter: number;
  readonly values: readonly Uint8Array[];
  readonly previous: readonly Uint8Array[];
  readonly isCommitted: boolean;
}

function estimateProposalSize({ id, keys, values, previous }: Proposal): number {
  let bytes = 10 + id.length + 4 * keys.length + estimateTextsSize(keys);
  if (values !== undefined) for (const value of values) bytes += 2 + value.length;
  if (previous !== undefined) for (const value of previous) bytes += 2 + value.length;
  return bytes;
}

/** Writes all fields except the committed mark. One process draws all ballots in one epoch, so only counters vary. */
function writeProposal(writer: WireWriter, proposal: Proposal, processes: ProcessTable): void {
  const { id, keys, ballots, values, previous, next } = proposal;
  const first = ballots[0];
  if (first === undefined) throw new RangeError(`internal error: transaction ${id} has no ballots`);
  writer.text(1, id);
  writer.varint(2, first.epoch);
  writer.varint(3, processes.position(first.proposer));
  if (next !== undefined) writer.varint(4, counterOf(next, first));
  for (let row = 0; row < keys.length; row++) {
    writer.text(5, keys[row] as string);
    writer.varint(6, counterOf(ballots[row] as Ballot, first));
    if (values !== undefined) writer.bytes(7, values[row] as Uint8Array);
    if (previous !== undefined) writer.bytes(8, previous[row] as Uint8Array);
  }
}

function counterOf(ballot: Ballot, first: Ballot): number {
  if (ballot.epoch === first.epoch && ballot.proposer === first.proposer) return checkEncodable(ballot).counter;
  throw new RangeError(
    `internal error: the ballot ${JSON.stringify(ballot)} must have the same epoch and proposer as ${JSON.stringify(first)}`,
  );
}

function readProposal(reader: WireReader, processes: Processes): ProposalColumns {
  let id = "";
  let [epoch, position, nextCounter] = [0, 0, 0];
  let isCommitted = false;
  const keys: string[] = [];
  const counters: number[] = [];
  const values: Uint8Array[] = [];
  const previous: Uint8Array[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 5) keys.push(reader.text());
    else if (field === 6) counters.push(reader.varint());
    // New values stay in the register cache, whereas the commit drops the previous ones.
    else if (field === 7) values.push(retainValue(reader.bytes(), copyOf));
    else if (field === 8) previous.push(retainValue(reader.bytes(), copyShortLived));
    else if (field === 1) id = reader.text();
    else if (field === 2) epoch = reader.varint();
    else if (field === 3) position = reader.varint();
    else if (field === 4) nextCounter = reader.varint();
    else if (field === 9) isCommitted = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  checkId(id);
  checkLength(counters, checkKeys(keys));
  const proposer = processAt(position, processes);
  const ballots = counters.map((counter) => checkDrawnBallot(checkBallot({ epoch, counter, proposer })));
  return { id, keys, ballots, epoch, proposer, nextCounter, values, previous, isCommitted };
}

function nextOf({ ballots, epoch, proposer, nextCounter }: ProposalColumns): Ballot {
  if (ballots.every(({ counter }) => counter < nextCounter))
    return checkBallot({ epoch, counter: nextCounter, proposer });
  throw new DecodeError(
    `malformed peer message: the next ballot must be above all ballots of its transaction, got counter ${nextCounter}`,
  );
}

function previousOf({ keys, previous, isCommitted }: ProposalColumns): readonly Uint8Array[] | undefined {
  if (!isCommitted) {
    checkLength(previous, keys);
    return previous;
  }
  if (previous.length === 0) return undefined;
  throw new DecodeError("malformed peer message: a transaction that is marked committed must have no previous values");
}

function readForget(reader: WireReader): BodyOf<"forget"> {
  const ids: string[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) ids.push(reader.text());
    else reader.skip();
  }
  reader.leave(outer);
  return { kind: "forget", ids };
}

function readRecordPage(reader: WireReader, processes: Processes): BodyOf<"recordPage"> {
  const records: TransactionRecord[] = [];
  let isLast = false;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) {
      const columns = readProposal(reader, processes);
      const { id, keys, ballots } = columns;
      records.push({ id, keys: checkRecordKeys(keys), ballots, previous: previousOf(columns) });
    } else if (field === 2) isLast = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  // The requester would ask for the same page forever.
  if (records.length === 0 && !isLast)
    throw new DecodeError("malformed peer message: only the last page of transaction records may be empty");
  return { kind: "recordPage", records, isLast };
}
