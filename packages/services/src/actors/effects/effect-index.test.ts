import { expect, it, vi } from "vitest";
import { Rights, allRights } from "../../auth/rights.ts";
import { ManualClock } from "../../base/manual-clock.test-support.ts";
import { realRandom } from "../../testing/platform.test-support.ts";
import { EffectIndex } from "./effect-index.ts";

function setUp() {
  const [clock, workCounters] = [new ManualClock(), { effectsPending: 0 }];
  const index = new EffectIndex({
    clock,
    random: realRandom,
    machines: new Map(),
    workCounters,
    leaseExpiry: { tracks: () => true },
  });
  const storeEffect = (id: string, isOwn = true): void => {
    const tag = JSON.stringify({ effects: [{ id, name: id, type: "mail", attempt: 0, at: 0 }] });
    index.stored(`machine/job/${id}`, { tag }, isOwn);
  };
  const takeReady = (rights: Rights, count: number): string[] =>
    index.ready
      .take(index.ready.queuesFor("job", ["mail"], { rights, version: 1 }), count, Infinity)
      .map(({ register }) => register);
  return { clock, workCounters, index, store: storeEffect, take: takeReady };
}

it("a poll does not rescan effects that its worker has no permission to run", () => {
  const { store: storeEffect, take: takeReady } = setUp();
  for (let id = 0; id < 1_000; id++) storeEffect(`other/${id}`);
  const rights = new Rights([{ right: "write", on: "machine/job/mine/", isPrefix: true }]);
  expect(takeReady(rights, 10)).toEqual([]);
  const allows = vi.spyOn(rights, "allows");
  storeEffect("mine/1");
  expect([takeReady(rights, 10), takeReady(rights, 10)]).toEqual([["machine/job/mine/1"], []]);
  expect(allows.mock.calls.length).toBeLessThan(5);
});

it("an instance keeps its position in the effect queue when rewritten, and effects written by another node become claimable after a delay", async () => {
  const { clock, store: storeEffect, take: takeReady } = setUp();
  storeEffect("elsewhere", false);
  for (const id of ["1", "2", "1"]) {
    storeEffect(id);
    await clock.advance(1);
  }
  expect(takeReady(allRights, 10)).toEqual(["machine/job/1", "machine/job/2"]);
  await clock.advance(300);
  expect(takeReady(allRights, 10)).toEqual(["machine/job/elsewhere"]);
});

it("the effect index ignores the result of a read if the store has reported a write meanwhile", () => {
  const { index, store: storeEffect, workCounters } = setUp();
  const record = index.observe("machine/job/1");
  storeEffect("1");
  record(undefined, false);
  expect(workCounters.effectsPending).toBe(1);
});

it("the effect index sets no timer after the last effect has finished", async () => {
  const { clock, index, store: storeEffect } = setUp();
  storeEffect("1");
  index.stored("machine/job/1", undefined, true);
  await clock.advance(2_000);
  const after = vi.spyOn(clock, "after");
  index.stored("machine/job/2", { tag: '{"version":2}' }, true);
  await clock.advance(10_000);
  expect(after).not.toHaveBeenCalled();
});
