import { defineMachine } from "@quorate/machine";
import { streamOf } from "@quorate/simulator/services";
import { describe, expect, it, onTestFinished } from "vitest";
import { inlineMachines } from "../../actors/transitions/inline.ts";
import { silentLog } from "../../testing/platform.test-support.ts";
import { VirtualCluster, type VirtualClusterOptions } from "../../testing/virtual-cluster.test-support.ts";
import { checkFullyHealthy, currentHealth } from "./checks.ts";
import { monitorHealth } from "./monitor.ts";
import { checkReady } from "./readiness.ts";

const three = ["n1", "n2", "n3"] as const;
const five = [...three, "n4", "n5"] as const;

async function setUp(names: readonly [string, ...string[]], options?: VirtualClusterOptions): Promise<VirtualCluster> {
  const cluster = await VirtualCluster.of(names, options);
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  for (const name of names) monitorHealth(cluster.node(name), stop.signal);
  await cluster.waitUntil(async () => (await findUnhealthy(cluster, names)).length === 0);
  return cluster;
}

async function findUnhealthy(cluster: VirtualCluster, names: readonly string[]): Promise<readonly string[]> {
  const results = await Promise.allSettled(names.map((name) => checkFullyHealthy(cluster.node(name), Infinity)));
  return names.filter((_, index) => results[index]?.status === "rejected");
}

function problemsAt(cluster: VirtualCluster, name: string): readonly string[] {
  return currentHealth(cluster.node(name)).problems.map(({ kind, member }) => `${kind} ${member}`.trim());
}

function dropFrames(cluster: VirtualCluster, sender: string, receiver: string): void {
  cluster.network.filter((_, from, to) => (from === sender && to === receiver ? "drop" : "deliver"));
}

const faults: readonly (readonly [problem: string, inject: (cluster: VirtualCluster) => unknown])[] = [
  ["disk-stalled n3", (cluster) => (cluster.host("n3").syncMs = Infinity)],
  ["disk-slow n3", (cluster) => (cluster.host("n3").syncMs = 2_000)],
  ["disk-full n3", (cluster) => (cluster.host("n3").room = "low")],
  ["partitioned", (cluster) => dropFrames(cluster, "n2", "n3")],
];

describe.each(faults)("the problem %s in an idle cluster", (problem, inject) => {
  it("fails the next check on each of three voters", async () => {
    const cluster = await setUp(three);
    inject(cluster);
    expect(await findUnhealthy(cluster, three)).toEqual(three);
  });

  it("is found without a check, and leaves no failure tolerated until it ends", async () => {
    const cluster = await setUp(three);
    const tolerated = () => three.map((name) => currentHealth(cluster.node(name)).failuresTolerated);
    inject(cluster);
    await cluster.sleep(12_000);
    for (const name of three) expect(problemsAt(cluster, name).join()).toContain(problem);
    expect(tolerated()).toEqual([0, 0, 0]);
    Object.assign(cluster.host("n3"), { syncMs: 0, room: "ample" });
    cluster.network.filter(undefined);
    await cluster.sleep(12_000);
    expect([tolerated(), three.flatMap((name) => problemsAt(cluster, name))]).toEqual([[1, 1, 1], []]);
  });

  it("leaves the unaffected ones among five voters healthy", async () => {
    const cluster = await setUp(five);
    inject(cluster);
    expect(await findUnhealthy(cluster, ["n1", "n3", "n4", "n5"])).toEqual(["n3"]);
    expect(currentHealth(cluster.node("n1")).failuresTolerated).toBe(1);
  });

  it("keeps autopilot from reporting a healthy cluster", async () => {
    const cluster = await setUp(three);
    await cluster.node("n1").autopilot.configure({ kind: "set" }, Infinity);
    await cluster.waitUntil(() => cluster.node("n1").autopilot.latest?.reason === "healthy");
    inject(cluster);
    await cluster.sleep(12_000);
    for (let second = 0; second < 10; second++, await cluster.sleep(1_000)) {
      expect(cluster.node("n1").autopilot.latest?.state).toMatch(/waiting|blocked/);
    }
  });
});

