import { join } from "node:path";
import { startGateway } from "@quorate/harness";
import { expect, it, onTestFinished, type TestContext, vi } from "vitest";
import { Connection } from "../../apps/etcd/src/migration/connection.ts";
import { Migration } from "../../apps/etcd/src/migration/migration.ts";
import { allKeys, Source } from "../../apps/etcd/src/migration/source.ts";
import { Store } from "../../apps/etcd/src/store/store.ts";
import { methods } from "../../apps/etcd/src/wire/methods.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";
import { spawnQuorateEtcd } from "./support/gateways.ts";

it("a watch, a lease and a lock continue on a gateway that replaces etcd at its address", async (context) => {
  await withCluster({ names: ["n1"], flags: [], tls: true }, async (cluster) => {
    const file = (name: string): string => join(cluster.directory, "certs", name);
    const serverTls = [
      `--cert-file=${file("node.pem")}`,
      `--key-file=${file("node.key")}`,
      `--trusted-ca-file=${file("ca.pem")}`,
    ];
    const clientTls = [`--cacert=${file("ca.pem")}`, `--cert=${file("client.pem")}`, `--key=${file("client.key")}`];
    const etcd = await startEtcd(context, serverTls);
    const client = etcdctl(context, [etcd.url], ...clientTls);
    const from = [`--from=${etcd.url}`, ...clientTls.map((flag) => flag.replace("--", "--from-"))];
    const migrate = (...flags: string[]) =>
      spawnQuorateEtcd(["migrate", `--endpoints=${cluster.endpoints()[0]}`, ...clientTls, ...from, ...flags]);
    const readKeys = async () =>
      (JSON.parse(await client.run("get", "", "--prefix", "-wjson")) as { kvs: unknown }).kvs;

    const [, lease = ""] = (await client.run("lease", "grant", "600")).split(" ");
    await client.run("put", "key", "before", `--lease=${lease}`);
    const watch = client.start("watch", "key", "--rev=1");
    const holder = client.start("lock", "--ttl=600", "lock");
    await holder.waitFor(/^lock\//m);
    const follower = migrate();
    await migrate(`--from=${cluster.endpoints()[0]}`).waitFor(/--from must be a client URL of etcd/);
    await follower.waitFor(/following/);
    await client.run("put", "key", "during", "--ignore-lease");
    expect(await migrate("--finish").waitForExit()).toMatchObject({ code: 0 });
    expect(await follower.waitForExit()).toMatchObject({ code: 0 });
    await expect(client.run("del", "key")).rejects.toThrow("corrupt cluster");
    const keys = await readKeys();

    await etcd.kill();
    await startGateway(cluster, { url: etcd.url, flags: [...clientTls, ...serverTls] });
    expect(await readKeys()).toEqual(keys);
    expect(await client.run("get", "key", "--rev=2")).toBe("key\nbefore");
    expect(await client.run("lease", "keep-alive", "--once", lease)).toContain("TTL(600)");
    await client.run("lease", "revoke", lease);
    await watch.waitFor(/DELETE/);
    expect(watch.output().match(/^(before|during|DELETE)$/gm)).toEqual(["before", "during", "DELETE"]);
    expect(await holder.kill("SIGTERM")).toMatchObject({ code: 0 });
    expect(await readKeys()).toBeUndefined();
  });
});

/** A real etcd, and migrations from it into stores in this process. */
async function setUp(context: TestContext, flags: readonly string[] = []) {
  const { url } = await startEtcd(context, ["--heartbeat-interval=20", "--election-timeout=100", ...flags]);
  const connect = (password?: string): Connection => {
    const connection = new Connection(url, {}, password === undefined ? undefined : { name: "root", password });
    onTestFinished(() => connection.close());
    return connection;
  };
  const etcd = connect();
  const source = new Source(etcd);
  const put = (key: string, value = "") => etcd.call(methods.put, { key: Buffer.from(key), value: Buffer.from(value) });
  return { etcd, source, put, connect, client: etcdctl(context, [url]) };
}

function migrationOf(source: Source, store: Store, { commands = Infinity, quotaBytes = 2 ** 30 } = {}): Migration {
  let position = 0;
  const submit = async (command: Uint8Array) => {
    if (++position > commands) throw new Error("interrupted");
    return store.apply(command, position, true, () => undefined);
  };
  const log = { machine: store, submit, sync: async () => undefined };
  const destination = { log, clusterId: "test", quotaBytes };
  return new Migration({
    ...destination,
    source,
    passwords: new Map(),
    report: () => undefined,
    warn: () => undefined,
  });
}

const historyOf = (store: Store): string[] =>
  Array.from(store.changesFrom(1), ({ key, version, modRevision }) => `${modRevision} ${key} v${version}`);

it("a copy that is interrupted after any command resumes, and has the history from the compacted revision", async (context) => {
  const { etcd, source, put, client } = await setUp(context);
  for (const key of ["a", "b", "a"]) await put(key);
  await client.run("compaction", "4");
  // These values make etcd split revision 6 into two fragments.
  await put("c", "x".repeat(1_200_000));
  const success = ["e", "d"].map((key) => ({ requestPut: { key: Buffer.from(key), value: Buffer.alloc(600_000) } }));
  await etcd.call(methods.txn, { success });
  await client.run("del", "b");
  for (let commands = 1; commands <= 4; commands++) {
    const store = new Store();
    await expect(migrationOf(source, store, { commands }).copy()).rejects.toThrow("interrupted");
    const { migration } = store;
    await migrationOf(source, store).copy();
    expect(store.migration).toBe(migration);
    expect(historyOf(store)).toEqual(["4 a v2", "5 c v1", "6 e v1", "6 d v1", "7 b v0"]);
  }
});

it("the last write before the alarm is copied, and a disarmed alarm prevents the finish", async (context) => {
  const { source, put, client } = await setUp(context);
  const store = new Store();
  const migration = migrationOf(source, store);
  await migration.copy();
  vi.spyOn(source, "leases").mockImplementationOnce(() => client.run("alarm", "disarm").then(() => []));
  await expect(migration.finish()).rejects.toThrow(/etcd accepted writes after the alarm.*stop the gateways/s);
  vi.spyOn(source, "freeze").mockImplementationOnce(() => put("last").then(() => source.freeze()));
  await migration.finish();
  expect(historyOf(store)).toEqual(["2 last v1"]);
  await expect(migrationOf(source, store).copy()).rejects.toThrow(
    /already been written to.*the migration is complete/s,
  );
});

it("a copy starts over after it exceeded the quota, fell behind a compaction, or differed from etcd", async (context) => {
  const { etcd, source, put, client } = await setUp(context);
  const store = new Store();
  await put("a", "x".repeat(10_000));
  await expect(migrationOf(source, store, { quotaBytes: 5_000 }).copy()).rejects.toThrow("exceeds the quota");
  const migration = migrationOf(source, store);
  await migration.copy();
  for (const key of ["b", "c"]) await put(key);
  await client.run("compaction", "4");
  await expect(migration.catchUp()).rejects.toThrow("compacted");
  vi.spyOn(source, "pages").mockImplementationOnce(async function* () {
    yield (await etcd.call(methods.range, { ...allKeys, keysOnly: true })).kvs;
  });
  await expect(migrationOf(source, store).copy()).rejects.toThrow("the copy differs from etcd at revision 4");
  await migrationOf(source, store).copy();
  expect(historyOf(store)).toEqual(["4 c v1"]);
});

it("a migration logs in with a password, and again when its token is revoked", async (context) => {
  const { put, connect, client } = await setUp(context, ["--bcrypt-cost=4"]);
  const store = new Store();
  await put("a");
  await client.run("user", "add", "root:secret");
  await client.run("auth", "enable");
  await expect(migrationOf(new Source(connect("wrong")), store).copy()).rejects.toThrow("authentication failed");
  const migration = migrationOf(new Source(connect("secret")), store);
  await migration.copy();
  await client.run("auth", "disable", "--user=root:secret");
  await client.run("auth", "enable");
  await migration.finish();
  expect(historyOf(store)).toEqual(["2 a v1"]);
});
