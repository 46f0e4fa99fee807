import { type Client, connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, withEmptyCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { type Tally, sandboxPids, writeMachine } from "./support/reloaded-machine.ts";

const names = ["a", "b", "c"];
const instances = 12;

/** Code that makes a reload fail if one node has it, with the expected error. */
const faults = [
  ["const = ;", /version\.mjs:2/],
  ['throw new Error("broken");', /broken/],
  ['import "./missing.mjs";', /missing\.mjs/],
  ["process.exit(1);", /must not exit/],
  ['process.kill(process.pid, "SIGKILL");', /exited unexpectedly/],
  ["// edited on one node", /differ between nodes/],
] as const;

function openClient(cluster: Cluster, node: string, options: { token?: string; discovery?: boolean } = {}): Client {
  const client = connect({
    endpoints: [cluster.node(node).info.grpcUrl],
    tls: cluster.tls,
    timeoutMs: hangMs,
    ...options,
  });
  onTestFinished(() => client.close());
  return client;
}

async function versionsOf(client: Client): Promise<readonly (number | undefined)[]> {
  return (await client.machines.status()).map(({ machines }) => machines.at(-1)?.version);
}

/** Calls every node continuously. Most calls use REST, because the client would hide an error by retrying. */
function startLoad(cluster: Cluster) {
  const load = { isCalling: true, isWorking: true, started: 0, errors: [] as unknown[] };
  const repeat = async (isRunning: () => boolean, step: () => Promise<void>): Promise<void> => {
    while (isRunning() && load.errors.length === 0) await step().catch((error: unknown) => load.errors.push(error));
  };
  let turn = 0;
  const loops = names.map((name) => {
    const rest = async (path: string, body?: object, headers = {}): Promise<unknown> => {
      const request = body && { method: "POST", body: JSON.stringify(body), headers };
      const response = await fetch(`${cluster.node(name).info.httpUrl}/v1/${path}`, request);
      const text = await response.text();
      if (!response.ok) throw new Error(`${name} ${path}: ${text}`);
      return text === "" ? undefined : JSON.parse(text);
    };
    const client = openClient(cluster, name, { discovery: false });
    const call = async (): Promise<void> => {
      // The nodes take the instances in turn, so each meets states that the others wrote, without constant contention.
      const [id, input] = [`i${++turn % instances}`, { to: `i${(turn + instances / 2) % instances}` }];
      const execution = { transition: "start", input };
      await rest(`machines/tally/${id}/execute`, execution);
      await rest(`machines/tally/${id}`);
      // An idempotency key makes the call a transaction.
      await rest(`machines/tally/${id}/execute`, execution, { "idempotency-key": crypto.randomUUID() });
      await rest("machines/tally");
      await client.machine("tally", id).execute("start", input);
      load.started += 3;
    };
    const work = async (): Promise<void> => {
      const polled = await rest("effects/tally/poll", { types: ["echo"], limit: 100, waitMs: 200 }).catch(
        (error: Error) => {
          // A claim has a fixed limit of two seconds, which a busy host can exceed. Workers then poll again.
          if (
            !/no quorum answered in time|because of contention|timed out waiting for the transaction/.test(
              error.message,
            )
          )
            throw error;
          return { effects: [] };
        },
      );
      const { effects } = polled as { effects: { id: string; effectId: string; input: unknown }[] };
      await Promise.all(
        effects.map(({ id, effectId, input }) => rest("effects/tally/complete", { id, effectId, output: input })),
      );
    };
    const watch = async (): Promise<void> => {
      for await (const _ of client.watch({ machine: "tally" })) if (!load.isCalling) return;
    };
    void repeat(() => load.isCalling, watch);
    // Workers at several nodes would compete for each claim.
    return { calls: repeat(() => load.isCalling, call), work: repeat(() => load.isWorking && name === "b", work) };
  });
  return { load, loops };
}

it("twenty good and broken reloads under load fail no call, and all work runs once with the right version", async () => {
  // Each reload starts six processes on this one host, which can starve the nodes of CPU time for seconds.
  await withEmptyCluster(
    { flags: longTimeoutFlags },
    async (cluster) => {
      await cluster.form(...names.map((name) => ({ name, flags: ["--machines", writeMachine(cluster, name, 1)] })));
      const client = openClient(cluster, "a");
      const { load, loops } = startLoad(cluster);
      let version = 1;
      for (let round = 1; round <= 20; round++) {
        const { started } = load;
        const fault = faults[round / 3 - 1];
        for (const name of names)
          writeMachine(cluster, name, version + 1, name === names[(round / 3) % 3] ? fault?.[0] : "");
        if (fault === undefined) await client.machines.reload().then(() => version++);
        else await expect(client.machines.reload()).rejects.toThrow(fault[1]);
        expect(await versionsOf(client)).toEqual([version, version, version]);
        await eventually(() => expect(load.started > started || load.errors.length > 0).toBe(true));
        expect(load.errors).toEqual([]);
      }
      load.isCalling = false;
      await Promise.all(loops.map(({ calls }) => calls));
      const totals = async () => {
        const reads = Array.from({ length: instances }, (_, index) => client.machine("tally", `i${index}`).get());
        const states = (await Promise.all(reads)).map(({ state }) => state as Tally);
        const fields = ["started", "message", "alarm", "effect", "wrong"] as const;
        return fields.map((field) => states.reduce((sum, state) => sum + state[field], 0));
      };
      await eventually(async () =>
        expect(await totals()).toEqual([load.started, load.started, load.started, load.started, 0]),
      );
      load.isWorking = false;
      await Promise.all(loops.map(({ work }) => work));
      expect([load.errors, version, cluster.runningNodes().length]).toEqual([[], 15, 3]);
      const deployed = await fetch(`${cluster.node("b").info.httpUrl}/v1/deployment`);
      expect(await deployed.json()).toEqual({ machines: (await client.machines.status())[0]?.machines });
      await eventually(() =>
        expect(Math.max(...names.map((name) => sandboxPids(cluster, name).length))).toBeLessThanOrEqual(2),
      );
    },
    280_000,
  );
});

it("with TLS and authentication, an administrator reloads voters and standbys through a standby", async () => {
  await withEmptyCluster({ flags: [], tls: true }, async (cluster) => {
    await cluster.form({ name: "a", flags: ["--machines", writeMachine(cluster, "a", 1)] });
    const standby = ["--join", cluster.node("a").info.grpcUrl, "--role", "standby"];
    await Promise.all([
      cluster.start("b", [...standby, "--machines", writeMachine(cluster, "b", 1)]),
      cluster.start("gateway", standby),
    ]);
    const token = await addAdministrator(openClient(cluster, "a"));
    const client = openClient(cluster, "gateway", { token });
    await client.auth.change({ addUser: "ann" });
    const ann = openClient(cluster, "a", { token: (await client.auth.change({ addToken: "ann" })).token ?? "" });
    await openClient(cluster, "a", { token }).auth.change({ enabled: true });
    const added = `import { defineMachine } from "@quorate/machine";
      export const added = defineMachine({ name: "added", initial: 0, transitions: { run: { apply: () => ({ state: 1 }) } } });`;
    for (const name of ["a", "b"]) writeMachine(cluster, name, 2, added);

    await expect(ann.machines.reload()).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    await client.machines.reload();
    expect(await versionsOf(ann)).toEqual([2, 2, undefined]);
    await client.machine("added", "1").execute("run");
    await eventually(() => expect(cluster.node("b").logs().join("\n")).toMatch(/"user":"root".*Deployment\/Activate/));
    await client.autopilot.set({ voters: 1 });
    const lacking = async () => (await client.autopilot.status()).nodes.filter(({ note }) => note?.includes("added"));
    await eventually(async () => expect(await lacking()).toMatchObject([{ name: "gateway" }]));
  });
});

it("the CLI and SIGHUP reload a node, whose sandbox keeps the active code when the files break", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const file = writeMachine(cluster, "a", 1);
    await cluster.form({ name: "a", flags: ["--machines", file] });
    const [node, client] = [cluster.node("a"), openClient(cluster, "a")];
    const run = (...args: string[]) => quorate(["machines", ...args, "--endpoints", node.info.grpcUrl]);
    const start = () => client.machine("tally", "1").execute("start", { to: "1" });
    await start();

    writeMachine(cluster, "a", 2);
    expect(await run("check", file)).toEqual({
      code: 0,
      stdout: "",
      stderr: "checked 1 instance of tally against version 2\n",
    });
    expect(await run("reload", "--no-discovery")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^a, voter, tally, 2, \S{22}\n$/),
    });
    await start();
    writeMachine(cluster, "a", 1);
    expect(await run("check", file)).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('tally "1": state: needs version 2'),
    });
    expect(await run("reload")).toMatchObject({ code: 3, stderr: expect.stringContaining("--force") });
    writeMachine(cluster, "a", 3, "for (;;);");
    await expect(client.machines.reload({ timeoutMs: 1_000 })).rejects.toMatchObject({ outcome: "not-applied" });

    writeMachine(cluster, "a", 3);
    process.kill(node.pid!, "SIGHUP");
    await eventually(async () => expect(await versionsOf(client)).toEqual([3]));
    writeMachine(cluster, "a", 4, "const = ;");
    process.kill(node.pid!, "SIGHUP");
    await eventually(() => expect(node.logs().join()).toContain("the previous code keeps running"));
    await eventually(() => expect(sandboxPids(cluster, "a").length).toBeLessThanOrEqual(2));
    for (const pid of sandboxPids(cluster, "a")) process.kill(pid, "SIGKILL");
    await eventually(async () => expect(await start()).toMatchObject({ output: 3 }));
  });
});
