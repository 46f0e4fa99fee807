import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Cluster, quorate } from "@quorate/harness";
import { Network, noImpairment } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { canMount } from "./advice/site.ts";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { sandboxPids, writeMachine } from "./support/reloaded-machine.ts";
import { buildSyncFaults } from "./support/slow-sync.ts";

const names = ["n1", "n2", "n3"];

/** Machine code whose load never ends if the file `blocked` is beside it. */
const blockable = `import { existsSync } from "node:fs";
if (existsSync(new URL("blocked", import.meta.url))) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`;

/** A fault of n3. */
interface DegradedState {
  readonly kind: string;
  readonly cause: RegExp;
  readonly unhealthy: readonly string[];
  readonly tolerated: number;
  readonly set: (isOn: boolean) => unknown;
}

const cli = (cluster: Cluster, at: readonly string[], ...args: string[]) =>
  quorate([...args, "--endpoints", at.map((name) => cluster.node(name).info.grpcUrl).join()]);
const get = (cluster: Cluster, name: string, path: string) => fetch(cluster.node(name).info.httpUrl + path);

function degradedStates(cluster: Cluster, network: Network): readonly DegradedState[] {
  const path = (name: string): string => join(cluster.directory, name);
  const toggle = (name: string) => (isOn: boolean) => (isOn ? writeFileSync(path(name), "") : rmSync(path(name)));
  const fill = (isOn: boolean) =>
    isOn
      ? expect(() => writeFileSync(path("disk/fill"), Buffer.alloc(64 << 20))).toThrow("ENOSPC")
      : rmSync(path("disk/fill"));
  const link = network.link("n2", "n3");
  const cut = (isOn: boolean) =>
    isOn ? link.set({ kind: "impair", there: { kind: "drop" }, back: noImpairment }) : link.heal();
  const changeCode = (isOn: boolean): void => {
    writeMachine(cluster, "n3", 1, isOn ? "export const price = 29;" : blockable);
    cluster.node("n3").child.kill("SIGHUP");
  };
  const blockSandbox = async (isOn: boolean): Promise<void> => {
    if (!isOn) {
      const call = await cli(cluster, ["n3", "n1"], "execute", "tally", "a", "finish", '{"kind":"alarm"}');
      expect(call).toMatchObject({ code: 0 });
    }
    toggle("code-n3/blocked")(isOn);
    if (isOn) for (const pid of sandboxPids(cluster, "n3")) process.kill(pid, "SIGKILL");
  };
  const noSpare = { unhealthy: names, tolerated: 0 };
  return [
    { kind: "disk-stalled", cause: /must +n3 disk: the disk of n3 is hung/, ...noSpare, set: toggle("hung") },
    { kind: "disk-slow", cause: /must +n3 disk: the disk of n3 is slow/, ...noSpare, set: toggle("slow") },
    { kind: "disk-full", cause: /must +n3 space: the disk is full/, ...noSpare, set: fill },
    { kind: "partitioned", cause: /must +n3 peers: n2 cannot reach n3/, ...noSpare, set: cut },
    { kind: "sandbox-failed", cause: /must +n3 sandbox: .* hangs/, unhealthy: ["n3"], tolerated: 1, set: blockSandbox },
    { kind: "code-differs", cause: /must .* tally differs .* on n3/, unhealthy: [], tolerated: 1, set: changeCode },
  ];
}

