import { describe, expect, it } from "vitest";
import { isNear, isWorthForwarding, computeForwardTimeouts, quorumDistance } from "./preference.ts";

/** Round trips between three regions, in milliseconds. */
const [ab, ac, bc] = [21.8, 169, 189.2];

describe("the decision to forward an operation to the node that holds the promise", () => {
  const shouldForward = (owner: number, others: readonly number[], own: number, forwarded?: number) =>
    isWorthForwarding({ owner, forwarded, own, others });

  it("treats a node on the local network as near", () => {
    expect(isNear(1)).toBe(true);
    expect(isNear(9)).toBe(true);
    expect(isNear(ab)).toBe(false);
  });

  it("runs locally if two round trips to a nearby quorum are faster than forwarding", () => {
    // The two near regions take a key over from each other, and from the far one.
    expect(shouldForward(ab, [ab, ac], ab)).toBe(false);
    expect(shouldForward(ab, [ab, bc], ab)).toBe(false);
    expect(shouldForward(ac, [ab, ac], ab)).toBe(false);
    expect(shouldForward(bc, [ab, bc], ab)).toBe(false);
  });

  it("forwards from a distant region if that saves a round trip", () => {
    expect(shouldForward(ac, [ac, bc], ac)).toBe(true);
    expect(shouldForward(ac, [ac, bc], ac, ac + ab)).toBe(true);
    expect(shouldForward(ac, [ac, bc], ac, 2 * ac)).toBe(false);
  });

  it("does not assume that equally distant nodes are close to each other", () => {
    expect(shouldForward(100, [100, 100], 100)).toBe(false);
  });
});

describe("quorumDistance", () => {
  const distances = new Map(Object.entries({ self: 0, b: 2, c: 30, d: 5, e: Number.POSITIVE_INFINITY }));
  const distanceOfQuorum = (...groups: readonly (readonly string[])[]) =>
    quorumDistance(groups, (store) => distances.get(store) ?? Number.NaN);

  it("returns the distance of the farthest member needed for a majority of every group", () => {
    expect(distanceOfQuorum(["self"])).toBe(0);
    expect(distanceOfQuorum(["self", "b", "c"])).toBe(2);
    expect(distanceOfQuorum(["self", "b", "c", "d", "e"])).toBe(5);
    expect(distanceOfQuorum(["self", "b", "c"], ["c", "d", "e"])).toBe(30);
    expect(distanceOfQuorum(["self", "e"])).toBe(Number.POSITIVE_INFINITY);
  });
});

describe("the timeout of a forwarded operation", () => {
  it("is four times the recent latency, and from 30 to 80 ms for a nearby node", () => {
    expect(computeForwardTimeouts(undefined, 0).silentMs).toBe(30);
    expect(computeForwardTimeouts(2, 1).silentMs).toBe(30);
    expect(computeForwardTimeouts(12, 1).silentMs).toBe(48);
    expect(computeForwardTimeouts(30, 1).silentMs).toBe(80);
  });

  it("always exceeds the expected response time of a distant or slow node", () => {
    expect(computeForwardTimeouts(undefined, 200).silentMs).toBeGreaterThanOrEqual(300);
    expect(computeForwardTimeouts(210, 200).silentMs).toBeLessThan(500);
    expect(computeForwardTimeouts(60, 1).silentMs).toBe(120);
  });

  it("grows by 100 ms per unanswered megabyte, up to 200 ms", () => {
    const timeouts = [9_000, 1_000_000, 50_000_000].map((bytes) => computeForwardTimeouts(2, 1, bytes).silentMs);
    expect(timeouts).toEqual([30, 130, 230]);
  });

  it("is longer for a node that is still sending other messages", () => {
    expect(computeForwardTimeouts(2, 1).longestMs).toBe(120);
  });
});
