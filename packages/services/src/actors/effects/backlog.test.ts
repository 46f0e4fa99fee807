import { describe, expect, it, vi } from "vitest";
import { backlogOperation } from "../../api/backlog.ts";
import { Rights, allRights } from "../../store/auth/rights.ts";
import { localIndex } from "../../store/base/context.ts";
import { currentHealth } from "../../cluster/health/checks.ts";
import { subqueueGroup, topicOf } from "./effect-entries.ts";
import { JobCluster } from "./effects.test-support.ts";
import { waitingAges } from "./samples.ts";

const names = ["a", "b", "c"];
const hour = { timeoutMs: 3_600_000 };
const idsOf = (count: number, prefix = ""): string[] =>
  Array.from({ length: count }, (_, id) => `${prefix}${100 + id}`);
const limitedBy = (key: string) => ({ ...hour, limit: { key, concurrency: 1 } });
const start = (windowEntriesMax = 4) => JobCluster.start({ windowEntriesMax });

function take(jobs: JobCluster, rights: Rights, type = "mail"): string[] {
  const { ready } = jobs.nodes.node("a").effects;
  const queues = ready.queuesFor("job", [type], { rights, version: 1 });
  return ready.take(queues, 10, Infinity).map(({ register }) => register.slice("machine/job/".length));
}

