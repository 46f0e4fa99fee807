import { expect, it } from "vitest";
import { JobCluster } from "./effects.test-support.ts";
import { type Limiter, freePermits, limiterPrefix, updateLimiter } from "./limiter.ts";
import { waitingAges } from "./samples.ts";

const one = { limit: { concurrency: 1 }, timeoutMs: 3_600_000 };
const briefly = { waitMs: 1_500 };

it("concurrent polls on three nodes together claim no more than the limit", async () => {
  const jobs = await JobCluster.start();
  for (let id = 0; id < 30; id++) await jobs.startEffects(`${id}`, { x: { limit: { concurrency: 5 } } });
  await jobs.sleep(500);
  const polls = await Promise.all(["a", "b", "c"].map((via) => jobs.poll(via, briefly)));
  expect(polls.flatMap(({ effects }) => effects)).toHaveLength(5);
});

it("a cancelled attempt keeps its permit until its worker has dropped it", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: one });
  await jobs.claimOne("a", { worker: "w", sequence: 1 });
  await jobs.startEffects("1", { x: null, y: one });
  expect((await jobs.poll("b", briefly)).effects).toEqual([]);
  await jobs.poll("c", { worker: "w", sequence: 2, limit: 0, waitMs: 0 });
  expect((await jobs.poll("b", briefly)).effects).toMatchObject([{ name: "y" }]);
});

it("a worker without a lease frees the permit of a cancelled attempt with its result", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: one });
  const effect = await jobs.claimOne();
  await jobs.startEffects("1", { x: null, y: one });
  expect(await jobs.complete("a", effect)).toBe(false);
  expect((await jobs.poll("b", briefly)).effects).toMatchObject([{ name: "y" }]);
});

it("a delayed poll does not free the permit that a later poll acquired", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: one, y: one });
  await jobs.claimOne("a", { worker: "w", sequence: 2 });
  await jobs.poll("c", { worker: "w", sequence: 1, limit: 0, waitMs: 0 });
  expect((await jobs.poll("b", briefly)).effects).toEqual([]);
});

it("the period of a rate limit begins when the worker confirms the start", async () => {
  const jobs = await JobCluster.start();
  const limit = { rate: { count: 1, perMs: 1_000 } };
  await jobs.startEffects("1", { x: { limit }, y: { limit } });
  const { id, claim } = await jobs.claimOne("a", { worker: "w" });
  expect((await jobs.poll("b", { waitMs: 3_000 })).effects).toEqual([]);
  const confirmedAt = jobs.now();
  await jobs.poll("a", { worker: "w", limit: 0, waitMs: 0, running: [{ id, claim }] });
  await jobs.claimOne("b");
  expect(jobs.now() - confirmedAt).toBeGreaterThanOrEqual(1_000);
  expect(jobs.now() - confirmedAt).toBeLessThan(1_300);
});

it("a limiter is deleted when it is no longer used", async () => {
  const jobs = await JobCluster.start();
  const { ages } = jobs.nodes.node("a").leaseExpiry;
  const limiters = () => [...ages.entries()].filter(([register]) => register.startsWith(limiterPrefix));
  await jobs.startEffects("1", { x: one });
  await jobs.complete("a", await jobs.claimOne());
  expect(limiters()).toHaveLength(1);
  await jobs.sleep(12_000);
  expect(limiters()).toEqual([]);
});

it("a limiter stays small and counts every start, whatever the periods", () => {
  let limiter: Limiter = { permits: [], starts: [] };
  for (let now = 0; now < 1_000; now++) {
    const requested = [{ claim: "c", poll: 0, until: 1e9, rate: { count: 5_000, perMs: 10_000 + 100 * now } }];
    limiter = updateLimiter(updateLimiter(limiter, { now, nowAtMost: now, requested }), {
      now,
      nowAtMost: now,
      started: ["c"],
    });
  }
  expect(limiter.starts).toHaveLength(200);
  expect(freePermits(limiter, { rate: { count: 1_001, perMs: 10_000 } }, 1_000)).toBe(1);
});

it("the waiting age tells a missing worker from an exhausted limit", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { fax: { ...one, type: "fax" } });
  await jobs.sleep(2_000);
  await jobs.startEffects("2", { x: one, y: one });
  await jobs.claimOne();
  await jobs.sleep(3_000);
  const ages = await waitingAges(jobs.nodes.node("b").effects);
  expect(ages.map(({ type, waitsFor, ageMs }) => [type, waitsFor, Math.round(ageMs / 1_000)])).toEqual([
    ["fax", "worker", 5],
    ["mail", "limit", 3],
  ]);
});

it("a late output without a claim does not free the permit of the next attempt", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: one });
  const first = await jobs.claimOne("a", { worker: "v" });
  await jobs.fail("a", first);
  await jobs.claimOne("a", { worker: "w" });
  await jobs.startEffects("2", { x: one });
  expect(await jobs.complete("a", { ...first, claim: "" })).toBe(true);
  expect((await jobs.poll("b", briefly)).effects).toEqual([]);
});
