import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { AnyMachine } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, withEmptyCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { type Tally, sandboxPids, writeMachine } from "./support/reloaded-machine.ts";

const ids = ["i0", "i1", "i2", "i3", "i4", "i5"];

/** Code that makes a deployment fail, with the expected error. */
const faults = [
  ["const = ;", /version\.mjs:2/],
  ['throw new Error("broken");', /broken at .*version\.mjs:2/],
  ['import "./missing.mjs";', /missing\.mjs/],
  ["process.exit(1);", /must not exit/],
  ['process.kill(process.pid, "SIGKILL");', /exited unexpectedly/],
  ['import "bindings";', /native addon/],
] as const;

function openClient(cluster: Cluster, node: string, options: { token?: string; discovery?: boolean } = {}) {
  const client = connect({
    endpoints: [cluster.node(node).info.grpcUrl],
    tls: cluster.tls,
    timeoutMs: hangMs,
    ...options,
  });
  onTestFinished(() => client.close());
  return client;
}

/** Calls the same instances through two nodes, until the returned function is called. It resolves with the number of calls. */
function startLoad(cluster: Cluster): () => Promise<number> {
  const load = { isRunning: true, calls: 0 };
  const loops = Promise.all(
    ["a", "b"].map(async (name) => {
      const client = openClient(cluster, name, { discovery: false });
      while (load.isRunning) {
        const [id, to] = [`i${++load.calls % ids.length}`, `i${(load.calls + 3) % ids.length}`];
        // An instance limits its pending work, so the load must not outrun the worker.
        await eventually(async () => expect((await client.pending("tally", id)).effects.length).toBeLessThan(8));
        await client.machine("tally", id).execute("start", { to }, { idempotencyKey: crypto.randomUUID() });
      }
    }),
  );
  loops.catch(() => {});
  return () => {
    load.isRunning = false;
    return loops.then(() => load.calls);
  };
}

function startWorker(cluster: Cluster, node: string): void {
  openClient(cluster, node).work("tally", { echo: (input) => input });
}

/** Waits until every call has had its message, alarm and effect exactly once, and returns the number of calls. */
function waitForWork(cluster: Cluster, node: string): Promise<number> {
  const client = openClient(cluster, node, { discovery: false });
  return eventually(async () => {
    const states = await Promise.all(ids.map(async (id) => (await client.machine("tally", id).get()).state as Tally));
    const sum = (field: keyof Tally): number => states.reduce((total, state) => total + state[field], 0);
    const calls = sum("started");
    expect([sum("message"), sum("alarm"), sum("effect"), sum("wrong")]).toEqual([calls, calls, calls, 0]);
    return calls;
  });
}

it("twenty good and broken deployments under load lose no work, and reach nodes that return, join or are restored", async () => {
  await withEmptyCluster(
    { flags: [...longTimeoutFlags, "--allow-deploy"] },
    async (cluster) => {
      await cluster.form(...["a", "b", "c"].map((name) => ({ name, flags: [] })));
      const { grpcUrl, httpUrl } = cluster.node("a").info;
      const run = (...args: string[]) => quorate([...args, "--endpoints", grpcUrl, "-w", "json"]);
      const file = writeMachine(cluster, "source", 1);
      expect(await run("machines", "deploy", file)).toMatchObject({ code: 0 });
      startWorker(cluster, "b");
      const stopLoad = startLoad(cluster);
      let [version, hash] = [1, ""];
      const downUrl = cluster.node("c").info.grpcUrl;
      let joined: Promise<unknown> | undefined;
      for (let round = 1; round <= 20; round++) {
        if (round === 4) await cluster.node("c").kill();
        if (round === 10) joined = cluster.start("d", ["--join", grpcUrl]);
        const fault = faults[round / 3 - 1];
        writeMachine(cluster, "source", fault === undefined ? ++version : version + 1, fault?.[0]);
        const { code, stdout, stderr } = await run("machines", "deploy", file);
        expect(code, stdout + stderr).toBe(fault === undefined ? 0 : 3);
        if (fault === undefined) ({ hash } = JSON.parse(stdout) as { hash: string });
        else expect(stdout + stderr).toMatch(fault[1]);
        expect(await (await fetch(`${httpUrl}/v1/deployment`)).json()).toMatchObject({ hash, machines: [{ version }] });
      }
      await joined;
      rmSync(dirname(file), { recursive: true });
      const backup = join(cluster.directory, "backup");
      expect(await run("backup", "save", backup)).toMatchObject({ code: 0 });
      await cluster.start("c", ["--listen-url", downUrl]);
      const calls = await stopLoad();
      expect(calls).toBeGreaterThan(20);
      expect(await waitForWork(cluster, "c")).toBe(calls);
      const client = openClient(cluster, "a");
      await eventually(async () =>
        expect(await client.machines.status()).toMatchObject([{ hash }, { hash }, { hash }, { hash }]),
      );
      await eventually(() => expect(sandboxPids(cluster, "a").length).toBeLessThanOrEqual(2));

      await Promise.all(cluster.runningNodes().map((node) => node.kill()));
      await cluster.start("r", ["--form", "--restore", backup]);
      startWorker(cluster, "r");
      expect(await openClient(cluster, "r").machine("tally", "i0").execute("start", { to: "i1" })).toMatchObject({
        output: 15,
      });
      expect(await waitForWork(cluster, "r")).toBeGreaterThan(20);
    },
    280_000,
  );
});

