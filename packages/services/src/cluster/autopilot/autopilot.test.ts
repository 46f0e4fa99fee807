import { type NodeId, decidersOf } from "@quorate/membership";
import { suspendedIn } from "@quorate/membership/internal";
import { describe, expect, it, vi } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import type { SettingsChange } from "./settings.ts";

const replaceAfterMs = 4_000;

/** The voters n1 to n3 and the given standbys, with autopilot on. A name may end in a zone, as in `s1@a`. */
async function setUp(standbys: readonly string[], voters: readonly [string, ...string[]] = ["n1", "n2", "n3"]) {
  const nameOf = (text: string): string => text.replace(/@.*/, "");
  const cluster = await VirtualCluster.of(voters.map(nameOf) as [string, ...string[]]);
  const statusOf = (name: string) => cluster.node(name).replica().status();
  const register = async (text: string): Promise<void> => {
    const [name = "", zone] = text.split("@");
    // A member corrects its own entry in the directory.
    Object.assign(cluster.node(name).role, { zone });
    await cluster.node("n1").directory.register({ name, url: name, store: statusOf(name).store, zone }, Infinity);
  };
  for (const name of standbys) await cluster.start(nameOf(name));
  for (const name of [...voters, ...standbys]) await register(name);
  const configure = (change: SettingsChange) => cluster.node("n1").autopilot.configure(change, Infinity);
  await configure({ kind: "set", replaceAfterMs });
  const formatMembers = (via = "n1"): string => {
    const { configuration } = statusOf(via);
    const names = configuration?.kind === "stable" ? decidersOf(configuration).map(({ node }) => node) : ["joint"];
    return names.toSorted().join(" ");
  };
  const status = (via = "n1") => cluster.node(via).autopilot.status(Infinity);
  const epoch = (): number | undefined => statusOf("n1").configuration?.epoch;
  return { cluster, register, configure, members: formatMembers, status, epoch };
}

async function addWitness(cluster: VirtualCluster): Promise<void> {
  await cluster.start("w");
  const target = ["n1", "n2", "w"].map((name) => {
    return { node: name as NodeId, address: name, role: name === "w" ? ("witness" as const) : undefined };
  });
  await cluster.reconfigure("n1", ["n1", "n2", "w"], { target });
}

describe("a dead voter", () => {
  it("is replaced exactly once after the replace-after delay, which the status announces", async () => {
    const { cluster, members: formatMembers, status } = await setUp(["s1", "s2"]);
    await cluster.sleep(replaceAfterMs);
    expect(await status()).toMatchObject({ state: "idle", reason: "healthy" });
    await cluster.stop("n3");
    const stoppedAtMs = cluster.now();
    await cluster.waitUntil(async () => (await status()).reason === "voter-unreachable");
    expect((await status()).explanation).toMatch(
      /^will replace the unreachable voter n3 with s1 in \ds, unless it returns$/,
    );
    expect((await cluster.waitUntil(() => formatMembers() === "n1 n2 s1")) - stoppedAtMs).toBeGreaterThan(
      replaceAfterMs,
    );
    await cluster.sleep(2 * replaceAfterMs);
    const history = [{ action: { cause: "dead", add: "s1", remove: "n3" }, outcome: "done" }];
    expect(await status("s1")).toMatchObject({ state: "idle", history });
  });

  it("is kept while autopilot is paused", async () => {
    const { cluster, members: formatMembers, configure, status } = await setUp(["s1"]);
    await configure({ kind: "pause" });
    await cluster.stop("n3");
    await cluster.sleep(3 * replaceAfterMs);
    expect([formatMembers(), await status()]).toMatchObject(["n1 n2 n3", { state: "paused", next: { add: "s1" } }]);
    await configure({ kind: "resume" });
    await cluster.waitUntil(() => formatMembers() === "n1 n2 s1");
  });

  it("is replaced by a node of the same name that restarted with an empty disk", async () => {
    const { cluster, register, status } = await setUp([]);
    await cluster.stop("n3");
    await cluster.waitUntil(async () => (await status()).reason === "no-standby");
    Object.assign(cluster.host("n3"), { disk: cluster.host("empty").disk });
    await cluster.start("n3");
    await register("n3");
    await cluster.waitUntil(() => cluster.node("n3").replica().status().stage.kind === "member");
  });

  it("is replaced only a full replace-after delay after the restart of an observing voter", async () => {
    const { cluster, members: formatMembers } = await setUp(["s1"]);
    await cluster.sleep(replaceAfterMs);
    await cluster.stop("n3");
    await cluster.sleep(replaceAfterMs);
    await cluster.stop("n2");
    await cluster.start("n2");
    const restartedAtMs = cluster.now();
    expect((await cluster.waitUntil(() => formatMembers() === "n1 n2 s1")) - restartedAtMs).toBeGreaterThan(
      replaceAfterMs,
    );
  });

  it("is replaced by the next standby if a promotion fails", async () => {
    const { cluster, members: formatMembers, status } = await setUp(["s1", "s2"]);
    cluster.network.filter((frame, _, to) => (to !== "s1" || frame.to === "" ? "deliver" : "drop"));
    await cluster.stop("n3");
    await cluster.waitUntil(() => formatMembers() === "n1 n2 s2");
    const { history } = await status();
    expect(history.map(({ action, outcome }) => `${action.add} ${outcome}`)).toEqual(["s1 failed", "s2 done"]);
  });
});