describe("R48: a backlog of effects that exceeds the window", () => {
  it.each([
    ["no limit", () => hour],
    ["one limit", () => limitedBy("shared")],
    ["a limit key each", limitedBy],
  ])("stays in the index, and each result is applied once, with %s", async (_, effectOf) => {
    const [jobs, ids] = [await start(), idsOf(30)];
    await jobs.poll("a", { waitMs: 0 });
    await Promise.all(ids.map((id) => jobs.startEffects(id, { x: effectOf(id), y: effectOf(id) })));
    await jobs.sleep(500);
    await jobs.nodes.cluster.stop("c");
    await jobs.nodes.cluster.start("c");
    await jobs.nodes.cluster.waitUntil(() => jobs.nodes.node("c").role.isServing);
    expect(names.map((name) => jobs.nodes.node(name).workCounters.countEffects())).toEqual([60, 60, 60]);
    expect(jobs.nodes.node("b").effects.ready.size).toBe(0);
    const drain = async (via: string): Promise<void> => {
      expect(jobs.nodes.node(via).effects.ready.size).toBeLessThan(16);
      const { effects } = await jobs.poll(via, { waitMs: 700 });
      await Promise.all(effects.map((effect) => jobs.complete(via, effect, "done")));
      if (effects.length > 0) await drain(via);
    };
    await Promise.all(names.map(drain));
    expect(await Promise.all(ids.map((id) => jobs.state(id)))).toEqual(ids.map(() => ["done", "done"]));
  });

  it("is reported as a health problem when a read fails unexpectedly, and is still claimed", async () => {
    const jobs = await start();
    await jobs.startEffects("one", { x: hour });
    const node = jobs.nodes.node("a");
    vi.spyOn(localIndex(node), "page").mockRejectedValueOnce(new TypeError("a bug"));
    expect(await jobs.claimOne("a", { waitMs: 900 })).toMatchObject({ id: "one" });
    expect(currentHealth(node).problems).toMatchObject([{ kind: "task-failing", member: "a", unhealthy: false }]);
  });

  it("is claimed oldest first, even by polls that do not wait", async () => {
    const [jobs, ids] = [await start(), idsOf(12).toReversed()];
    for (const id of ids) await jobs.startEffects(id, { x: hour }).then(() => jobs.sleep(5));
    for (const id of ids) expect(await jobs.claimOne("a", { waitMs: 0 })).toMatchObject({ id });
  });

  it("does not delay a key behind exhausted limiters, and resumes each of those when it has a permit", async () => {
    const [jobs, ids] = [await start(), idsOf(10)];
    await Promise.all(ids.map((id) => jobs.startEffects(id, { x: limitedBy(id), y: limitedBy(id) })));
    const running = await Promise.all(ids.map(() => jobs.claimOne()));
    await jobs.startEffects("free", { x: limitedBy("free") });
    expect(await jobs.claimOne("b", { waitMs: 900 })).toMatchObject({ id: "free" });
    for (const effect of running) {
      await jobs.complete("a", effect);
      expect(await jobs.claimOne("a", { waitMs: 900 })).toMatchObject({ id: effect.id });
    }
  });

  it("lets all keys take turns", async () => {
    const [jobs, keys] = [await start(), idsOf(6)];
    const effectsOf = (key: string) => Object.fromEntries(idsOf(20).map((name) => [name, { ...hour, limit: { key } }]));
    await Promise.all(keys.map((key) => jobs.startEffects(key, effectsOf(key))));
    const served = new Set<string>();
    for (const _ of idsOf(12)) served.add((await jobs.sleep(5).then(() => jobs.claimOne())).id);
    expect([...served].toSorted()).toEqual(keys);
  });

  it("does not delay an effect behind others that wait for their retry", async () => {
    const [jobs, ids] = [await start(), idsOf(10)];
    await Promise.all(ids.map((id) => jobs.startEffects(id, { x: { retry: { delayMs: 50_000 } } })));
    for (const _ of ids) await jobs.fail("a", await jobs.claimOne());
    await jobs.startEffects("new", { x: {} });
    expect(await jobs.claimOne("a", { waitMs: 0 })).toMatchObject({ id: "new" });
  });

  it("is scanned only once for a worker that has no permission to run it", async () => {
    const jobs = await start();
    await Promise.all(idsOf(30, "other/").map((id) => jobs.startEffects(id, { x: {} })));
    await jobs.startEffects("own/1", { x: {} });
    const rights = new Rights([{ right: "write", on: "machine/job/own/", isPrefix: true }]);
    await jobs.nodes.cluster.waitUntil(() => take(jobs, rights).includes("own/1"));
    const allows = vi.spyOn(rights, "allows");
    await jobs.startEffects("own/2", { x: {} });
    await jobs.sleep(10);
    expect([take(jobs, rights), take(jobs, rights)]).toEqual([["own/2"], []]);
    expect(allows.mock.calls.length).toBeLessThan(5);
  });

  it("shares a bounded memory between many types", async () => {
    const [jobs, types] = [await start(32), idsOf(20)];
    for (const type of types) take(jobs, allRights, type);
    const effects = Object.fromEntries(types.map((type) => [type, { type }]));
    await Promise.all(idsOf(16).map((id) => jobs.startEffects(id, effects)));
    await jobs.sleep(10);
    expect(jobs.nodes.node("a").effects.ready.size).toBeLessThanOrEqual(2 * 32 + 5 * types.length);
    for (const type of types) expect(take(jobs, allRights, type)).not.toEqual([]);
  });

  it("includes an effect that is started during a read of the index, after a read has failed", async () => {
    const jobs = await start();
    await jobs.startEffects("1", { x: hour });
    const index = localIndex(jobs.nodes.node("a"));
    const page = index.page.bind(index);
    const [read, written] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    vi.spyOn(index, "page")
      .mockRejectedValueOnce(new Error("not ready"))
      .mockImplementation(async (query) => {
        const entries = await page(query);
        if (query.group !== subqueueGroup(topicOf("job", "mail", false))) return entries;
        read.resolve();
        return await written.promise.then(() => entries);
      });
    const first = jobs.claimOne();
    await read.promise;
    await jobs.startEffects("2", { x: hour });
    await jobs.nodes.cluster.waitUntil(() => jobs.nodes.node("a").workCounters.countEffects() === 2);
    written.resolve();
    expect([await first, await jobs.claimOne("a", { waitMs: 500 })]).toMatchObject([{ id: "1" }, { id: "2" }]);
  });

  it("ends start timeouts, attempt timeouts and the claims of a lost worker after a restart", async () => {
    const [jobs, ids] = [await start(), idsOf(10)];
    const retry = { attempts: 1 };
    for (const id of ids) {
      await jobs.startEffects(`start${id}`, { x: { type: "fax", startTimeoutMs: 2_000 } });
      await jobs.startEffects(`slow${id}`, { x: { retry, timeoutMs: 2_000 } });
      await jobs.claimOne();
      await jobs.startEffects(`lost${id}`, { x: { retry, ...hour, type: id } });
      await jobs.claimOne("a", { worker: id, ttlMs: 2_000, types: [id] });
    }
    for (const name of names) await jobs.nodes.cluster.stop(name);
    for (const name of names) await jobs.nodes.cluster.start(name);
    await jobs.nodes.cluster.waitUntil(() => jobs.nodes.node("a").workCounters.countEffects() === 0);
    for (const [prefix, code] of Object.entries({
      start: "START_TIMEOUT",
      slow: "EFFECT_TIMEOUT",
      lost: "WORKER_LOST",
    }))
      for (const id of ids) expect(await jobs.state(prefix + id)).toMatchObject([{ code }]);
  });

  it("is reported in full by the backlog and the waiting ages", async () => {
    const jobs = await start();
    await jobs.startEffects("oldest", { x: limitedBy("k") });
    await jobs.sleep(1_000);
    const effects = { x: limitedBy("k"), y: limitedBy("k"), z: { type: "fax" } };
    await Promise.all(idsOf(20).map((id) => jobs.startEffects(id, effects)));
    await jobs.sleep(1_000);
    for (const id of idsOf(11, "keys"))
      await jobs.startEffects(id, Object.fromEntries(idsOf(100, id).map((key) => [key, limitedBy(key)])));
    await jobs.sleep(10);
    const node = jobs.nodes.node("b");
    const backlog = await backlogOperation.run(node, undefined, { deadline: node.clock.now() + 5_000 } as never);
    expect(backlog.effects.map(({ instances }) => instances)).toEqual([21, 20, ...idsOf(18).map(() => 1)]);
    expect(backlog.effects[0]).toMatchObject({ oldestId: "oldest", limit: { key: "k" } });
    const ages = await waitingAges(node.effects);
    expect(ages.map(({ type, ageMs }) => `${type} ${Math.round(ageMs / 1_000)}`)).toEqual(["mail 2", "fax 1"]);
  });
});

it("R48: a short queue of effects is served without reading the index", async () => {
  const jobs = await JobCluster.start();
  await jobs.poll("a", { waitMs: 1_500 });
  const page = vi.spyOn(localIndex(jobs.nodes.node("a")), "page");
  for (const id of idsOf(5)) await jobs.startEffects(id, { x: {}, y: limitedBy(id) });
  for (const _ of idsOf(10)) await jobs.complete("a", await jobs.claimOne());
  expect(page).not.toHaveBeenCalled();
});
