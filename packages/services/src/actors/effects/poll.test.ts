import { services } from "@quorate/protos/codecs";
import { describe, expect, it, vi } from "vitest";
import { JobCluster } from "./effects.test-support.ts";

const names = ["a", "b", "c"];
const hour = { timeoutMs: 3_600_000 };

describe("polling for effects", () => {
  it("returns as soon as an effect of one of its types is started", async () => {
    const jobs = await JobCluster.start();
    const polled = jobs.poll("b", { types: ["sms", "mail"] });
    await jobs.sleep(3_000);
    await jobs.startEffects("1", { x: { type: "fax" }, y: {} });
    const startedAt = jobs.now();
    expect((await polled).effects).toMatchObject([{ name: "y" }]);
    expect(jobs.now() - startedAt).toBeLessThan(500);
  });

  it("does not touch the store while nothing is ready", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { type: "fax" }, y: hour });
    await jobs.claimOne();
    await jobs.sleep(1_000);
    const spies = names.flatMap((name) =>
      (["read", "change"] as const).map((method) => vi.spyOn(jobs.nodes.node(name).replica(), method)),
    );
    await Promise.all(names.map((via) => jobs.poll(via, { worker: via })));
    const keys = spies.flatMap((spy) => spy.mock.calls.map(([key]) => key));
    expect(keys.filter((key) => /^(machine|time)\//.test(key))).toEqual([]);
  });

  it("runs the effects of a queue one at a time and in order, also across retries", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { queue: "q" }, y: { queue: "q", type: "sms" }, z: { queue: "q" }, free: {} });
    const pollNext = async () => (await jobs.poll("a", { types: ["mail", "sms"], waitMs: 3_000 })).effects;
    const first = await pollNext();
    expect(first.map(({ name }) => name)).toEqual(["x", "free"]);
    expect(await pollNext()).toEqual([]);
    for (const effect of first.slice(0, 1)) await jobs.fail("a", effect);
    for (const name of ["x", "y", "z"]) {
      const effects = await pollNext();
      expect(effects).toMatchObject([{ name }]);
      for (const effect of effects) await jobs.complete("a", effect, name);
    }
  });

  it("alternates between instances and between types", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("busy", Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`e${index}`, {}])));
    await jobs.startEffects("quiet", { x: {} });
    expect([await jobs.claimOne(), await jobs.claimOne()].map(({ id }) => id)).toEqual(["busy", "quiet"]);
    for (const id of ["1", "2", "3"]) await jobs.startEffects(id, { x: {} });
    await jobs.startEffects("last", { x: { type: "sms" } });
    const { effects } = await jobs.poll("a", { types: ["mail", "sms"], limit: 2 });
    expect(effects.map(({ type }) => type).toSorted()).toEqual(["mail", "sms"]);
  });

  it("limits the size of its response", async () => {
    const jobs = await JobCluster.start();
    const large = { input: "x".repeat(100_000) };
    for (let id = 0; id < 15; id++) await jobs.startEffects(String(id), { x: large, y: large });
    const { effects } = await jobs.poll("a", { limit: 1_000 });
    expect(effects.length).toBeGreaterThan(5);
    expect(effects.length).toBeLessThanOrEqual(21);
  });

  it("concurrent polls on different nodes claim each effect of a backlog once, with few conflicts", async () => {
    const jobs = await JobCluster.start();
    await Promise.all(
      Array.from({ length: 300 }, (_, id) => jobs.startEffects(String(id), { x: hour }, names[id % 2])),
    );
    await jobs.sleep(400);
    const spies = names.map((name) => vi.spyOn(jobs.nodes.node(name).replica(), "change"));
    const claimAll = async (via: string): Promise<string[]> => {
      const { effects } = await jobs.poll(via, { limit: 4, waitMs: 2_000 });
      return effects.length === 0 ? [] : [...effects.map(({ id }) => id), ...(await claimAll(via))];
    };
    const ids = (await Promise.all([...names, ...names].map(claimAll))).flat();
    expect([ids.length, new Set(ids).size]).toEqual([300, 300]);
    expect(spies.flatMap((spy) => spy.mock.calls).length).toBeLessThan(345);
  });

  it("returns an effect whose write the polled node has missed", async () => {
    const jobs = await JobCluster.start();
    await jobs.poll("c", { waitMs: 0 });
    // Repair would eventually report the write, so it is hidden from the index itself.
    const stored = vi.spyOn(jobs.nodes.node("c").effects, "stored").mockImplementation(() => {});
    await jobs.startEffects("1", { x: {} });
    await jobs.sleep(5_000);
    stored.mockRestore();
    const polledAt = jobs.now();
    expect(await jobs.claimOne("c")).toMatchObject({ id: "1" });
    expect(jobs.now() - polledAt).toBeLessThan(2_000);
  });

  it("returns an effect that the polled node knows, but that its queues lack", async () => {
    const jobs = await JobCluster.start();
    await jobs.poll("c", { waitMs: 0 });
    // A queue that is created later is filled from the store, which may have missed the write. This one reads nothing.
    const replace = vi.spyOn(jobs.nodes.node("c").effects.ready, "replace").mockImplementation(() => {});
    await jobs.startEffects("1", { x: {} });
    await jobs.sleep(5_000);
    replace.mockRestore();
    const polledAt = jobs.now();
    expect(await jobs.claimOne("c")).toMatchObject({ id: "1" });
    expect(jobs.now() - polledAt).toBeLessThan(2_000);
  });

  it("neither delivers nor cancels an effect because of a value that was not chosen", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: hour });
    const tag = JSON.stringify({ effects: await jobs.pendingEffects("1") });
    const { claim } = await jobs.claimOne();
    const { effects: index, workCounters } = jobs.nodes.node("a");
    index.stored("machine/job/2", { tag }, true);
    index.stored("machine/job/1", undefined, true);
    const polled = await jobs.poll("a", { running: [{ id: "1", claim }], waitMs: 2_000 });
    expect(polled).toMatchObject({ effects: [], cancelled: [] });
    expect([workCounters.countEffects(), index.claimsOn("machine/job/1")]).toEqual([1, [claim]]);
  });

  it("reports the cancellation of a running effect", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: {}, y: {} });
    const { effects } = await jobs.poll("b");
    const polled = jobs.poll("c", { running: effects, limit: 0 });
    await jobs.sleep(1_000);
    await jobs.startEffects("1", { y: null });
    const cancelledAt = jobs.now();
    expect((await polled).cancelled).toEqual([effects[1]?.claim]);
    expect(jobs.now() - cancelledAt).toBeLessThan(300);
  });

  it("reports a cancellation whose write the polled node has missed", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: hour });
    const running = [await jobs.claimOne("c")];
    await jobs.sleep(100);
    jobs.nodes.cluster.network.cut("a", "c");
    await jobs.startEffects("1", { x: null });
    expect(jobs.nodes.node("c").effects.claimsOn("machine/job/1")).toHaveLength(1);
    const polled = await jobs.poll("c", { running, limit: 0, waitMs: 10_000 });
    expect(polled.cancelled).toEqual([running[0]?.claim]);
  });

  it("delivers effects through a standby, and through a voter after its restart", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: {}, y: {} });
    await jobs.nodes.startStandby("s", "http://a:1");
    expect(await jobs.complete("s", await jobs.claimOne("s", { worker: "w" }), "relayed")).toBe(true);
    const interrupted = jobs.poll("b", { types: ["sms"] }).catch((error: unknown) => error);
    await jobs.sleep(100);
    await jobs.nodes.cluster.stop("b");
    expect(await interrupted).toMatchObject({ reason: "DRAINING" });
    await jobs.nodes.cluster.start("b");
    await jobs.nodes.cluster.waitUntil(() => jobs.nodes.node("b").role.isServing);
    expect(await jobs.claimOne("b")).toMatchObject({ name: "y" });
  });

  it("fails with NO_QUORUM when the node loses its quorum", async () => {
    const jobs = await JobCluster.start();
    const polled = jobs.poll("a", { waitMs: 30_000 });
    for (const other of ["b", "c"]) jobs.nodes.cluster.network.cut("a", other);
    await expect(polled).rejects.toMatchObject({ reason: "NO_QUORUM" });
  });

  it("rejects an invalid request with a message that names the field", async () => {
    const jobs = await JobCluster.start();
    for (const [request, message] of [
      [{ types: [] }, "types must list at least one effect type"],
      [{ limit: 1_001 }, "limit must be at most 1000, got 1001"],
      [{ ttlMs: 5_000 }, "a TTL requires a worker id"],
      [{ worker: "w", ttlMs: 500 }, "ttl must be between 1s and 24h, got 500ms"],
      [{ machine: "other" }, 'state machine "other" is not loaded'],
    ] as const) {
      await expect(jobs.poll("a", request)).rejects.toThrow(message);
    }
  });
});