it("autopilot does not replace a voter that another voter can still reach", async () => {
  const { cluster, epoch, status } = await setUp(["s1"]);
  const before = epoch();
  cluster.network.cut("n1", "n2");
  await cluster.sleep(4 * replaceAfterMs);
  expect([epoch(), (await status()).reason]).toEqual([before, "degraded"]);
});

it("autopilot does not undo an operator's membership change that races with its own", async () => {
  const { cluster, configure, members: formatMembers } = await setUp(["s1", "s2"]);
  await cluster.start("manual");
  for (const name of ["n1", "n2", "n3"]) {
    const replica = cluster.node(name).replica();
    const spy = vi.spyOn(replica, "reconfigure").mockImplementationOnce(async (...request) => {
      spy.mockRestore();
      await configure({ kind: "pause" });
      await cluster.reconfigure(name, ["n1", "n2", "n3", "manual"]);
      return await replica.reconfigure(...request);
    });
  }
  await configure({ kind: "set", voters: 5 });
  await cluster.sleep(2 * replaceAfterMs);
  expect(formatMembers()).toBe("manual n1 n2 n3");
});

it("autopilot grows to the target size, keeps voters that an operator adds, and shrinks when the target is lowered", async () => {
  const { cluster, configure, members: formatMembers, status } = await setUp(["s1", "s2"], ["n1"]);
  await configure({ kind: "set", voters: 3 });
  await cluster.waitUntil(async () => formatMembers() === "n1 s1 s2" && (await status()).state === "idle");
  await cluster.start("x");
  await cluster.reconfigure("n1", ["n1", "s1", "s2", "x"]);
  await cluster.sleep(2 * replaceAfterMs);
  expect([formatMembers(), (await status()).reason]).toEqual(["n1 s1 s2 x", "above-target"]);
  // The current number of voters is a valid target, although it is even.
  await expect(configure({ kind: "set", voters: 6 })).rejects.toThrow("voters must be odd, got 6");
  await configure({ kind: "set", voters: 4 });
  await configure({ kind: "set", voters: 1 });
  await cluster.waitUntil(() => formatMembers() === "n1");
});

it("autopilot spreads the voters over zones, with one change per replace-after period", async () => {
  const { cluster, members: formatMembers } = await setUp(["s1@a", "s2@b", "s3@c"], ["n1@a", "n2@a", "n3@a"]);
  const firstAtMs = await cluster.waitUntil(() => formatMembers() === "n1 n2 s2");
  expect((await cluster.waitUntil(() => formatMembers() === "n1 s2 s3")) - firstAtMs).toBeGreaterThanOrEqual(
    replaceAfterMs,
  );
});

