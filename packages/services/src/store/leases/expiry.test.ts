import type { Current } from "@quorate/replica";
import { expect, it } from "vitest";
import { ttlTag } from "../kv/ttl.ts";
import { encodeContent, leasePrefix } from "./content.ts";
import { LeaseExpiry } from "./expiry.ts";
import { ManualClock } from "../base/manual-clock.test-support.ts";

const register = `${leasePrefix}a`;
const storedLease = (revision: string, ttlMs = 3_000): Current => ({
  payload: encodeContent({ ttlMs, registers: [] }),
  revision,
  version: 1,
});

function setUp(rank: number | undefined, current?: () => Current | undefined) {
  const clock = new ManualClock();
  const leaseExpiry = new LeaseExpiry(clock);
  const ended: (readonly [revision: string, atMs: number])[] = [];
  const state = { rank, failure: undefined as Error | undefined };
  leaseExpiry.begin({
    rankOf: () => state.rank,
    end: async (_, revision) => {
      ended.push([revision, clock.now()]);
      if (state.failure !== undefined) throw state.failure;
      return current?.();
    },
  });
  return { clock, leaseExpiry, ended, state };
}

it("R24: a lease expires only after this node has observed the same revision for the full TTL", async () => {
  const { clock, leaseExpiry, ended } = setUp(0);
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(2_900);
  // A round that rewrites the value unchanged reports the same revision again, which is not a renewal.
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(50);
  leaseExpiry.stored(register, storedLease("r2"));
  expect(leaseExpiry.leftMs(register, "r2")).toBe(3_000);
  await clock.advance(2_999);
  expect(ended).toEqual([]);
  expect(leaseExpiry.leftMs(register, "r2")).toBe(1);
  expect(leaseExpiry.leftMs(register, "r3")).toBeUndefined();
  await clock.advance(200);
  expect(ended).toEqual([["r2", 6_000]]);
  expect(leaseExpiry.leases).toBe(0);
});

it("the second member in the takeover order expires a lease only if the first has not done so in time", async () => {
  const { clock, leaseExpiry, ended } = setUp(1);
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(3_300);
  expect(ended).toEqual([]);
  await clock.advance(200);
  expect(ended).toEqual([["r1", 3_400]]);
  leaseExpiry.stored(register, storedLease("r2"));
  await clock.advance(3_100);
  // The first-ranked member has deleted the lease.
  leaseExpiry.stored(register, undefined);
  await clock.advance(10_000);
  expect(ended).toHaveLength(1);
});

it("a long outage does not lengthen the takeover delay of the second-ranked member", async () => {
  const { clock, leaseExpiry, ended, state } = setUp(1);
  state.failure = new Error("no quorum");
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(60_000);
  // The first-ranked member deletes the lease as soon as there is a quorum, and then crashes.
  leaseExpiry.stored(register, undefined);
  state.failure = undefined;
  ended.length = 0;
  leaseExpiry.stored(register, storedLease("r2"));
  await clock.advance(3_000 + 12_000);
  expect(ended).toHaveLength(1);
});

it("the takeover delay of the second-ranked member does not grow while the first is down", async () => {
  const { clock, leaseExpiry, ended } = setUp(1);
  for (let turn = 1; turn <= 10; turn++) {
    leaseExpiry.stored(register, storedLease(`r${turn}`));
    await clock.advance(3_600);
    expect(ended).toHaveLength(turn);
  }
});

it("a renewal that this store missed restarts the TTL", async () => {
  let current: Current | undefined = storedLease("r7");
  const { clock, leaseExpiry, ended } = setUp(0, () => current);
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(3_000);
  current = undefined;
  await clock.advance(2_999);
  expect(ended).toEqual([["r1", 3_000]]);
  await clock.advance(1);
  expect(ended[1]).toEqual(["r7", 6_000]);
});

it("lease expiry waits while this node is not a member, and retries after a failure", async () => {
  const { clock, leaseExpiry, ended, state } = setUp(undefined);
  state.failure = new Error("no quorum");
  leaseExpiry.stored(register, storedLease("r1"));
  await clock.advance(60_000);
  expect(ended).toEqual([]);
  state.rank = 0;
  await clock.advance(3_000);
  expect(ended.length).toBeGreaterThan(1);
  state.failure = undefined;
  await clock.advance(1_100);
  const { length } = ended;
  await clock.advance(60_000);
  expect(ended).toHaveLength(length);
});

it("a backlog of leases expires with at most 128 deletions in flight", async () => {
  const clock = new ManualClock();
  const leaseExpiry = new LeaseExpiry(clock);
  let [running, maxConcurrent, all] = [0, 0, 0];
  leaseExpiry.begin({
    rankOf: () => 0,
    end: async () => {
      maxConcurrent = Math.max(maxConcurrent, ++running);
      await new Promise<void>((resolve) => void clock.after(10, resolve));
      running--;
      all++;
      return undefined;
    },
  });
  for (let index = 0; index < 1_000; index++) leaseExpiry.stored(`${leasePrefix}${index}`, storedLease("r1"));
  await clock.advance(4_000);
  expect([maxConcurrent, all]).toEqual([128, 1_000]);
});

it("R24: a key that is rewritten before its deletion is acknowledged still expires", async () => {
  const clock = new ManualClock();
  const leaseExpiry = new LeaseExpiry(clock);
  const storedKey = (revision: string): Current => ({
    payload: new Uint8Array(),
    revision,
    version: 1,
    tag: ttlTag(1_000),
  });
  const ended: string[] = [];
  leaseExpiry.begin({
    rankOf: () => 0,
    end: async (_, revision) => {
      ended.push(revision);
      leaseExpiry.stored("kv/k", undefined);
      if (revision === "r1") leaseExpiry.stored("kv/k", storedKey("r2"));
      return undefined;
    },
  });
  leaseExpiry.stored("kv/k", storedKey("r1"));
  await clock.advance(5_000);
  expect([ended, leaseExpiry.leases]).toEqual([["r1", "r2"], 0]);
});
