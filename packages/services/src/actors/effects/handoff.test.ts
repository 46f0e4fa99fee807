import { expect, it, vi } from "vitest";
import { encodeTag } from "../transitions/tag.ts";
import { JobCluster } from "./effects.test-support.ts";

const worker = { worker: "w", waitMs: 2_000 };

/** Starts a cluster whose worker has just received an effect, and so has a lease. */
async function startWithWorker(): Promise<JobCluster> {
  const jobs = await JobCluster.start();
  await jobs.startEffects("first", { x: {} });
  await jobs.complete("a", await jobs.claimOne("a", { ...worker, limit: 10 }));
  return jobs;
}

it("an effect for a waiting worker takes one write to start and one to finish, and no read", async () => {
  const jobs = await startWithWorker();
  const spies = (["read", "change"] as const).map((method) => vi.spyOn(jobs.nodes.node("a").replica(), method));
  const [effect] = await Promise.all([jobs.claimOne("a", worker), jobs.startEffects("1", { x: {} })]);
  await jobs.complete("a", effect, "sent");
  expect(spies.map((spy) => spy.mock.calls.filter(([key]) => key === "machine/job/1").length)).toEqual([0, 2]);
  expect(await jobs.state("1")).toEqual(["sent"]);
});

it("a worker does not receive an effect whose write was not committed", async () => {
  const jobs = await startWithWorker();
  const polled = jobs.poll("a", worker);
  vi.spyOn(jobs.nodes.node("a").replica(), "change").mockImplementationOnce(async (_register, change) => {
    expect(change(undefined)).toMatchObject({ tag: expect.stringContaining('"claim"') });
    throw new Error("no quorum");
  });
  await expect(jobs.startEffects("1", { x: {} })).rejects.toThrow();
  expect((await polled).effects).toEqual([]);
});

it("an effect for a worker that does not poll again goes to another worker as its first attempt", async () => {
  const jobs = await startWithWorker();
  await jobs.startEffects("1", { x: {} });
  expect(await jobs.pendingEffects("1")).toMatchObject([{ claim: expect.any(String) }]);
  expect(await jobs.claimOne("b", { waitMs: 1_000 })).toMatchObject({ id: "1", attempt: 1 });
});

it("a node on a slow network keeps an effect longer for its worker's next poll", async () => {
  const jobs = await JobCluster.start();
  vi.spyOn(jobs.nodes.node("a").replica().relay, "phaseMs", "get").mockReturnValue(300);
  await jobs.startEffects("first", { x: {} });
  await jobs.claimOne("a", { ...worker, limit: 10 });
  await jobs.startEffects("1", { x: {} });
  await jobs.sleep(600);
  expect(await jobs.pendingEffects("1")).toMatchObject([{ attempt: 1 }]);
  await jobs.sleep(600);
  expect(await jobs.pendingEffects("1")).toMatchObject([{ attempt: 0 }]);
});

it("a worker receives no more new effects than it asked for", async () => {
  const jobs = await startWithWorker();
  await jobs.startEffects("1", { x: {}, y: {}, z: {} });
  expect((await jobs.poll("a", { ...worker, limit: 2 })).effects).toHaveLength(2);
  expect(await jobs.claimOne("b", { waitMs: 1_000 })).toMatchObject({ name: "z", attempt: 1 });
});

it("a result runs the committed onDone even if the local store has another", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("1", { x: {} });
  const effect = await jobs.claimOne();
  const effects = (await jobs.pendingEffects("1")).map((each) => ({ ...each, onDone: "ignore" }));
  await jobs.sleep(100);
  jobs.nodes.node("a").effects.stored("machine/job/1", { tag: encodeTag({ effects }) }, false);
  await jobs.complete("a", effect, "sent");
  expect(await jobs.state("1")).toEqual(["sent"]);
});

it("a poll whose limit is used by an unfinished write leaves ready effects to other polls", async () => {
  const jobs = await startWithWorker();
  const polled = jobs.claimOne("a", worker);
  const replica = jobs.nodes.node("a").replica();
  const commit = replica.change.bind(replica);
  vi.spyOn(replica, "change").mockImplementationOnce(
    async (...args) => (await Promise.all([commit(...args), jobs.sleep(500)]))[0],
  );
  const slow = jobs.startEffects("slow", { x: {} });
  await jobs.sleep(100);
  await jobs.startEffects("other", { x: {} });
  expect(await jobs.claimOne("a", { waitMs: 100 })).toMatchObject({ id: "other" });
  await slow;
  expect(await polled).toMatchObject({ id: "slow" });
});

it("a worker learns that its effect was cancelled in the batch that started it", async () => {
  const jobs = await startWithWorker();
  const writes = [{ x: {} }, { x: null }].map((effects) => jobs.startEffects("1", effects));
  const [{ id, claim }] = await Promise.all([jobs.claimOne("a", worker), ...writes]);
  expect((await jobs.poll("a", { ...worker, running: [{ id, claim }] })).cancelled).toEqual([claim]);
});
