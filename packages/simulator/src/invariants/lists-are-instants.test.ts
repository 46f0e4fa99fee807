import { emptyEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import { formatBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { InvariantHarness, ballot, binaryRegister, buildHistory } from "./invariant-harness.test-support.ts";
import { listsAreInstants } from "./lists-are-instants.ts";

it("a snapshot must show the keys as they were chosen at a single point in time during its call", () => {
  const invariant = listsAreInstants();
  const harness = new InvariantHarness(invariant);
  for (const node of "abc") harness.adopt(node, buildHistory("a", "b", "c"));
  const write = (key: string, counter: number, nodes: string): [string, string] => {
    const at = ballot(3, counter);
    const value = encodeEnvelope({ ...emptyEnvelope, ballot: at, version: 1, payload: Uint8Array.of(1) });
    for (const node of nodes) harness.write(node, { [key]: binaryRegister(at, at, value) });
    return [key, `${formatBallot(at)}.0`];
  };
  const [stale, old] = [write("x", 10, "ab"), write("x", 11, "ab")];
  const snapshot = invariant.onSnapshotCalled?.(harness.observer);
  const [x, y, unchosen] = [write("x", 12, "bc"), write("y", 13, "ac"), write("x", 14, "a")];
  snapshot?.onTaken();
  const late = write("y", 15, "ab");
  const isValid = (entries: [string, string][]) => snapshot?.check(new Map(entries), () => true) === undefined;
  expect([[old], [x], [x, y]].map(isValid)).toEqual([true, true, true]);
  expect([[], [stale], [old, y], [unchosen, y], [x, late]].map(isValid)).toEqual([false, false, false, false, false]);
});