const chart = `import { fromXState } from "@quorate/xstate";
import { createMachine, fromPromise } from "xstate";
export default fromXState(createMachine({ id: "job", initial: "idle", states: {
  idle: { on: { go: "busy" } },
  busy: { invoke: { src: fromPromise(async ({ input }) => [input].map((input) => input ?? null)), onDone: "done" } },
  done: {},
} }));`;

it("with TLS, authentication and a witness, a standby relays the deployment of an XState machine and loads it", async () => {
  await withEmptyCluster({ flags: [], tls: true }, async (cluster) => {
    const flags = ["--allow-deploy"];
    await cluster.form({ name: "a", flags }, { name: "b", flags });
    const joinAs = ["--join", cluster.node("a").info.grpcUrl, "--role"];
    await cluster.start("w", [...joinAs, "witness"]);
    await cluster.start("s", [...joinAs, "standby", ...flags, "--cors", "https://app.example.com"]);
    const [file, out] = [join(cluster.directory, "job.mjs"), join(cluster.directory, "job.bundle")];
    const adapter = join(import.meta.dirname, "../../packages/xstate");
    mkdirSync(join(cluster.directory, "node_modules/@quorate"), { recursive: true });
    symlinkSync(adapter, join(cluster.directory, "node_modules/@quorate/xstate"));
    symlinkSync(join(adapter, "node_modules/xstate"), join(cluster.directory, "node_modules/xstate"));
    const bundle = async (prefix = ""): Promise<Buffer> => {
      writeFileSync(file, prefix + chart);
      expect(await quorate(["machines", "bundle", file, "--out", out])).toMatchObject({ code: 0 });
      return readFileSync(out);
    };
    const token = await addAdministrator(openClient(cluster, "a"));
    const client = openClient(cluster, "s", { token, discovery: false });
    await expect(client.machines.deploy(await bundle())).rejects.toThrow("--cors makes s reachable");
    await client.auth.change({ enabled: true });
    const { hash } = await eventually(async () => await client.machines.deploy(await bundle()));
    await client.machine("job", "1").execute("send", { type: "go" });
    const { hash: ifHash } = await client.machines.deploy(await bundle("export const input = 1;"));
    expect(await openClient(cluster, "w", { token, discovery: false }).machines.rollback({ ifHash })).toMatchObject({
      hash,
    });
    await expect(client.machines.rollback({ ifHash })).rejects.toMatchObject({ reason: "REVISION_MISMATCH" });
    client.work(((await import(file)) as { default: AnyMachine }).default);
    await eventually(async () =>
      expect((await client.machine("job", "1").get()).state).toMatchObject({ value: "done" }),
    );
    const { machines } = openClient(cluster, "a", { token });
    await eventually(async () =>
      expect((await machines.status()).map((node) => node.hash)).toEqual([hash, hash, hash, undefined]),
    );
  });
});

it("REST deploys and rolls back through a standby, and doctor reports a voter without the flag", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.form({ name: "a", flags: ["--allow-deploy"] });
    const { grpcUrl } = cluster.node("a").info;
    const { httpUrl } = (await cluster.start("s", ["--join", grpcUrl, "--role", "standby"])).info;
    const out = join(cluster.directory, "bundle");
    const deploy = async (version: number, headers = {}): Promise<number> => {
      await quorate(["machines", "bundle", writeMachine(cluster, "source", version), "--out", out]);
      return (await fetch(`${httpUrl}/v1/deployment`, { method: "PUT", body: readFileSync(out), headers })).status;
    };
    expect([await deploy(1), await deploy(2), await deploy(3, { origin: "https://example.com" })]).toEqual([
      200, 200, 403,
    ]);
    const rollBack = async (query: string) =>
      (await fetch(`${httpUrl}/v1/deployment/rollback${query}`, { method: "POST" })).json();
    expect(await rollBack("")).toMatchObject({ detail: expect.stringContaining("lowers the version") });
    const otherHash = "0".repeat(12);
    expect(await rollBack(`?force=true&ifHash=${otherHash}`)).toMatchObject({ reason: "REVISION_MISMATCH" });
    for (const guard of [`if-hash=${otherHash}`, `hash=${otherHash}`, "ifHash=", "dry-run"])
      expect(await rollBack(`?force=true&${guard}`), guard).toMatchObject({ reason: "INVALID_ARGUMENT" });
    const guarded = await quorate(["machines", "rollback", "--force", "--if-hash", otherHash, "--endpoints", grpcUrl]);
    expect(guarded).toMatchObject({ code: 4, stderr: expect.stringContaining(`not ${otherHash}`) });
    expect(await rollBack("?force=true")).toMatchObject({ machines: [{ version: 1 }], nodes: [{ state: "active" }] });

    const joined = await cluster.spawn("b", ["--join", grpcUrl, "--machines", writeMachine(cluster, "b", 1)]).ready;
    expect((await fetch(`${joined.httpUrl}/v1/machines/tally/1`)).status).toBe(503);
    await eventually(async () =>
      expect((await quorate(["doctor", "--endpoints", grpcUrl])).stdout).toContain("disabled on b"),
    );
    expect((await fetch(`${joined.httpUrl}/healthz`)).status).toBe(503);
    expect((await fetch(`${joined.httpUrl}/readyz`)).status).toBe(503);
    expect((await quorate(["machines", "reload", "--endpoints", grpcUrl])).stderr).toContain("runs deployed code");
  });
});
