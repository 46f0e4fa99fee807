import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Cluster, type NodeProcess, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { addAdministrator, sameUrlFlags, withClient, withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { openShell } from "./support/shell.ts";

const options = { names: ["n1", "n2", "n3"], flags: longTimeoutFlags };
const eraseAdvice = "empty --data-dir";

/** Destroys n1, and returns the flags that create a cluster at its address. */
async function wipeFounder(cluster: Cluster): Promise<readonly string[]> {
  await cluster.node("n1").kill();
  rmSync(cluster.node("n1").directory, { recursive: true });
  return ["--form", ...sameUrlFlags(cluster, "n1")];
}

async function expectRefusal(node: NodeProcess, message: string): Promise<void> {
  expect(await node.waitForExit()).toEqual({ code: 5, signal: null });
  expect(node.stderr()).toContain(message);
  expect(node.stdout()).toBe("");
}

async function saveBackup(cluster: Cluster, name: string): Promise<string> {
  const file = join(cluster.directory, name);
  expect(await quorate(["backup", "save", file, "--endpoints", cluster.endpoints().join()])).toMatchObject({ code: 0 });
  return file;
}

it("a wiped founder creates no cluster while one member runs, and prints commands that replace it", async () => {
  await withCluster(options, async (cluster) => {
    const endpoints = cluster.endpoints();
    await withClient({ endpoints, timeoutMs: hangMs }, (client) => client.put("k", "v"));
    cluster.node("n3").pause();
    const wiped = cluster.spawn("n1", await wipeFounder(cluster));
    await expectRefusal(wiped, "No new cluster was created");
    cluster.node("n3").resume();
    const [start = "", replace = ""] = wiped.logs().filter((line) => /^ +quorate /.test(line));
    const shell = await openShell(cluster.directory);
    await cluster.adopt(shell.type(start)).waitFor(/"ready":true/);
    expect(await shell.type(replace).waitForExit()).toMatchObject({ code: 0 });
    const n1 = { endpoints: [cluster.node("n1").info.grpcUrl], discovery: false, timeoutMs: hangMs };
    await withClient(n1, async (client) => expect(await client.get("k")).toBeDefined());
  });
});

it("with TLS and authentication, a second cluster stops when the members return, and does not restart", async () => {
  await withCluster({ ...options, tls: true }, async (cluster) => {
    const connection = { endpoints: cluster.endpoints(), tls: cluster.tls, timeoutMs: hangMs };
    const token = await withClient(connection, addAdministrator);
    await withClient({ ...connection, token }, ({ auth }) => auth.change({ enabled: true }));
    const survivors = [cluster.node("n2"), cluster.node("n3")];
    const flags = await wipeFounder(cluster);
    for (const node of survivors) node.pause();
    const second = await cluster.start("n1", flags, { settle: false });
    for (const node of survivors) node.resume();
    expect(await second.waitForExit()).toEqual({ code: 5, signal: null });
    for (const node of survivors) node.pause();
    await expectRefusal(cluster.spawn("n1", flags), "contains a second cluster");
    for (const node of survivors) expect(node.stderr()).not.toContain(eraseAdvice);
  });
});

it.each(["has gained a member", "has enabled authentication"])(
  "a second cluster that %s keeps running, and the logs and doctor of both clusters show it",
  async (change) => {
    await withCluster({ ...options, names: ["n1", "n2"] }, async (cluster) => {
      const [survivor, { clusterId }] = [cluster.node("n2"), cluster.node("n1").info];
      const flags = await wipeFounder(cluster);
      survivor.pause();
      const second = await cluster.start("n1", flags, { settle: false });
      const url = second.info.grpcUrl;
      const connection = { endpoints: [url], timeoutMs: hangMs };
      const token = change === "has gained a member" ? undefined : await withClient(connection, addAdministrator);
      if (token === undefined) await cluster.start("m2", ["--join", url], { settle: false });
      else await withClient({ ...connection, token }, ({ auth }) => auth.change({ enabled: true }));
      survivor.resume();
      const calls = `of another cluster, \\\\?"${clusterId}\\\\?", calls this node's address`;
      await eventually(() => expect(second.stderr()).toMatch(new RegExp(calls)));
      await eventually(() =>
        expect(survivor.stderr()).toContain("if it has lost its data directory, replace that member"),
      );
      const doctor = (endpoint: string, env = {}) => quorate(["doctor", "--endpoints", endpoint], { env });
      const atSecond = await doctor(url, token === undefined ? {} : { QUORATE_TOKEN: token });
      expect(atSecond.stdout.replaceAll(/\s+/g, " ")).toMatch(new RegExp(calls));
      expect(await doctor(survivor.info.grpcUrl)).toMatchObject({
        code: 5,
        stdout: expect.stringContaining("n1 did not respond"),
      });
      expect(second.running()).toBe(true);
    });
  },
);

it("a node that has run alone stops when its --join leads to another cluster only later", async () => {
  await withCluster({ ...options, names: ["n1"] }, async (cluster) => {
    const { info } = cluster.node("n1");
    await cluster.node("n1").stop();
    await (await cluster.start("alone", ["--form"], { settle: false })).stop();
    const flags = ["--join", info.grpcUrl, ...sameUrlFlags(cluster, "alone")];
    const alone = await cluster.start("alone", flags, { settle: false });
    await cluster.start("n1", sameUrlFlags(cluster, "n1"), { settle: false });
    expect(await alone.waitForExit()).toEqual({ code: 5, signal: null });
    expect(alone.stderr()).toContain(`--join leads to cluster ${info.clusterId}`);
  });
});

it("a restore replaces a running cluster at its address, but is not repeated on a lost disk", async () => {
  await withCluster(options, async (cluster) => {
    const file = await saveBackup(cluster, "backup");
    const flags = [...(await wipeFounder(cluster)), "--restore", file];
    const { info } = await cluster.start("n1", flags, { settle: false });
    for (const name of ["n2", "n3"]) {
      const old = cluster.node(name);
      await eventually(() => expect(old.stderr()).toContain(`${eraseAdvice} and --join ${info.grpcUrl}`));
      await old.kill();
      rmSync(old.directory, { recursive: true });
      await cluster.start(name, [...sameUrlFlags(cluster, name), "--join", info.grpcUrl], { settle: false });
    }
    await wipeFounder(cluster);
    await expectRefusal(cluster.spawn("n1", flags), `cluster ${info.clusterId} has the member n1`);
  });
});

it("--restore is refused in a used directory, unless that is the result of this restore", async () => {
  await withCluster({ ...options, names: ["n1"] }, async (cluster) => {
    const [first, second] = [await saveBackup(cluster, "first"), await saveBackup(cluster, "second")];
    await cluster.node("n1").stop();
    const refusal = "is already in use, and was not restored from";
    await expectRefusal(cluster.spawn("n1", ["--form", "--restore", first]), refusal);
    await expectRefusal(cluster.spawn("n1", ["--restore", first]), refusal);
    const restore = async (): Promise<string> => {
      const node = cluster.spawn("restored", ["--form", "--restore", first]);
      const { clusterId } = await node.ready;
      await node.stop();
      return clusterId;
    };
    const clusterId = await restore();
    expect(await restore()).toBe(clusterId);
    await expectRefusal(cluster.spawn("restored", ["--form", "--restore", second]), refusal);
    rmSync(first);
    expect(await restore()).toBe(clusterId);
  });
});