describe("the lease of a worker", () => {
  it("keeps a claim while the worker polls any node, and ends it within seconds after the worker stops", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: hour });
    const worker = { worker: "w", ttlMs: 3_000 };
    const running = [await jobs.claimOne("a", worker)];
    for (let round = 0; round < 20; round++) {
      const polled = await jobs.poll("abc".charAt(round % 3), { ...worker, running });
      expect(polled).toMatchObject({ effects: [], cancelled: [] });
    }
    const killedAt = jobs.now();
    expect(await jobs.claimOne("b", { worker: "next" })).toMatchObject({ effectId: running[0]?.effectId, attempt: 2 });
    expect(jobs.now() - killedAt).toBeGreaterThan(2_700);
    expect(jobs.now() - killedAt).toBeLessThan(5_000);
  });

  it("runs onError if the last attempt loses its worker", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { ...hour, retry: { attempts: 1 } } });
    await jobs.claimOne("a", { worker: "w", ttlMs: 1_000 });
    await jobs.nodes.cluster.waitUntil(async () => (await jobs.pendingEffects("1")).length === 0);
    expect(await jobs.state("1")).toMatchObject([{ code: "WORKER_LOST", attempts: 1 }]);
  });

  it("gives a worker at most one effect that is suspected of crashing workers, alongside other effects", async () => {
    const jobs = await JobCluster.start();
    const thrice = { ...hour, retry: { attempts: 3 } };
    await jobs.startEffects("1", { x: thrice, y: thrice, z: thrice });
    for (const worker of ["first", "second"]) {
      expect((await jobs.poll("a", { worker, ttlMs: 1_000 })).effects).toHaveLength(3);
      await jobs.sleep(5_000);
    }
    await jobs.startEffects("1", { fresh: hour });
    const { effects: running } = await jobs.poll("a", { worker: "w" });
    expect(running.map(({ name }) => name)).toEqual(["fresh", "x"]);
    expect((await jobs.poll("b", { worker: "w", running })).effects).toEqual([]);
    expect((await jobs.poll("c", { worker: "other" })).effects).toMatchObject([{ name: "y" }]);
    const next = jobs.poll("a", { worker: "w", running });
    await jobs.sleep(100);
    for (const suspect of running.slice(1)) await jobs.complete("a", suspect);
    expect((await next).effects).toMatchObject([{ name: "z" }]);
  });

  it("releases a claim whose response was lost without counting an attempt, and keeps other workers' claims", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: hour, y: hour });
    const [lost, other] = [await jobs.claimOne("a", { worker: "w" }), await jobs.claimOne("a", { worker: "other" })];
    await jobs.sleep(100);
    expect(await jobs.claimOne("b", { worker: "w" })).toMatchObject({ effectId: lost.effectId, attempt: 1 });
    expect(await jobs.fail("a", lost)).toBe(false);
    expect((await jobs.pendingEffects("1"))[1]).toMatchObject({ claim: other.claim });
  });
});

