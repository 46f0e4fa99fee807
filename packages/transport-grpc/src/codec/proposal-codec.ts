import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { Ballot, TransactionRecord } from "@quorate/replica";
import { copyOf, copyShortLived } from "@quorate/replica/internal";
import * as wire from "../gen/peer-codec.ts";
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
import { checkBallot, checkDrawnBallot, checkEncodable } from "./ballot-codec.ts";

/** Codecs for accepting, committing and forgetting a transaction (M2 to M4), and for its stored record (M11). */
export const proposalCodecs: BodyCodecs<"acceptAll" | "commit" | "committed" | "forget" | "recordPage"> = {
  acceptAll: {
    bytes: estimateProposalSize,
    write: (writer, body, processes) => {
      writeProposal(writer, body, processes);
      if (body.previous === undefined) writer.bool(9, true);
    },
    read: (reader, processes) => decodeAcceptAll(wire.readProposal(reader), processes),
  },
  commit: {
    bytes: estimateProposalSize,
    write: writeProposal,
    read: (reader, processes) => {
      const proposal = wire.readProposal(reader);
      const ballots = ballotsOf(proposal, processes);
      return { kind: "commit", id: proposal.id, keys: proposal.keys, ballots, next: nextOf(proposal, processes) };
    },
  },
  committed: emptyCodec({ kind: "committed" }),
  forget: {
    bytes: ({ ids }) => estimateTextsSize(ids),
    write: wire.writeForget,
    read: (reader) => ({ kind: "forget", ids: wire.readForget(reader).ids }),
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

/** Converts a received `Proposal` that has values, and validates it. */
export function decodeAcceptAll(proposal: wire.ProposalReceived, processes: Processes): BodyOf<"acceptAll"> {
  const { id, keys } = proposal;
  const ballots = ballotsOf(proposal, processes);
  checkLength(proposal.values, keys);
  // New values stay in the register cache, whereas the commit drops the previous ones.
  const values = proposal.values.map((value) => retainValue(value, copyOf));
  return {
    kind: "acceptAll",
    id,
    keys,
    ballots,
    values,
    previous: previousOf(proposal),
    next: nextOf(proposal, processes),
  };
}

/** Returns the ballot of each key. Throws if these, the id or the keys are invalid. */
function ballotsOf(proposal: wire.ProposalReceived, processes: Processes): readonly Ballot[] {
  const { id, keys, epoch, counters } = proposal;
  checkId(id);
  checkLength(counters, checkKeys(keys));
  const proposer = processAt(proposal.proposer, processes);
  return counters.map((counter) => checkDrawnBallot(checkBallot({ epoch, counter, proposer })));
}

function nextOf({ epoch, proposer, counters, next }: wire.ProposalReceived, processes: Processes): Ballot {
  if (counters.every((counter) => counter < next))
    return checkBallot({ epoch, counter: next, proposer: processAt(proposer, processes) });
  throw new DecodeError(
    `malformed peer message: the next ballot must be above all ballots of its transaction, got counter ${next}`,
  );
}

function previousOf({ keys, previous, committed }: wire.ProposalReceived): readonly Uint8Array[] | undefined {
  if (!committed) {
    checkLength(previous, keys);
    return previous.map((value) => retainValue(value, copyShortLived));
  }
  if (previous.length === 0) return undefined;
  throw new DecodeError("malformed peer message: a transaction that is marked committed must have no previous values");
}

function readRecordPage(reader: WireReader, processes: Processes): BodyOf<"recordPage"> {
  const { records: proposals, last: isLast } = wire.readRecordPage(reader);
  const records = proposals.map((proposal) => {
    const ballots = ballotsOf(proposal, processes);
    return { id: proposal.id, keys: checkRecordKeys(proposal.keys), ballots, previous: previousOf(proposal) };
  });
  // The requester would ask for the same page forever.
  if (records.length === 0 && !isLast)
    throw new DecodeError("malformed peer message: only the last page of transaction records may be empty");
  return { kind: "recordPage", records, isLast };
}
