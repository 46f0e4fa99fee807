import { expect, it, vi } from "vitest";
import { allRights } from "../../store/auth/rights.ts";
import { ManualClock } from "../../store/base/manual-clock.test-support.ts";
import { MemoryReplica } from "../../testing/memory-replica.test-support.ts";
import { realRandom } from "../../testing/platform.test-support.ts";
import { EffectIndex } from "./effect-index.ts";

async function setUp() {
  const [clock, replica] = [new ManualClock(), new MemoryReplica()];
  const index = new EffectIndex({
    clock,
    random: realRandom,
    machines: new Map(),
    workCounters: { countEffects: () => 0 },
    leaseExpiry: { tracks: () => true },
  });
  await replica.read("opened", Infinity);
  const ignore = async () => undefined;
  const time = () => clock.now();
  index.begin({
    index: replica.index,
    time,
    rankOf: () => 0,
    rolloutLeftMs: () => 0,
    expire: ignore,
    announce: ignore,
    onError: () => {},
  });
  const queues = index.ready.queuesFor("job", ["mail"], { rights: allRights, version: 1 });
  const storeEffect = (id: string, isOwn = true): void => {
    const tag = JSON.stringify({ effects: [{ id, name: id, type: "mail", attempt: 0, at: 0 }] });
    index.stored(`machine/job/${id}`, { tag }, isOwn);
  };
  const takeReady = (): string[] => index.ready.take(queues, 10, Infinity).map(({ register }) => register);
  return { clock, index, store: storeEffect, take: takeReady };
}

it("an instance keeps its position in the effect queue when rewritten, and effects written by another node become claimable after a delay", async () => {
  const { clock, store: storeEffect, take: takeReady } = await setUp();
  storeEffect("elsewhere", false);
  for (const id of ["1", "2", "1"]) {
    storeEffect(id);
    await clock.advance(1);
  }
  expect(takeReady()).toEqual(["machine/job/1", "machine/job/2"]);
  await clock.advance(300);
  expect(takeReady()).toEqual(["machine/job/elsewhere"]);
});

it("the effect index ignores the result of a read if the store has reported a write meanwhile", async () => {
  const { index, store: storeEffect, take: takeReady } = await setUp();
  const record = index.observe("machine/job/1");
  storeEffect("1");
  record(undefined, false);
  expect(takeReady()).toEqual(["machine/job/1"]);
});

it("the effect index sets no timer after the last effect has finished", async () => {
  const { clock, index, store: storeEffect } = await setUp();
  storeEffect("1");
  index.stored("machine/job/1", undefined, true);
  await clock.advance(2_000);
  const after = vi.spyOn(clock, "after");
  index.stored("machine/job/2", { tag: '{"version":2}' }, true);
  await clock.advance(10_000);
  expect(after).not.toHaveBeenCalled();
});
