import { defineMachine } from "@quorate/machine";
import { services } from "@quorate/protos/codecs";
import { withPrefix } from "@quorate/replica/internal";
import { describe, expect, it } from "vitest";
import { requireMachine } from "../../actors/instances/execute.ts";
import { inlineMachines } from "../../actors/transitions/inline.ts";
import { system } from "../../store/auth/caller.ts";
import { anyUser, withCaller } from "../../store/auth/context.ts";
import { requestDeadline } from "../../store/base/context.ts";
import { bundleBytesMax } from "../../store/base/limits.ts";
import { currentHealth } from "../../cluster/health/checks.ts";
import { checkMachinesReady } from "../../cluster/health/readiness.ts";
import { bundleRegister, commitDeployments, hashOfBundle } from "../../actors/deployment/store.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import { beginWatch } from "../watch.ts";
import { Pipeline } from "../pipeline.ts";

const { Deploy, Rollback, Stage, Fetch } = services.Deployment;
const voters = ["a", "b", "c"] as const;

interface Code {
  readonly label: string;
  readonly version?: number;
  /** Omits the transition that alarms call. */
  readonly isSilent?: boolean;
}

/** A machine whose state lists the labels of the code that has run. */
function machinesOf({ label, version = 1, isSilent }: Code) {
  const mark = { apply: (state: string[]) => ({ state: [...state, label], output: label }) };
  const arm = { apply: (state: string[]) => ({ state, alarms: { bell: { afterMs: 10_000, transition: "ring" } } }) };
  const transitions = { mark, arm, ...(isSilent ? {} : { ring: mark }) };
  return inlineMachines([
    defineMachine({ name: "log", version, initial: [], migrate: (state: never) => state, transitions } as never),
  ]);
}

const bundleOf = (code: Code, bytes = 0): Buffer => Buffer.from(JSON.stringify(code).padEnd(bytes));

async function start({ disabled = "", exposed = "", withoutFiles = "" } = {}) {
  const hosts = { broken: "", loadMs: {} as Record<string, number>, disabled };
  const isServing: Record<string, boolean | undefined> = {};
  const files: Record<string, ReturnType<typeof machinesOf>> = {};
  const testbed: StandbyCluster = await StandbyCluster.of(voters, {
    optionsOf(name) {
      const sourceOf = (bundle: Uint8Array) => ({
        async load() {
          await testbed.cluster.sleep(hosts.loadMs[name] ?? 200);
          if (hosts.broken.includes(name)) throw new Error("out of memory");
          return machinesOf(JSON.parse(Buffer.from(bundle).toString()) as Code);
        },
      });
      return {
        valueBytesMax: 1_024,
        onHealth: (serving) => void (isServing[name] = serving),
        ...(name !== withoutFiles && {
          machines: machinesOf({ label: "files" }),
          machineSource: { load: async () => files[name] ?? machinesOf({ label: "files" }) },
        }),
        deployment: {
          sourceOf: name === hosts.disabled ? undefined : sourceOf,
          exposedBy: name === exposed ? "--cors" : undefined,
        },
      };
    },
  });
  const { cluster } = testbed;
  const waitForHash = (name: string, hash: string) =>
    cluster.waitUntil(() => cluster.node(name).deployment.condition().hash === hash);
  for (const name of voters) await waitForHash(name, "");
  const execute = (via: string, transition = "mark", id = "1") =>
    testbed.call(via, services.Machine.Execute, { machine: "log", id, transition }, testbed.token);
  return {
    testbed,
    cluster,
    hosts,
    files,
    isServing,
    waitForHash,
    execute,
    deploy: (code: Code, options = {}, via = "a") =>
      testbed.call(via, Deploy, { bundle: bundleOf(code), ...options }, testbed.token),
    labels: async () =>
      (
        await Promise.all(voters.map(async (via) => JSON.parse((await execute(via, "mark", via)).outputJson ?? "")))
      ).join(),
    countRegisters: async () => {
      const query = { ...withPrefix("code/"), entriesMax: 100, bytesMax: 1e6, keysOnly: true };
      return (
        await cluster
          .node("a")
          .replica()
          .list(query, requestDeadline(cluster.node("a")))
      ).entries.length;
    },
  };
}

