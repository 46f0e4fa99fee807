import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import type { Ballot } from "@quorate/replica";
import { copyOf } from "@quorate/replica/internal";
import { type BodyCodecs, type BodyOf, type Processes, type ProcessTable, retainValue } from "./body-codec.ts";
import { checkLength } from "./copies-codec.ts";
import { proposalCodecs } from "./proposal-codec.ts";
import { checkBallot, checkDrawnBallot, readBallot, requireField, writeBallot } from "./round-codec.ts";
import { checkNextBallot } from "./run-codec.ts";

type Body = BodyOf<"acceptIf">;
type Condition = Body["conditions"][number];

const conditionBytes = 26;

/** The codec for an accept that also completes its prepare phase (R50). */
export const conditionalAcceptCodecs: BodyCodecs<"acceptIf"> = {
  acceptIf: {
    bytes: ({ accept, conditions }) => estimateAcceptSize(accept) + conditionBytes * conditions.length,
    write: (writer, { accept, conditions }, processes) => {
      writer.begin(accept.kind === "accept" ? 1 : 2, estimateAcceptSize(accept));
      if (accept.kind === "accept") writeKeyProposal(writer, accept, processes);
      else proposalCodecs.acceptAll.write(writer, accept, processes);
      writer.end();
      for (const condition of conditions) {
        writer.begin(3, conditionBytes);
        if (condition !== undefined) writeBallot(writer, 1, condition.base, processes);
        if (condition?.needsMark === true) writer.bool(2, true);
        writer.end();
      }
    },
    read: readConditionalAccept,
  },
};

function estimateAcceptSize(accept: Body["accept"]): number {
  if (accept.kind === "accept") return 40 + accept.key.length + accept.value.length;
  return proposalCodecs.acceptAll.bytes?.(accept) ?? 0;
}

function writeKeyProposal(writer: WireWriter, accept: BodyOf<"accept">, processes: ProcessTable): void {
  writer.text(1, accept.key);
  writeBallot(writer, 2, accept.ballot, processes);
  writer.bytes(3, accept.value);
  if (accept.next !== undefined) writer.varint(4, checkNextBallot(accept, accept.next).counter);
}

function readConditionalAccept(reader: WireReader, processes: Processes): Body {
  let proposal: Body["accept"] | undefined;
  const conditions: Condition[] = [];
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) proposal = readKeyProposal(reader, processes);
    else if (field === 2) proposal = proposalCodecs.acceptAll.read(reader, processes);
    else if (field === 3) conditions.push(readCondition(reader, processes));
    else reader.skip();
  }
  reader.leave(outer);
  const accept = requireField(proposal, "proposal");
  // A key without its condition would be accepted unconditionally.
  checkLength(conditions, accept.kind === "accept" ? [accept.key] : accept.keys);
  return { kind: "acceptIf", accept, conditions };
}

function readKeyProposal(reader: WireReader, processes: Processes): BodyOf<"accept"> {
  let key = "";
  let proposed: Ballot | undefined;
  let value: Uint8Array = new Uint8Array(0);
  let counter = 0;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) key = reader.text();
    else if (field === 2) proposed = readBallot(reader, processes);
    else if (field === 3) value = retainValue(reader.bytes(), copyOf);
    else if (field === 4) counter = reader.varint();
    else reader.skip();
  }
  reader.leave(outer);
  const ballot = checkDrawnBallot(requireField(proposed, "ballot"));
  if (counter === 0) return { kind: "accept", key, ballot, value, next: undefined };
  if (counter <= ballot.counter)
    throw new DecodeError(`malformed peer message: the next ballot must be above its accept's, got counter ${counter}`);
  return { kind: "accept", key, ballot, value, next: checkBallot({ ...ballot, counter }) };
}

function readCondition(reader: WireReader, processes: Processes): Condition {
  let base: Ballot | undefined;
  let needsMark = false;
  const outer = reader.enter();
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) base = readBallot(reader, processes);
    else if (field === 2) needsMark = reader.bool();
    else reader.skip();
  }
  reader.leave(outer);
  return base === undefined && !needsMark ? undefined : { base: requireField(base, "base"), needsMark };
}