describe("effect workers with authentication", () => {
  /** Gives `guest` a permission on the instances `mine/*`. Returns its token, and a function that revokes it. */
  async function grantToGuest(jobs: JobCluster, right: "execute" | "write") {
    const guest = await jobs.nodes.enableAuthentication("a");
    const change = (request: object) => jobs.nodes.call("a", services.Auth.Change, request, jobs.nodes.token);
    const grant = { role: "mine", permission: { right, on: "machine/job/mine/", prefix: true } };
    await change({ addRole: "mine" });
    await change({ grant });
    await change({ giveRole: { user: "guest", role: "mine" } });
    await jobs.sleep(1_500);
    return { guest, revoke: () => change({ revoke: grant }) };
  }

  it("a worker sees only the instances that it may write, and its poll ends when that is revoked", async () => {
    const jobs = await JobCluster.start();
    const { guest, revoke } = await grantToGuest(jobs, "write");
    jobs.token = jobs.nodes.token;
    for (const id of ["secret/1", "secret/2", "mine/1"]) await jobs.startEffects(id, { x: {} });
    const secret = await jobs.claimOne();
    jobs.token = guest;
    expect((await jobs.poll("a")).effects).toMatchObject([{ id: "mine/1" }]);
    await expect(jobs.complete("a", secret)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    await expect(jobs.fail("a", secret)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    expect((await jobs.poll("a", { running: [secret] })).cancelled).toEqual([secret.claim]);
    const polled = jobs.poll("b").catch((error: unknown) => error);
    await jobs.sleep(500);
    await revoke();
    const revokedAt = jobs.now();
    expect(await polled).toMatchObject({ reason: "PERMISSION_DENIED" });
    expect(jobs.now() - revokedAt).toBeLessThan(1_500);
  });

  it("a user with only execute permission can neither poll nor report the result of an effect", async () => {
    const jobs = await JobCluster.start();
    const { guest } = await grantToGuest(jobs, "execute");
    jobs.token = guest;
    await jobs.startEffects("mine/1", { payment: {} });
    jobs.token = jobs.nodes.token;
    const payment = await jobs.claimOne();
    jobs.token = guest;
    const denied = { reason: "PERMISSION_DENIED" };
    await expect(jobs.complete("a", payment, "paid")).rejects.toMatchObject(denied);
    await expect(jobs.fail("a", payment)).rejects.toMatchObject(denied);
    await expect(jobs.poll("a")).rejects.toMatchObject(denied);
  });

  it("a result fails if the user who started the effect has lost the permission", async () => {
    const jobs = await JobCluster.start();
    const { guest, revoke } = await grantToGuest(jobs, "execute");
    jobs.token = guest;
    await jobs.startEffects("mine/1", { x: {} });
    await revoke();
    await jobs.sleep(1_500);
    jobs.token = jobs.nodes.token;
    await jobs.complete("a", await jobs.claimOne(), "sent");
    expect([await jobs.state("mine/1"), await jobs.failureCauses()]).toMatchObject([
      [],
      [{ reason: "PERMISSION_DENIED" }],
    ]);
  });
});