describe("R42: a deployment", () => {
  it("replaces the files on all voters, and rollbacks undo it step by step", async () => {
    const { testbed, deploy, labels, countRegisters } = await start();
    for (const label of "1234566") await deploy({ label });
    expect([await labels(), await countRegisters()]).toEqual(["6,6,6", 6]);
    await expect(testbed.call("b", Stage, { reloadId: "r" })).rejects.toThrow("runs deployed code");
    for (const label of "5432") {
      await testbed.call("b", Rollback, {});
      expect(await labels()).toBe([label, label, label].join());
    }
    await expect(testbed.call("b", Rollback, {})).rejects.toMatchObject({ reason: "NAME_NOT_FOUND" });
    await testbed.call("b", Rollback, { toFiles: true });
    expect([await labels(), await countRegisters()]).toEqual(["files,files,files", 0]);
    await testbed.call("b", Stage, { reloadId: "r" });
  });

  it("is rolled back only once by requests that name its hash", async () => {
    const { testbed, deploy, labels } = await start();
    for (const label of "12") await deploy({ label });
    const { hash } = await deploy({ label: "3" });
    const rollBack = (ifHash: string, via = "a") => testbed.call(via, Rollback, { ifHash });
    await expect(rollBack("")).rejects.toThrow("must be 12 to 64");
    const results = await Promise.allSettled(voters.map((via) => rollBack(hash.slice(0, 12), via)));
    expect(results.filter(({ status }) => status === "fulfilled")).toHaveLength(1);
    await expect(rollBack(hash)).rejects.toMatchObject({ reason: "REVISION_MISMATCH" });
    expect(await labels()).toBe("2,2,2");
  });

  it("is refused if authentication is enabled while it is checked", async () => {
    const { testbed, cluster, deploy, hosts, countRegisters } = await start();
    hosts.loadMs["a"] = 2_000;
    const anonymous = deploy({ label: "x" }).catch((error: unknown) => error);
    await cluster.sleep(500);
    await testbed.enableAuthentication("b");
    expect(await anonymous).toMatchObject({ reason: "UNAUTHENTICATED" });
    expect(await countRegisters()).toBe(0);
  });

  it("stops waiting for a slow node when a later one is selected", async () => {
    const { cluster, deploy, hosts, waitForHash } = await start();
    hosts.loadMs["c"] = 20_000;
    const { clock } = cluster.node("a");
    const startedAt = clock.now();
    const first = deploy({ label: "x" });
    await waitForHash("b", hashOfBundle(bundleOf({ label: "x" })));
    const second = deploy({ label: "y" }, {}, "b");
    await first;
    expect(clock.now() - startedAt).toBeLessThan(2_000);
    await second;
  });

  it("stores bundles of the maximum size, whatever the value limit is", async () => {
    const { testbed, labels } = await start();
    const deploy = (label: string, bytes: number) => testbed.call("a", Deploy, { bundle: bundleOf({ label }, bytes) });
    for (const label of "12345678") await deploy(label, bundleBytesMax);
    await expect(deploy("9", bundleBytesMax + 1)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
    expect(await labels()).toBe("8,8,8");
    await testbed.call("a", Rollback, { toFiles: true });
  });

  it("changes nothing if the code is broken, older or incompatible, or in a dry run", async () => {
    const { testbed, deploy, execute, labels, countRegisters } = await start();
    await deploy({ label: "good", version: 2 });
    await Promise.all(Array.from({ length: 300 }, (_, index) => execute("a", "mark", `i${index}`)));
    await execute("a", "arm", "last");
    await expect(testbed.call("a", Deploy, { bundle: Buffer.from("{") })).rejects.toThrow("JSON");
    await expect(deploy({ label: "older" })).rejects.toThrow("lowers the version");
    const silent = { label: "silent", version: 2, isSilent: true };
    await expect(deploy(silent)).rejects.toThrow('log "last": alarm "bell": state machine log has no transition');
    await deploy(silent, { skipCheck: true, dryRun: true });
    await deploy({ label: "older" }, { force: true, dryRun: true });
    expect([await labels(), await countRegisters()]).toEqual(["good,good,good", 2]);
  });

  it("is still checked if it is forced, except for what a lower version implies", async () => {
    const { testbed, deploy, execute } = await start();
    await deploy({ label: "silent", isSilent: true });
    await deploy({ label: "good" });
    await execute("a", "arm");
    await expect(testbed.call("a", Rollback, { force: true })).rejects.toThrow("has no transition");
    await testbed.call("a", Rollback, { force: true, skipCheck: true });
  });

  it("is not rolled back to the files while a voter has none", async () => {
    const { testbed, deploy, labels } = await start({ withoutFiles: "c" });
    await deploy({ label: "x" });
    await expect(testbed.call("a", Rollback, { toFiles: true })).rejects.toThrow("no state machine files on c");
    expect(await labels()).toBe("x,x,x");
  });

  it("reports the voters whose files differ after a rollback to them", async () => {
    const { testbed, deploy, files } = await start();
    await deploy({ label: "x" });
    Object.assign(files, { b: machinesOf({ label: "files", version: 2 }), c: new Map() });
    expect((await testbed.call("a", Rollback, { toFiles: true })).nodes).toMatchObject([
      { state: "active" },
      { state: "failed", problem: "its files have version 2 of state machine log, not 1" },
      { state: "failed", problem: "its files lack state machine log" },
    ]);
  });

  it("fails if another one commits first", async () => {
    const { deploy, hosts, labels, countRegisters } = await start();
    hosts.loadMs["b"] = 1_000;
    const results = await Promise.allSettled([
      deploy({ label: "x", version: 3 }),
      deploy({ label: "y", version: 2 }, {}, "b"),
    ]);
    expect(results).toMatchObject([{ status: "fulfilled" }, { reason: { reason: "LOCKED" } }]);
    expect([await labels(), await countRegisters()]).toEqual(["x,x,x", 2]);
  });

  it("completes without the node that committed it, and calls wait for a slow node", async () => {
    const { cluster, hosts, waitForHash, execute } = await start();
    hosts.loadMs["c"] = 1_500;
    const bundle = bundleOf({ label: "new", version: 2 });
    const hash = hashOfBundle(bundle);
    await commitDeployments(cluster.node("a"), [], [{ hash, deployedAtMs: 0, bytes: 0, machines: [] }], bundle);
    await cluster.stop("a");
    await waitForHash("b", hash);
    await execute("b");
    expect(await execute("c")).toMatchObject({ outputJson: '"new"' });
  });

  it("requires the flag on every voter", async () => {
    await expect((await start({ disabled: "c" })).deploy({ label: "x" })).rejects.toThrow("disabled on c");
  });

  it.each(["a", "c", "standby"])("requires an administrator if %s is reachable beyond loopback", async (exposed) => {
    const { testbed, deploy, waitForHash } = await start({ exposed });
    await testbed.startStandby("standby", "a");
    await expect(deploy({ label: "x" }, {}, "standby")).rejects.toThrow(`--cors makes ${exposed} reachable`);
    const guest = await testbed.enableAuthentication("a");
    for (const method of [Deploy, Rollback, Fetch]) {
      await expect(testbed.call("a", method as typeof Fetch, {}, guest)).rejects.toThrow('user "guest"');
    }
    await testbed.node("standby").access.refresh();
    await waitForHash("standby", (await deploy({ label: "x" }, {}, "standby")).hash);
    expect(testbed.node("a").deployment.deployments).toMatchObject([{ user: "root" }]);
  });
});

describe("R42: a node", () => {
  it("without the flag never runs files that were replaced while it was down", async () => {
    const { cluster, deploy, execute, hosts } = await start();
    await cluster.stop("c");
    await deploy({ label: "new" });
    hosts.disabled = "c";
    await cluster.start("c");
    await expect(execute("c")).rejects.toMatchObject({ reason: "NOT_READY" });
    await expect(execute("c")).rejects.toThrow("--allow-deploy");
  });

  it("without the flag delays its first call until it has read that nothing is deployed", async () => {
    const { cluster, execute } = await start({ disabled: "c" });
    for (const name of voters) await cluster.stop(name);
    await cluster.start("c");
    const first = execute("c");
    await cluster.sleep(100);
    expect(cluster.node("c").machines.size).toBe(0);
    await cluster.start("a");
    expect(await first).toMatchObject({ outputJson: '"files"' });
  });

  it.each(["", "c"])(
    "stops its replaced code when it returns from a partition (flag missing on %j)",
    async (disabled) => {
      const { cluster, deploy, execute, hosts } = await start({ disabled });
      hosts.loadMs["c"] = 20_000;
      cluster.network.filter((_, from, to) => (from === "c" || to === "c" ? "drop" : "deliver"));
      await deploy({ label: "new" });
      await cluster.sleep(10_000);
      cluster.network.filter(undefined);
      await cluster.waitUntil(() => cluster.node("c").code.isDeployed);
      await expect(execute("c")).rejects.toMatchObject({ reason: "NOT_READY" });
    },
  );

  async function startWithoutQuorum() {
    const started = await start({ disabled: "c" });
    const [{ cluster }, node] = [started, started.cluster.node("c")];
    for (const name of ["a", "b"]) await cluster.stop(name);
    await cluster.sleep(60_000);
    await cluster.waitUntil(() => node.code.isBrieflyWithheld);
    // Other callers first wait for a quorum read of the users.
    const callEmbedded = () => {
      const call = { name: "describe", deadline: requestDeadline(node), isClosed: () => false };
      const operation = { permission: () => anyUser, run: async () => requireMachine(node, "log").name };
      return new Pipeline(node).invoke(withCaller(node, system), operation, undefined, call);
    };
    return { ...started, node, callEmbedded };
  }

  it("without the flag fails calls and watches with NO_QUORUM while it has no quorum", async () => {
    const { execute, callEmbedded, node } = await startWithoutQuorum();
    const failure = { reason: "NO_QUORUM", outcome: "not-applied" };
    await expect(execute("c")).rejects.toMatchObject(failure);
    await expect(callEmbedded()).rejects.toMatchObject(failure);
    const request = { machine: "log", name: "1", prefix: "", keysOnly: false, after: "" };
    expect(() => beginWatch(node, request)).toThrow(expect.objectContaining(failure));
  });

  it("without the flag waits for a quorum for the whole timeout of a call", async () => {
    const { cluster, callEmbedded, node } = await startWithoutQuorum();
    const deadline = requestDeadline(node);
    await expect(callEmbedded()).rejects.toMatchObject({ reason: "NO_QUORUM" });
    expect(node.clock.now()).toBeGreaterThanOrEqual(deadline);
    const restarted = cluster.start("a");
    expect(await callEmbedded()).toBe("log");
    await restarted;
  });

  it("without the flag reports its machines, and no problem with them, while it has no quorum", async () => {
    const { testbed, node } = await startWithoutQuorum();
    expect((await testbed.call("c", services.Maintenance.Status, {})).machines).toEqual(["log"]);
    expect((await testbed.call("c", services.Deployment.Status, {})).machines).toMatchObject([{ name: "log" }]);
    expect(currentHealth(node).problems.map(({ kind }) => kind)).not.toContain("code-not-loaded");
  });

  it("without the flag fails calls with NOT_A_MEMBER after its removal", async () => {
    const { cluster, execute } = await start({ disabled: "c" });
    await cluster.reconfigure("a", ["a", "b"]);
    await cluster.waitUntil(() => cluster.node("c").role.current === undefined);
    await expect(execute("c")).rejects.toMatchObject({ reason: "NOT_A_MEMBER" });
  });

  it("without the flag counts one read per second while it is idle", async () => {
    const { cluster } = await start({ disabled: "c" });
    const { deployment } = cluster.node("c");
    const before = deployment.ownReads;
    await cluster.sleep(10_000);
    expect(deployment.ownReads - before).toBeOneOf([9, 10]);
  });

  it("does not delay its shutdown by a request timeout after it has lost its quorum", async () => {
    const { cluster } = await start({ disabled: "c" });
    for (const name of ["a", "b"]) await cluster.stop(name);
    await cluster.sleep(1_500);
    const [node, startedAt] = [cluster.node("c"), cluster.now()];
    await node.replica().drain(requestDeadline(node));
    expect(cluster.now() - startedAt).toBeLessThan(2_000);
  });

  it("is not ready while it cannot run the code, unless no voter can", async () => {
    const { cluster, deploy, hosts, isServing } = await start();
    const probe = async (name: string) => {
      await cluster.node(name).surveyor.verify(cluster.node(name));
      await checkMachinesReady(cluster.node(name), Infinity);
    };
    hosts.broken = "c";
    const { hash } = await deploy({ label: "new" });
    await probe("a");
    await expect(probe("c")).rejects.toThrow("c cannot run state machines");
    await cluster.waitUntil(() => isServing["a"] === true && isServing["c"] === false);
    Object.assign(hosts, { broken: "abc", loadMs: { a: 10_000 } });
    for (const name of ["a", "b"]) await cluster.stop(name).then(() => cluster.start(name));
    await expect(probe("a")).rejects.toThrow("still loading");
    await cluster.waitUntil(() => cluster.node("a").deployment.condition().failedHash === hash);
    for (const name of voters) await probe(name);
    await cluster.waitUntil(() => voters.every((name) => isServing[name]));
  });

  it("runs neither calls nor pending work with its files while it loads the deployed code", async () => {
    const { cluster, deploy, execute, hosts, waitForHash, testbed } = await start();
    await execute("a", "arm");
    await cluster.stop("c");
    const { hash, nodes } = await deploy({ label: "new" });
    expect(nodes.map(({ state }) => state)).toEqual(["active", "active", "unreachable"]);
    for (const name of ["a", "b"]) await cluster.stop(name);
    hosts.loadMs = { a: 30_000, b: 30_000, c: 30_000 };
    for (const name of voters) await cluster.start(name);
    await expect(execute("c")).rejects.toMatchObject({ reason: "NOT_READY" });
    await waitForHash("c", hash);
    const read = async () => (await testbed.call("c", services.Machine.Get, { machine: "log", id: "1" })).stateJson;
    await cluster.waitUntil(async () => (await read()) !== "[]");
    expect(await read()).toBe('["new"]');
  });

  it("serves no machines after a minute without a quorum, until it has confirmed its code", async () => {
    const { cluster, deploy, execute, waitForHash } = await start();
    const { hash } = await deploy({ label: "new" });
    for (const name of ["a", "b"]) await cluster.stop(name);
    await cluster.sleep(70_000);
    expect(cluster.node("c").machines.size).toBe(0);
    await cluster.start("a");
    await waitForHash("c", hash);
    expect(await execute("c")).toMatchObject({ outputJson: '"new"' });
  });

  it("is unhealthy and serves no machines until it can load the code", async () => {
    const { cluster, deploy, execute, hosts, waitForHash } = await start();
    hosts.broken = "c";
    const { hash, nodes } = await deploy({ label: "new" });
    expect(nodes[2]).toMatchObject({ state: "failed", problem: expect.stringContaining("out of memory") });
    await expect(execute("c")).rejects.toThrow("out of memory");
    expect(currentHealth(cluster.node("c")).problems).toMatchObject([{ kind: "code-not-loaded", unhealthy: true }]);
    hosts.broken = "";
    await waitForHash("c", hash);
    expect(currentHealth(cluster.node("c")).problems).toEqual([]);
  });

  it.each(["--allow-deploy", "does not match its hash"])(
    "refuses the stored code after a restart: %s",
    async (cause) => {
      const { cluster, deploy, execute, hosts } = await start();
      const { hash } = await deploy({ label: "new" });
      const damage = () => ({ kind: "write", payload: bundleOf({ label: "other" }), output: undefined }) as const;
      if (cause === "--allow-deploy") hosts.disabled = "c";
      else
        await cluster
          .node("a")
          .replica()
          .change(bundleRegister(hash), damage, requestDeadline(cluster.node("a")));
      await cluster.stop("c");
      await cluster.start("c");
      await cluster.waitUntil(() => cluster.node("c").deployment.condition().failedHash === hash);
      await expect(execute("c")).rejects.toThrow(cause);
    },
  );
});