describe("a leaving voter", () => {
  it("is replaced without waiting for replace-after, even if all voters leave together", async () => {
    const { cluster, configure, members: formatMembers } = await setUp(["s1", "s2", "s3"]);
    await configure({ kind: "set", replaceAfterMs: 3_600_000 });
    const leave = async (name: string): Promise<boolean> => {
      const { autopilot, clock } = cluster.node(name);
      const hasLeft = await autopilot.leave(clock.now() + 20_000);
      await cluster.stop(name);
      return hasLeft;
    };
    expect(await Promise.all(["n1", "n2", "n3"].map(leave))).toEqual([true, true, true]);
    await cluster.waitUntil(() => formatMembers("s1") === "s1 s2 s3");
    await cluster.node("s1").directory.refresh();
    const invited = cluster.node("s1").directory.entries.filter(({ kind }) => kind === "absent");
    expect(invited.map(({ name }) => name).toSorted()).toEqual(["n1", "n2", "n3"]);
  });

  it("keeps waiting for its replacement during a loss of quorum if a standby could still take over", async () => {
    const { cluster } = await setUp(["s1"]);
    await cluster.sleep(2_000);
    cluster.network.filter(() => "drop");
    const left = cluster.node("n3").autopilot.leave(Infinity);
    await cluster.sleep(15_000);
    cluster.network.filter(undefined);
    expect(await left).toBe(true);
  });

  it("is not removed because of a stale leaving flag after all nodes restart", async () => {
    const { cluster, register, members: formatMembers, status } = await setUp([]);
    expect(await cluster.node("n3").autopilot.leave(Infinity)).toBe(false);
    await cluster.waitUntil(async () => (await status()).nodes.some(({ note }) => note === "leaving"));
    await cluster.start("s1");
    await cluster.node("n1").autopilot.configure({ kind: "pause" }, Infinity);
    await register("s1");
    for (const name of ["n1", "n2", "n3"]) await cluster.stop(name);
    for (const name of ["n1", "n2", "n3"]) await cluster.start(name);
    // The other voters decide before n3 does, as they always do if n3 is suspended.
    cluster.node("n3").autopilot.stop();
    await cluster.node("n1").autopilot.configure({ kind: "resume" }, Infinity);
    await cluster.sleep(replaceAfterMs);
    expect([formatMembers(), (await status()).history]).toEqual(["n1 n2 n3", []]);
    // With the flag cleared, a short outage is not mistaken for a departure.
    await cluster.stop("n3");
    await cluster.waitUntil(async () => (await status()).reason === "voter-unreachable");
  });

  it("gives up leaving promptly if there is no standby, and stays a voter after a restart", async () => {
    const { cluster, register, members: formatMembers } = await setUp([]);
    const startedAtMs = cluster.now();
    expect(await cluster.node("n3").autopilot.leave(Infinity)).toBe(false);
    expect(cluster.now() - startedAtMs).toBeLessThan(2_000);
    await cluster.stop("n3");
    await cluster.start("n3");
    await cluster.sleep(2_000);
    await cluster.start("s1");
    await register("s1");
    await cluster.sleep(2 * replaceAfterMs);
    expect(formatMembers()).toBe("n1 n2 n3");
  });
});

it("autopilot replaces a suspended voter and keeps the witness", async () => {
  const { cluster, configure, members: formatMembers, status } = await setUp(["s1"], ["n1", "n2"]);
  await addWitness(cluster);
  await expect(configure({ kind: "set", voters: 3 })).rejects.toThrow("voters must be 2 in a cluster with a witness");
  await cluster.stop("n2");
  await cluster.waitUntil(() => formatMembers() === "n1 s1 w");
  expect((await status()).nodes.map(({ name, role }) => `${name} ${role}`)).toEqual([
    "n1 voter",
    "w witness",
    "s1 voter",
  ]);
});

it("autopilot replaces a dead suspended voter immediately if the sole voter is leaving", async () => {
  const { cluster, configure, members: formatMembers } = await setUp(["s1", "s2"], ["n1", "n2"]);
  await addWitness(cluster);
  await configure({ kind: "set", replaceAfterMs: 3_600_000 });
  await cluster.stop("n2");
  await cluster.waitUntil(() => suspendedIn(cluster.node("n1").replica().status().configuration!) !== undefined);
  const { autopilot, clock } = cluster.node("n1");
  expect(await autopilot.leave(clock.now() + 20_000)).toBe(true);
  await cluster.waitUntil(() => formatMembers("w") === "s1 s2 w");
});

it("autopilot sends no probes or reads while it is disabled", async () => {
  const { cluster, configure } = await setUp(["s1"]);
  await cluster.sleep(2_000);
  await configure({ kind: "disable" });
  await cluster.sleep(2_000);
  const spies = (["probe", "read"] as const).map((name) => vi.spyOn(cluster.node("n2").replica(), name));
  await cluster.sleep(replaceAfterMs);
  expect(
    spies.flatMap((spy) => spy.mock.calls.map(([key]) => key)).filter((key) => /^(n\d|autopilot)/.test(key)),
  ).toEqual([]);
});