describe("a voter with a hung disk", () => {
  it("is not ready, unlike the others", async () => {
    const cluster = await setUp(three);
    cluster.host("n3").syncMs = Infinity;
    await cluster.sleep(9_000);
    await expect(checkReady(cluster.node("n3"), Infinity)).rejects.toThrow("the disk of n3 is hung");
    await checkReady(cluster.node("n1"), Infinity);
  });

  it("is replaced by autopilot although no client writes", async () => {
    const cluster = await setUp(three);
    await cluster.start("s");
    const { store } = cluster.node("s").replica().status();
    await cluster.node("n1").directory.register({ name: "s", url: "s", store }, Infinity);
    await cluster.node("n1").autopilot.configure({ kind: "set", replaceAfterMs: 2_000 }, Infinity);
    await cluster.sleep(3_000);
    cluster.host("n3").syncMs = Infinity;
    await cluster.waitUntil(() => cluster.node("s").role.current === "voter");
    await cluster.waitUntil(async () => (await findUnhealthy(cluster, ["n1", "n2", "s"])).length === 0);
    expect(currentHealth(cluster.node("n1"))).toMatchObject({ failuresTolerated: 1, problems: [] });
  });
});

it("autopilot does not count a voter with a slow disk as unreachable while one other member reaches it", async () => {
  const cluster = await setUp(three);
  await cluster.node("n1").autopilot.configure({ kind: "set" }, Infinity);
  cluster.host("n3").syncMs = 600;
  dropFrames(cluster, "n2", "n3");
  await cluster.sleep(15_000);
  expect(problemsAt(cluster, "n1")).toContain("disk-slow n3");
  expect(cluster.node("n1").autopilot.latest?.reason).toBe("degraded");
});

it("a member that is down is a warning on the others", async () => {
  const cluster = await setUp(three);
  await cluster.stop("n3");
  expect(await findUnhealthy(cluster, ["n1", "n2"])).toEqual([]);
  expect(problemsAt(cluster, "n1")).toEqual(["unreachable n3"]);
  expect(currentHealth(cluster.node("n1")).failuresTolerated).toBe(0);
});

describe("state machine code", () => {
  const billing = (price: number, version = 1) =>
    inlineMachines([
      defineMachine({
        name: "billing",
        version,
        migrate: () => 0,
        initial: price,
        transitions: { read: { apply: (state) => ({ state }) } },
      }),
    ]);

  it.each([
    ["another fingerprint", { machines: billing(29) }, 1],
    ["another version", { machines: billing(39, 2), version: "9.0.0" }, 1],
    ["no machines", {}, 1],
    ["the same code", { machines: billing(39) }, 0],
    ["the fingerprint of another release", { machines: billing(29), version: "9.0.0" }, 0],
  ])("on a voter with %s is compared, and fails no check", async (_, third, count) => {
    const warnings: unknown[] = [];
    const log = { ...silentLog, warn: (...args: unknown[]) => void warnings.push(args.at(-1)) };
    const optionsOf = (name: string) =>
      name === "n3" ? third : { machines: billing(39), ...(name === "n1" && { log }) };
    const cluster = await setUp(three, { optionsOf });
    await cluster.sleep(20_000);
    for (const name of three) expect(problemsAt(cluster, name)).toEqual(Array(count).fill("code-differs"));
    expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/billing differs.* on n1, n2; .* on n3; give/)));
  });
});

it("whenever three voters are healthy, writes survive the loss of any one", async () => {
  const random = streamOf(Number(process.env["SEED"] ?? 1));
  let passed = 0;
  for (let run = 0; run < 40; run++) {
    const cluster = await setUp(three);
    for (const name of three) {
      cluster.host(name).syncMs = random.chance(0.2) ? random.pick([950, 3_000, Infinity]) : random.below(700);
      if (random.chance(0.05)) cluster.host(name).room = "low";
    }
    if (random.chance(0.2)) dropFrames(cluster, random.pick(three), random.pick(three));
    await cluster.sleep(random.pick([0, random.below(5_000)]));
    const [lost = "", ...remaining] = random.shuffled(three);
    const isHealthy = (await findUnhealthy(cluster, three)).length === 0;
    await cluster.stop(lost);
    if (isHealthy) passed++;
    for (const name of isHealthy ? remaining : []) {
      const { replica, clock, requestTimeoutMs } = cluster.node(name);
      const write = { kind: "write", payload: Uint8Array.of(run), output: "written" } as const;
      expect((await replica().change(name, () => write, clock.now() + requestTimeoutMs)).output).toBe("written");
    }
    await cluster.close();
  }
  expect(passed).toBeGreaterThan(0);
});
