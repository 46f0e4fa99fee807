import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import { type Ballot, type RecordSummary, isBallot } from "@quorate/replica";
import { copyShortLived } from "@quorate/replica/internal";
import {
  type BodyCodec,
  type BodyCodecs,
  type BodyOf,
  type Processes,
  type ProcessTable,
  emptyCodec,
  processAt,
  retainValue,
} from "./body-codec.ts";
import { readRecordSummary, writeRecordSummary } from "./record-summary-codec.ts";

/** Codecs for the prepare phase, the removal of tombstones, and conflicts. */
export const roundCodecs: BodyCodecs<"prepare" | "promised" | "collect" | "collected" | "kept" | "conflict"> = {
  prepare: keyAndBallotCodec("prepare"),
  collect: keyAndBallotCodec("collect"),
  collected: emptyCodec({ kind: "collected" }),
  kept: emptyCodec({ kind: "kept" }),
  promised: {
    bytes: ({ value }) => 60 + (value?.length ?? 0),
    write: (writer, { accepted, value, floor, record }, processes) => {
      writeBallot(writer, 1, accepted, processes);
      if (value !== undefined) writer.bytes(2, value);
      writeBallot(writer, 3, floor, processes);
      if (record !== undefined) writeRecordSummary(writer, 4, record);
    },
    read: readPromised,
  },
  conflict: {
    write: (writer, { highest }, processes) => writeBallotFields(writer, highest, processes),
    read: (reader, processes) => ({ kind: "conflict", highest: readBallot(reader, processes) }),
  },
};

/** Writes a ballot as field `field`. Throws a RangeError if it is out of range. */
export function writeBallot(writer: WireWriter, field: number, ballot: Ballot, processes: ProcessTable): void {
  writer.begin(field, 20);
  writeBallotFields(writer, ballot, processes);
  writer.end();
}

function writeBallotFields(writer: WireWriter, ballot: Ballot, processes: ProcessTable): void {
  checkEncodable(ballot);
  writer.double(1, ballot.epoch);
  writer.double(2, ballot.counter);
  writer.varint(3, processes.position(ballot.proposer));
}

/** Returns an outgoing ballot. Throws a RangeError if it is out of range. */
export function checkEncodable(ballot: Ballot): Ballot {
  if (isBallot(ballot)) return ballot;
  throw new RangeError(`internal error: cannot encode the out-of-range ballot ${JSON.stringify(ballot)}`);
}

function keyAndBallotCodec<Kind extends "prepare" | "collect">(
  kind: Kind,
): BodyCodec<{ kind: Kind; key: string; ballot: Ballot }> {
  return {
    bytes: ({ key }) => 40 + key.length,
    write: (writer, { key, ballot }, processes) => {
      writer.text(1, key);
      writeBallot(writer, 2, ballot, processes);
    },
    read: (reader, processes) => {
      let key = "";
      let ballot: Ballot | undefined;
      const outer = reader.enter();
      for (let field = reader.next(); field !== 0; field = reader.next()) {
        if (field === 1) key = reader.text();
        else if (field === 2) ballot = readBallot(reader, processes);
        else reader.skip();
      }
      reader.leave(outer);
      return { kind, key, ballot: requireField(ballot, "ballot") };
    },
  };
}

function readPromised(reader: WireReader, processes: Processes): BodyOf<"promised"> {
  let accepted: Ballot | undefined;
  let value: Uint8Array | undefined;
  let floor: Ballot | undefined;
  let record: RecordSummary | undefined;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) accepted = readBallot(reader, processes);
    else if (field === 2) value = retainValue(reader.bytes(), copyShortLived);
    else if (field === 3) floor = readBallot(reader, processes);
    else if (field === 4) record = readRecordSummary(reader);
    else reader.skip();
  }
  reader.leave(outer);
  const ballot = requireField(accepted, "ballot");
  // A value must be present if and only if the accepted ballot is above zero (see `Register` in synod).
  if (isZeroBallot(ballot) !== (value === undefined))
    throw new DecodeError("an accepted ballot and its value must both be present or both be absent");
  const promised = { kind: "promised", accepted: ballot, value, floor: requireField(floor, "floor") } as const;
  if (record === undefined) return promised;
  requireField(value, "value");
  return { ...promised, record };
}

/** Reads a ballot. Throws if it is out of range. */
export function readBallot(reader: WireReader, processes: Processes): Ballot {
  let epoch = 0;
  let counter = 0;
  let position = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) epoch = reader.double();
    else if (field === 2) counter = reader.double();
    else if (field === 3) position = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  return checkBallot({ epoch, counter, proposer: processAt(position, processes) });
}

/** Returns the ballot. Throws if it is out of range. */
export function checkBallot(ballot: Ballot): Ballot {
  if (isBallot(ballot)) return ballot;
  const { epoch, counter } = ballot;
  throw new DecodeError(`malformed peer message: ballot ${epoch}.${counter} is out of range`);
}

/** Returns a ballot that a process may have drawn. Throws if it has no proposer or its counter is 0. */
export function checkDrawnBallot(ballot: Ballot): Ballot {
  if (ballot.counter > 0 && ballot.proposer !== "") return ballot;
  throw new DecodeError("malformed peer message: a transaction's ballot must have a proposer and a counter above 0");
}

/** Whether this is the zero ballot, which means that nothing was accepted. */
export function isZeroBallot({ epoch, counter, proposer }: Ballot): boolean {
  return epoch === 0 && counter === 0 && proposer === "";
}

/** Returns a required field. Throws if it is missing. */
export function requireField<Part>(part: Part | null | undefined, name: string): Part {
  if (part !== null && part !== undefined) return part;
  throw new DecodeError(`a peer message is missing the required field "${name}"`);
}
