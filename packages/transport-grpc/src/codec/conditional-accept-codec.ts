import { DecodeError, type WireReader, type WireWriter } from "@quorate/protos/contract";
import { copyOf } from "@quorate/replica/internal";
import * as wire from "../gen/peer-codec.ts";
import { checkBallot, checkDrawnBallot, writeNestedBallot } from "./ballot-codec.ts";
import {
  type BodyCodecs,
  type BodyOf,
  type Processes,
  type ProcessTable,
  requireField,
  retainValue,
} from "./body-codec.ts";
import { checkLength } from "./copies-codec.ts";
import { decodeAcceptAll, proposalCodecs } from "./proposal-codec.ts";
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
        if (condition !== undefined) writeNestedBallot(writer, 1, condition.base, processes);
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
  writeNestedBallot(writer, 2, accept.ballot, processes);
  writer.bytes(3, accept.value);
  if (accept.next !== undefined) writer.varint(4, checkNextBallot(accept, accept.next).counter);
}

function readConditionalAccept(reader: WireReader, processes: Processes): Body {
  const { accept: one, acceptAll: all, conditions } = wire.readConditionalAccept(reader, processes);
  const accept = one ? decodeKeyProposal(one) : decodeAcceptAll(requireField(all, "proposal"), processes);
  // A key without its condition would be accepted unconditionally.
  checkLength(conditions, accept.kind === "accept" ? [accept.key] : accept.keys);
  return { kind: "acceptIf", accept, conditions: conditions.map(decodeCondition) };
}

function decodeKeyProposal(proposal: wire.KeyProposalReceived): BodyOf<"accept"> {
  const { key, next: counter } = proposal;
  const ballot = checkDrawnBallot(requireField(proposal.ballot, "ballot"));
  const value = retainValue(proposal.value, copyOf);
  if (counter === 0) return { kind: "accept", key, ballot, value, next: undefined };
  if (counter <= ballot.counter)
    throw new DecodeError(`malformed peer message: the next ballot must be above its accept's, got counter ${counter}`);
  return { kind: "accept", key, ballot, value, next: checkBallot({ ...ballot, counter }) };
}

function decodeCondition({ base, needsMark }: wire.AcceptConditionReceived): Condition {
  return base === undefined && !needsMark ? undefined : { base: requireField(base, "base"), needsMark };
}
