import type { Ballot, ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { Tombstones } from "./tombstones.ts";

const ballot = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "p" as ProposerId });
const settleMs = 100;

/** Creates a tracker in which each key's prefix gives this node's rank for it: "0/…", "1/…". */
function createTombstones(): Tombstones {
  const tombstones = new Tombstones({ settleMs, turnMs: settleMs });
  tombstones.rank((key) => Number(key[0]), 0);
  return tombstones;
}

function trackKeys(tombstones: Tombstones, nowMs: number, ...keys: readonly string[]): void {
  for (const key of keys) tombstones.track(key, ballot(nowMs + 1), nowMs);
}

const takeDueKey = (tombstones: Tombstones, nowMs: number) => tombstones.takeDue(nowMs)?.key;

describe("tombstones that await garbage collection", () => {
  it("become due even while other members keep collecting newer tombstones", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "1/old");
    const taken: (string | undefined)[] = [];
    for (let nowMs = 0; nowMs < 1_000; nowMs += 50) {
      trackKeys(tombstones, nowMs, `1/${nowMs}`);
      taken.push(takeDueKey(tombstones, nowMs));
      tombstones.untrack(`1/${nowMs}`, nowMs + 40);
    }
    expect(taken).toContain("1/old");
  });

  it("wait turnMs for each member that precedes the local one in collection order, even if settleMs is shorter", () => {
    const tombstones = new Tombstones({ settleMs, turnMs: 7 * settleMs });
    tombstones.rank((key) => Number(key[0]), 0);
    trackKeys(tombstones, 0, "1/a", "0/a");
    expect([100, 799, 800].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual(["0/a", undefined, "1/a"]);
  });

  it("become due after settleMs plus turnMs for each member that precedes the local one in collection order", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "2/a", "1/a", "0/a");
    expect([99, 100, 199, 200, 299, 300].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual([
      undefined,
      "0/a",
      undefined,
      "1/a",
      undefined,
      "2/a",
    ]);
  });

  it("are dequeued by the local member's rank in each key's collection order, then oldest first", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "1/a", "0/a");
    trackKeys(tombstones, 5, "0/b", "1/b");
    expect([1, 2, 3, 4, 5].map(() => takeDueKey(tombstones, 1_000))).toEqual(["0/a", "0/b", "1/a", "1/b", undefined]);
  });

  it("are left to members earlier in the collection order while those make progress", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "1/a", "1/b");
    tombstones.untrack("1/a", 190);
    expect([200, 289, 290].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual([undefined, undefined, "1/b"]);
    trackKeys(tombstones, 300, "1/c");
    tombstones.restartWaits(600);
    expect([699, 700].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual([undefined, "1/c"]);
  });

  it("restart their wait after a newer tombstone, but not after a newer promise", () => {
    const tombstones = createTombstones();
    tombstones.track("0/a", ballot(1), 0);
    tombstones.track("0/a", ballot(1), 90);
    tombstones.track("0/b", ballot(1), 0);
    tombstones.track("0/b", ballot(2), 90);
    expect([100, 189, 190].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual(["0/a", undefined, "0/b"]);
  });

  it("are claimed by one collection attempt at a time, and requeued on release unless they were removed from the store", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "0/a", "0/b");
    const [a, b] = [tombstones.takeDue(100), tombstones.takeDue(100)];
    trackKeys(tombstones, 110, "0/a");
    expect(takeDueKey(tombstones, 500)).toBeUndefined();
    tombstones.untrack("0/b", 120);
    if (a !== undefined) tombstones.release(a, 200);
    if (b !== undefined) tombstones.release(b, 200);
    expect([299, 300, 1_000].map((nowMs) => takeDueKey(tombstones, nowMs))).toEqual([undefined, "0/a", undefined]);
    expect(tombstones.size).toBe(1);
  });

  it("are no longer tracked once dismissed, unless the key has a newer tombstone", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "0/a", "0/b");
    const [a, b] = [tombstones.takeDue(100), tombstones.takeDue(100)];
    trackKeys(tombstones, 150, "0/b");
    if (a !== undefined) tombstones.dismiss(a, 200);
    if (b !== undefined) tombstones.dismiss(b, 200);
    expect([tombstones.has("0/a"), tombstones.has("0/b")]).toEqual([false, true]);
    expect(takeDueKey(tombstones, 300)).toBe("0/b");
  });

  it("use the new order of collecting members after a membership change", () => {
    const tombstones = createTombstones();
    trackKeys(tombstones, 0, "2/a");
    tombstones.rank(() => 0, 50);
    expect(takeDueKey(tombstones, 100)).toBe("2/a");
  });
});
