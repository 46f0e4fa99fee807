import { describe, expect, it } from "vitest";
import { isNear, isWorthForwarding } from "./distances.ts";
import { quorumDistance } from "../peers/peers.ts";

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
