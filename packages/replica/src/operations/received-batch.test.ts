import type { ConfigurationId } from "@quorate/membership";
import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { type Envelope, emptyEnvelope } from "../encoding/envelope.ts";
import { type ReceivedBatch, applyReceivedBatches } from "./received-batch.ts";

const ballot = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "owner" as ProposerId });
const payload = Uint8Array.of(1);

const batch: ReceivedBatch = {
  origin: "sender" as ProposerId,
  lowerBound: zeroBallot,
  operations: [{ number: 1, change: () => ({ kind: "write", payload, output: { kind: "output", output: payload } }) }],
  configuration: "c1" as ConfigurationId,
  reply: () => {},
};

const applyAt = (counter: number, envelope: Envelope, batches: readonly ReceivedBatch[]) =>
  applyReceivedBatches(batches, { envelope, ballot: ballot(counter), index: 0, resultsBytesMax: 1_000 });

it("R17: a duplicate of a forwarded batch is not applied again, in the same round or a later one", () => {
  const first = applyAt(4, emptyEnvelope, [batch, batch]);
  expect(first.steps).toMatchObject([{ kind: "applied" }, { kind: "covered", ballot: ballot(4) }]);
  const later = applyAt(5, first.envelope, [batch]);
  expect(later.steps).toMatchObject([{ kind: "covered", ballot: ballot(4) }]);
  expect(later.envelope.version).toBe(1);
});
