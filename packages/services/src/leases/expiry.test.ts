import type { Current } from "@quorate/replica";
import { expect, it } from "vitest";
import { ttlTag } from "../kv/ttl.ts";
import { encoded, leasePrefix } from "./content.ts";
import { LeaseExpiry } from "./expiry.ts";
import { MovedClock } from "../base/manual-clock.test-support.ts";

const register = `${leasePrefix}a`;
const lease = (revision: string, ttlMs = 3_000): Current => ({
  payload: encoded({ ttlMs, registers: [] }),
  revision,
  version: 1,
});

function keeperOf(rank: number | undefined, current?: () => Current | undefined) {
  const clock = new MovedClock();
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

it("R24: a lease ends once this node has seen one revision of it for its whole time", async () => {
  const { clock, leaseExpiry, ended } = keeperOf(0);
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(2_900);
  // An identity round shows the same revision again, and renews nothing.
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(50);
  leaseExpiry.stored(register, lease("r2"));
  expect(leaseExpiry.leftMs(register, "r2")).toBe(3_000);
  await clock.move(2_999);
  expect(ended).toEqual([]);
  expect(leaseExpiry.leftMs(register, "r2")).toBe(1);
  expect(leaseExpiry.leftMs(register, "r3")).toBeUndefined();
  await clock.move(200);
  expect(ended).toEqual([["r2", 6_000]]);
  expect(leaseExpiry.leases).toBe(0);
});

it("members take turns: the second one ends what the first did not", async () => {
  const { clock, leaseExpiry, ended } = keeperOf(1);
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(3_300);
  expect(ended).toEqual([]);
  await clock.move(200);
  expect(ended).toEqual([["r1", 3_400]]);
  leaseExpiry.stored(register, lease("r2"));
  await clock.move(3_100);
  // The first one was there.
  leaseExpiry.stored(register, undefined);
  await clock.move(10_000);
  expect(ended).toHaveLength(1);
});

it("the second member does not wait for long because the first one was away for long before", async () => {
  const { clock, leaseExpiry, ended, state } = keeperOf(1);
  state.failure = new Error("no quorum");
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(60_000);
  // The first one ends it as soon as there is a quorum, and dies.
  leaseExpiry.stored(register, undefined);
  state.failure = undefined;
  ended.length = 0;
  leaseExpiry.stored(register, lease("r2"));
  await clock.move(3_000 + 12_000);
  expect(ended).toHaveLength(1);
});

it("the second member does not wait longer each time because the first one is dead", async () => {
  const { clock, leaseExpiry, ended } = keeperOf(1);
  for (let turn = 1; turn <= 10; turn++) {
    leaseExpiry.stored(register, lease(`r${turn}`));
    await clock.move(3_600);
    expect(ended).toHaveLength(turn);
  }
});

it("a renewal that this store missed restarts the TTL", async () => {
  let current: Current | undefined = lease("r7");
  const { clock, leaseExpiry, ended } = keeperOf(0, () => current);
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(3_000);
  current = undefined;
  await clock.move(2_999);
  expect(ended).toEqual([["r1", 3_000]]);
  await clock.move(1);
  expect(ended[1]).toEqual(["r7", 6_000]);
});

it("tries again after a failure, and waits while this node is no member", async () => {
  const { clock, leaseExpiry, ended, state } = keeperOf(undefined);
  state.failure = new Error("no quorum");
  leaseExpiry.stored(register, lease("r1"));
  await clock.move(60_000);
  expect(ended).toEqual([]);
  state.rank = 0;
  await clock.move(3_000);
  expect(ended.length).toBeGreaterThan(1);
  state.failure = undefined;
  await clock.move(1_100);
  const { length } = ended;
  await clock.move(60_000);
  expect(ended).toHaveLength(length);
});

it("ends very many leases a few at a time", async () => {
  const clock = new MovedClock();
  const leaseExpiry = new LeaseExpiry(clock);
  let [running, most, all] = [0, 0, 0];
  leaseExpiry.begin({
    rankOf: () => 0,
    end: async () => {
      most = Math.max(most, ++running);
      await new Promise<void>((resolve) => void clock.after(10, resolve));
      running--;
      all++;
      return undefined;
    },
  });
  for (let index = 0; index < 1_000; index++) leaseExpiry.stored(`${leasePrefix}${index}`, lease("r1"));
  await clock.move(4_000);
  expect([most, all]).toEqual([128, 1_000]);
});

it("R24: keeps counting for a key that is written again before its deletion is acknowledged", async () => {
  const clock = new MovedClock();
  const leaseExpiry = new LeaseExpiry(clock);
  const key = (revision: string): Current => ({ payload: new Uint8Array(), revision, version: 1, tag: ttlTag(1_000) });
  const ended: string[] = [];
  leaseExpiry.begin({
    rankOf: () => 0,
    end: async (_, revision) => {
      ended.push(revision);
      leaseExpiry.stored("kv/k", undefined);
      if (revision === "r1") leaseExpiry.stored("kv/k", key("r2"));
      return undefined;
    },
  });
  leaseExpiry.stored("kv/k", key("r1"));
  await clock.move(5_000);
  expect([ended, leaseExpiry.leases]).toEqual([["r1", "r2"], 0]);
});
