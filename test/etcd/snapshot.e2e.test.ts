import { cpSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, planMember, spawnMember, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { restoreAtStart } from "../../apps/etcd/src/migration/first-start.ts";
import { restoreSnapshot } from "../../apps/etcd/src/migration/restore.ts";
import { Source } from "../../apps/etcd/src/migration/source.ts";
import { encodeSnapshot } from "../../apps/etcd/src/snapshot/encode.ts";
import { type SnapshotFile, verifySnapshot } from "../../apps/etcd/src/snapshot/file.ts";
import { stageSnapshot } from "../../apps/etcd/src/snapshot/staging.ts";
import { TestStore } from "../../apps/etcd/src/store/stores.test-support.ts";
import { methods } from "../../apps/etcd/src/wire/methods.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { connectAsRoot, enableAuth, expectProtected, readKeys, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const oneNode = { names: ["n1"], flags: [] };
const restore = (...args: string[]) => runQuorateEtcd("snapshot", "restore", ...args);
const silent = { report: () => undefined, warn: () => undefined };
const keysOf = (prefix: string): string[] => Array.from({ length: 8 }, (_, index) => `${prefix}${index}`);

/** Each key fills one block. */
function createSnapshot(prefix: string, store = new TestStore()): Promise<SnapshotFile> {
  for (const key of keysOf(prefix)) store.run({ put: { key: Buffer.from(key), value: Buffer.alloc(300_000) } });
  const path = join(temporaryDirectory(), "snapshot");
  writeFileSync(path, Buffer.concat(Array.from(encodeSnapshot(store), ({ blob }) => blob)));
  return verifySnapshot(path);
}

function clientOf(cluster: Cluster): Client {
  const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs, allowEtcdKeys: true });
  onTestFinished(() => client.close());
  return client;
}

const listKeys = async (url: string) => (await readKeys(connectAsRoot(url))).map(({ key }) => key);

it("a snapshot taken under load restores the keys, leases and users of one revision", async (context) => {
  await withCluster(oneNode, async (cluster) => {
    const { url } = await startGateway(cluster, { flags: ["--auto-compaction-retention=0"] });
    const [client, original, path] = [etcdctl(context, [url]), connectAsRoot(url), join(cluster.directory, "snapshot")];
    await enableAuth(client);
    for (const key of keysOf("large"))
      await original.call(methods.put, { key: Buffer.from(key), value: Buffer.alloc(1e6) });
    const load = { isRunning: true, lastId: 0n };
    const writers = keysOf("writer").map(async (name) => {
      while (load.isRunning) {
        const { id } = await original.call(methods.leaseGrant, { id: ++load.lastId, ttl: 3_600 });
        const puts = [`a${id}`, name].map((key) => ({ key: Buffer.from(key), value: Buffer.from(`${id}`), lease: id }));
        await original.call(methods.txn, { success: puts.map((requestPut) => ({ requestPut })) });
        if (id % 3n === 0n) await original.call(methods.leaseRevoke, { id });
      }
    });
    await eventually("the load", () => load.lastId > 100n);
    await client.run("snapshot", "save", path, "--user=root:secret");
    await client.run("user", "add", "late:word", "--user=root:secret");
    load.isRunning = false;
    await Promise.all(writers);
    const status = JSON.parse(await runQuorateEtcd("snapshot", "status", path, "-wjson")) as { revision: number };
    const [expected, last] = [await readKeys(original, status.revision), await new Source(original).header()];
    expect(status).toMatchObject({ totalKey: expected.length, users: 3, authEnabled: true });
    expect(last.revision).toBeGreaterThan(status.revision);

    const flags = [`--endpoints=${cluster.endpoints()[0]}`, "--namespace=copy"];
    const output = await restore(path, ...flags);
    expect(output).toContain(await restore(path, ...flags));
    const gateway = await startGateway(cluster, { flags: ["--namespace=copy"] });
    const copy = new Source(connectAsRoot(gateway.url));
    expect(await readKeys(connectAsRoot(gateway.url))).toEqual(expected);
    const attached = new Set(expected.map(({ lease }) => lease).filter((id) => id !== 0n));
    const leases = await copy.leases();
    expect(leases.filter(({ id, ttl }) => attached.has(id) && ttl === 3_600)).toHaveLength(attached.size);
    // Each writer can be between its grant and its transaction.
    expect(leases.length).toBeLessThanOrEqual(attached.size + writers.length);
    expect((await copy.header()).revision).toBeGreaterThan(last.revision);
    await expect(copy.history(last.revision, last.revision).next()).rejects.toThrow("compacted");
    await expectProtected(etcdctl(context, [gateway.url]));
    await expect(restore(path, ...flags)).rejects.toThrow("already been written to");
  });
});

it("a truncated file, a bbolt file, a small quota and wrong flags are rejected before anything changes", async (context) => {
  await withCluster(oneNode, async (cluster) => {
    const { path, sizeBytes } = await createSnapshot("a");
    writeFileSync(`${path}.cut`, readFileSync(path).subarray(0, -512));
    await etcdctl(context, [(await startEtcd(context)).url]).run("snapshot", "save", `${path}.db`);
    const [dataDir, endpoints] = [`--data-dir=${path}.data`, `--endpoints=${cluster.endpoints()[0]}`];
    for (const target of [dataDir, endpoints]) {
      await expect(restore("--skip-hash-check", `${path}.cut`, target)).rejects.toThrow("is truncated");
      await expect(restore(path, target, "--quota-backend-bytes=1000000")).rejects.toThrow(`at least ${sizeBytes}`);
    }
    await expect(restore(`${path}.db`, dataDir, "--skip-hash-check=true")).rejects.toThrow(/bbolt file.*migrate/);
    await expect(restore(path, dataDir, endpoints)).rejects.toThrow(/code 2.*cannot be combined/);
    await expect(restore(path, dataDir, "--initial-cluster=a=http://127.0.0.1:1")).rejects.toThrow("--name must be");
    await expect(restore(path, `--data-dir=${cluster.directory}`)).rejects.toThrow("is not empty");
    expect(existsSync(`${path}.data`)).toBe(false);
    for await (const key of clientOf(cluster).listKeys({ prefix: "etcd/" })) expect.fail(`${key} was written`);
  });
});

