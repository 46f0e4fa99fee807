import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import { type Ballot, isBallot } from "@quorate/replica";
import { type Processes, type ProcessTable, processAt } from "./body-codec.ts";

/** Writes a ballot as field `field`. Throws a RangeError if it is out of range. */
export function writeNestedBallot(writer: WireWriter, field: number, ballot: Ballot, processes: ProcessTable): void {
  writer.begin(field, 20);
  writeBallot(writer, ballot, processes);
  writer.end();
}

/** Writes the fields of a ballot. */
export function writeBallot(writer: WireWriter, ballot: Ballot, processes: ProcessTable): void {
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