/** Returns the seconds until `doctor` has named the cause. */
async function expectReported(cluster: Cluster, state: DegradedState): Promise<number> {
  const { kind, cause, unhealthy, tolerated, set } = state;
  const startedAt = performance.now();
  await set(true);
  await eventually(async () => {
    const { code, stdout } = await cli(cluster, ["n1"], "doctor");
    expect([code, stdout]).toEqual([5, expect.stringMatching(cause)]);
    expect(stdout).toContain(`tolerates ${tolerated} more`);
  });
  const seconds = (performance.now() - startedAt) / 1_000;
  const check = async (name: string): Promise<void> => {
    const { code } = await cli(cluster, [name], "endpoint", "health");
    const probes = await Promise.all(
      ["/healthz", "/livez"].map(async (path) => (await get(cluster, name, path)).status),
    );
    expect([code, ...probes], `${kind} at ${name}`).toEqual(unhealthy.includes(name) ? [5, 503, 200] : [0, 200, 200]);
    const metrics = await (await get(cluster, name, "/metrics")).text();
    expect(metrics).toContain(`quorate_cluster_failures_tolerated ${tolerated}\n`);
    expect(metrics).toMatch(new RegExp(`quorate_health_problems\\{kind="${kind}"\\} [12]`));
  };
  await Promise.all(names.map(check));
  await set(false);
  await eventually(async () => expect(await cli(cluster, ["n1"], "doctor")).toMatchObject({ code: 0 }));
  expect(await cli(cluster, ["n1"], "endpoint", "health", "--cluster")).toMatchObject({ code: 0 });
  return seconds;
}

it.skipIf(!canMount())(
  "all health reports agree on each degraded state, and doctor names it within 30 s",
  async (test) => {
    const compiler = requireProgram(test, "cc");
    const network = new Network();
    onTestFinished(() => network.close());
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const machines = (name: string) => ["--machines", writeMachine(cluster, name, 1, blockable)];
      const joining = ["--join", (await cluster.start("n1", ["--form", ...machines("n1")])).info.grpcUrl];
      network.registerProcess("n2", (await cluster.start("n2", [...joining, ...machines("n2")])).pid ?? 0);
      const [port, disk] = [await freePort(), join(cluster.directory, "disk")];
      const urls = ["--listen-url", `http://127.0.0.1:${port}`, "--advertise-url", await network.openProxy("n3", port)];
      mkdirSync(disk);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=64m", "tmpfs", disk]);
      try {
        const env = buildSyncFaults(compiler, cluster.directory);
        await cluster.start("n3", [...joining, ...machines("n3"), ...urls], { env, directory: join(disk, "data") });
        for (const state of degradedStates(cluster, network)) {
          const seconds = await expectReported(cluster, state);
          console.info(`doctor named ${state.kind} after ${seconds.toFixed(1)} s`);
          expect(seconds, state.kind).toBeLessThan(30);
        }
      } finally {
        execFileSync("umount", ["-l", disk]);
      }
    });
  },
);

it("clients and autopilot replace a voter with a hung disk, and signals stop it", async (test) => {
  const compiler = requireProgram(test, "cc");
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const env = buildSyncFaults(compiler, cluster.directory);
    const joining = ["--join", (await cluster.start("n1", ["--form"])).info.grpcUrl];
    await cluster.start("n2", joining);
    const voter = await cluster.start("n3", joining, { env });
    const standby = await cluster.start("s1", [...joining, "--role", "standby"], { env });
    await cluster.start("s2", [...joining, "--role", "standby"]);
    writeFileSync(join(cluster.directory, "hung"), "");
    await eventually(async () => expect((await get(cluster, "n3", "/readyz")).status).toBe(503));
    const endpoints = ["n3", "n1", "n2"];
    expect(await cli(cluster, endpoints, "put", "k", "v")).toMatchObject({ code: 0 });
    expect(await cli(cluster, endpoints, "backup", "save", join(cluster.directory, "saved"))).toMatchObject({
      code: 0,
    });
    expect(await cli(cluster, endpoints, "autopilot", "set", "--replace-after", "2s")).toMatchObject({ code: 0 });
    await eventually(async () =>
      expect((await cli(cluster, ["n1"], "autopilot", "status")).stdout).toContain("(remove n3, add s2): done"),
    );

    const signalledAt = performance.now();
    for (const { child } of [voter, standby]) child.kill("SIGTERM");
    await eventually(() => voter.stderr().includes("stopping gracefully"));
    expect(await voter.kill("SIGINT")).toEqual({ code: 1, signal: null });
    expect(performance.now() - signalledAt).toBeLessThan(3_000);
    expect(await standby.exited).toEqual({ code: 1, signal: null });
    expect(performance.now() - signalledAt).toBeLessThan(10_000);
  });
});