it("clients see nothing of an interrupted restore, which can be repeated", async () => {
  await withCluster(oneNode, async (cluster) => {
    const [client, file, { url }] = [clientOf(cluster), await createSnapshot("a"), await startGateway(cluster)];
    const options = { client, namespace: "default", ...silent };
    const { path } = await createSnapshot("b");
    await expect(restoreSnapshot({ ...file, path }, options)).rejects.toThrow("the snapshot changed");
    await expect(listKeys(url)).rejects.toThrow("has not finished");
    await restoreSnapshot(file, options);
    expect(await listKeys(url)).toEqual(keysOf("a"));
  });
});

it("members with different files restore one of them, only once, and never over other data", async (context) => {
  await withCluster(oneNode, async (cluster) => {
    const [client, log, directory] = [
      clientOf(cluster),
      { info: vi.fn<() => void>(), warn: vi.fn<() => void>() },
      temporaryDirectory(),
    ];
    const start = (nodeName: string, namespace = "default") =>
      restoreAtStart({ dataDir: join(directory, nodeName), nodeName, client, namespace, log });
    const names = ["a", "b", "c"];
    for (const name of names) {
      await stageSnapshot(await createSnapshot(name), join(directory, name), {});
      cpSync(join(directory, name), join(directory, `${name}-crashed`), { recursive: true });
    }
    const outcomes = await Promise.all(names.map((name) => start(name).catch(String)));
    const winner = names.find((_, at) => outcomes[at] === undefined) ?? "";
    const { url } = await startGateway(cluster);
    expect(await listKeys(url)).toEqual(keysOf(winner));
    expect(outcomes.join().match(/already has data from another snapshot/g)).toHaveLength(2);

    const used = await startGateway(cluster, { flags: ["--namespace=used"] });
    await etcdctl(context, [used.url]).run("put", "key", "value");
    await expect(start(`${winner}-crashed`, "used")).rejects.toThrow("the cluster already has data");
    await etcdctl(context, [url]).run("del", "", "--prefix");
    await start(`${winner}-crashed`);
    expect(await listKeys(url)).toEqual([]);

    const [file, dataDir] = [await createSnapshot("d"), join(directory, "d")];
    await stageSnapshot(file, dataDir, {});
    renameSync(join(dataDir, "restore"), join(dataDir, "restore.partial"));
    await expect(start("d")).rejects.toThrow("did not finish");
    await stageSnapshot(file, dataDir, {});
    expect(statSync(join(dataDir, "restore/snapshot")).mode & 0o777).toBe(0o600);
  });
});

it("a member refuses a snapshot beside an older store, even one that was restored from the same file", async (context) => {
  const [{ path }, directory] = [await createSnapshot("a"), temporaryDirectory()];
  const plan = await planMember(directory, "m1");
  const start = () => endWithTest(spawnMember(plan));
  await restore(path, `--data-dir=${plan.dataDir}`);
  const first = start();
  await etcdctl(context, [(await first.ready()).url]).run("del", "", "--prefix");
  await first.stop();
  await restore(path, `--data-dir=${join(directory, "again")}`);
  renameSync(join(directory, "again/restore"), join(plan.dataDir, "restore"));
  const refused = start();
  expect([(await refused.waitForExit()).code, refused.stderr()]).toEqual([
    2,
    expect.stringContaining("already has a store"),
  ]);
  renameSync(join(plan.dataDir, "restore"), join(directory, "again/restore"));
  expect(await listKeys((await start().ready()).url)).toEqual([]);
});

it.each([
  { restored: ["m1", "m2", "m3"], witness: "none" },
  { restored: ["m1"], witness: "none" },
  { restored: ["m1", "m3"], witness: "m3" },
])(
  "three members serve a snapshot that was restored on $restored (witness: $witness)",
  async ({ restored, witness }) => {
    const [{ path }, directory] = [await createSnapshot("a"), temporaryDirectory()];
    const plans = await Promise.all(["m1", "m2", "m3"].map((name) => planMember(directory, name)));
    const initialCluster = `--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`;
    const members = await Promise.all(
      plans.map(async (plan) => {
        const { name, dataDir, url, peerUrl } = plan;
        const initial = [initialCluster, "--initial-cluster-token=new", `--initial-advertise-peer-urls=${peerUrl}`];
        if (restored.includes(name)) await restore(path, `--name=${name}`, `--data-dir=${dataDir}`, ...initial);
        const flags = [...(restored.includes(name) ? [] : initial), ...(name === witness ? ["--witness"] : [])];
        const member = await endWithTest(spawnMember(plan, flags)).ready();
        return { member, firstRead: name === witness ? undefined : await listKeys(url) };
      }),
    );
    for (const { member, firstRead } of members)
      expect(firstRead).toEqual(member.name === witness ? undefined : keysOf("a"));
    await connectAsRoot(plans.at(1)!.url).call(methods.deleteRange, { key: Buffer.from("a0") });
    const { url, dataDir } = await endWithTest(await members.at(0)!.member.respawn()).ready();
    expect(await listKeys(url)).toEqual(keysOf("a").slice(1));
    expect(existsSync(join(dataDir, "restore"))).toBe(false);
  },
);
