import { type Envelope, emptyEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import type { Ballot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { commitRecordsAreChosen } from "./commit-records-are-chosen.ts";
import { InvariantHarness, ballot, buildHistory, binaryRegister } from "./invariant-harness.test-support.ts";

const encodeValue = (fields: Partial<Envelope>) =>
  encodeEnvelope({ ...emptyEnvelope, ballot: ballot(3, 1), version: 1, payload: Uint8Array.of(1), ...fields });
const stamp = { transaction: "t", previous: { ballot: ballot(3, 1), index: 0 } };
const commitRecord = { transaction: "t", secondaryUpdates: [{ key: "y", write: { payload: Uint8Array.of(1) } }] };
const committed = encodeValue({ stamp, transactionState: { lock: undefined, commitRecord } });

/**
 * Returns the violations reported when, in a cluster of three voters, each node in `votes` accepts the commit record on
 * key x, and node a then proposes the transaction's write to key y.
 */
function violationsAfter(votes: Readonly<Record<string, Ballot>>): readonly string[] {
  const harness = new InvariantHarness(commitRecordsAreChosen());
  for (const node of ["a", "b", "c"]) harness.adopt(node, buildHistory("a", "b", "c"));
  for (const [node, at] of Object.entries(votes)) harness.write(node, { x: binaryRegister(at, at, committed) });
  const value = encodeValue({ stamp });
  harness.send("a", { question: { kind: "accept", key: "y", ballot: ballot(3, 9), value, next: undefined } });
  return harness.problems;
}

describe("invariant: only chosen commit records are applied", () => {
  it("allows a write to a secondary key after a majority has accepted the commit record", () => {
    expect(violationsAfter({ a: ballot(3, 5), b: ballot(3, 5) })).toEqual([]);
  });

  it.each([
    ["one store", { a: ballot(3, 5) }],
    ["two stores at different ballots", { a: ballot(3, 5), b: ballot(3, 6) }],
  ])("reports a write to a secondary key after only %s accepted the commit record", (_, votes) => {
    expect(violationsAfter(votes)).toEqual(["transaction t writes y, but its commit record on x is not chosen"]);
  });
});
