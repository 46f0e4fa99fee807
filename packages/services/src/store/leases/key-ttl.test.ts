import { crc32 } from "node:zlib";
import { readTxnDocument } from "@quorate/protos/calls";
import type { WatchEvent } from "@quorate/replica";
import { type BackupEntry, BackupResolver, withPrefix } from "@quorate/replica/internal";
import { describe, expect, it, vi } from "vitest";
import { ttlTag } from "../kv/ttl.ts";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { type Put, remove, runTxn } from "../writes/write.ts";
import { leasePrefix } from "./content.ts";
import { deadlineOf, expectExpiry, read, write } from "./keys.test-support.ts";
import { grantLease, listKeysWithTtl, revokeLease } from "./lease.ts";

const names = ["n1", "n2", "n3"] as const;
const ttlMs = 5_000;
const expiry = { ttlMs };
const value = Buffer.from("v");

const txn = (node: StoreNode, steps: readonly object[], compare: readonly object[] = []) =>
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  runTxn(node, { txn: readTxnDocument({ compare, then: steps }, JSON.stringify) }, deadlineOf(node));

async function registersOf(node: StoreNode, prefix: string): Promise<readonly string[]> {
  const query = { ...withPrefix(prefix), entriesMax: 1_000, bytesMax: 1_000_000, keysOnly: true };
  return (await node.replica().list(query, deadlineOf(node))).entries.map(({ key }) => key);
}

async function ttlsOf(node: StoreNode): Promise<Readonly<Record<string, number | undefined>>> {
  const query = {
    prefix: "",
    after: "",
    limit: 0,
    reverse: false,
    snapshot: false,
    mark: "",
    keys: [],
    keysOnly: false,
  };
  const { entries } = await listKeysWithTtl(node, query, deadlineOf(node));
  return Object.fromEntries(entries.map((entry) => [entry.key, entry.ttlMs]));
}

describe("R70: a put with a TTL", () => {
  const kinds: Readonly<Record<string, (node: StoreNode) => Promise<unknown>>> = {
    plain: (node) => write(node, "k", { expiry }),
    "with a compare-and-set": (node) => write(node, "k", { expiry, condition: { kind: "absent" } }),
    "with an HTTP precondition": (node) =>
      write(node, "k", { expiry, condition: { holds: () => true, refusal: "KEY_EXISTS", text: "" } }),
    "with an idempotency key": (node) => write(node, "k", { expiry, idempotencyKey: "once" }),
    "in a transaction": (node) =>
      txn(node, [{ put: { key: "k", value: "v", ttlMs } }, { put: { key: "other", value: "v" } }]),
  };

  it.each(Object.entries(kinds))("needs no lease and expires on time, %s", async (_, putWithTtl) => {
    const cluster = await startStoreCluster(names);
    const dueMs = cluster.now() + ttlMs;
    await putWithTtl(cluster.node("n1"));
    expect((await read(cluster.node("n2"), "k"))?.tag).toBe(ttlTag(ttlMs));
    expect((await registersOf(cluster.node("n2"), leasePrefix)).filter((key) => !key.includes("~done"))).toEqual([]);
    await expectExpiry(cluster, "n2", "k", dueMs);
  });

  it("sends the same peer messages as a put without a TTL", async () => {
    const recordPeerMessages = async (options: Partial<Put>): Promise<readonly string[]> => {
      const cluster = await startStoreCluster(names);
      const sent: string[] = [];
      cluster.network.filter(({ messages }, from) => {
        for (const { body } of messages) if ("key" in body && body.key === "kv/k") sent.push(`${from} ${body.kind}`);
        return "deliver";
      });
      for (const name of [...names, ...names]) await write(cluster.node(name), "k", options);
      return [...sent];
    };
    const plain = await recordPeerMessages({});
    expect(plain).toContain("n1 accept");
    expect(await recordPeerMessages({ expiry })).toEqual(plain);
  });

  it.each([undefined, { kind: "absent" } as const])(
    "keeps its TTL when it is forwarded with the condition %j",
    async (condition) => {
      const node = (await startStoreCluster(["n1"])).node("n1");
      const change = vi.spyOn(node.replica(), "change");
      await write(node, "k", { expiry, condition });
      const command = change.mock.calls.at(0)![3]!;
      const decision = node.replicaOptions.commands(command.encode())!(undefined);
      expect(decision).toMatchObject({ kind: "write", payload: value, tag: ttlTag(ttlMs) });
      expect(command.decode(decision.output)).toMatchObject({ created: true });
    },
  );

  it("has its TTL replaced by the next write, but not by a failed condition, a replay or a transaction that only reads the key", async () => {
    const cluster = await startStoreCluster(names);
    const [n1, n2] = [cluster.node("n1"), cluster.node("n2")];
    const { id: lease } = await grantLease(n1, { id: "", ttlMs: 60_000 }, deadlineOf(n1));
    const startMs = cluster.now();
    await Promise.all(["plain", "leased", "renewed", "recreated"].map((key) => write(n1, key, { expiry })));
    await write(n1, "kept", { expiry, idempotencyKey: "once" });
    await cluster.sleep(3_000);
    await write(n2, "plain");
    await write(n2, "leased", { expiry: { lease } });
    await write(n2, "renewed", { expiry });
    await remove(n2, { key: "recreated" }, deadlineOf(n2));
    await write(n2, "recreated");
    await write(n2, "kept", { expiry, idempotencyKey: "once" });
    await expect(write(n2, "kept", { expiry, condition: { kind: "absent" } })).rejects.toMatchObject({
      reason: "KEY_EXISTS",
    });
    await txn(n2, [{ put: { key: "other", value: "v" } }], [{ key: "kept", version: 1 }]);
    const closeToMs = (ms: number): unknown => expect.closeTo(ms, -3);
    const permanent = { plain: 0, recreated: 0, other: 0 };
    expect(await ttlsOf(n1)).toEqual({
      ...permanent,
      leased: closeToMs(57_000),
      renewed: closeToMs(5_000),
      kept: closeToMs(2_000),
    });
    await expectExpiry(cluster, "n3", "kept", startMs + ttlMs);
    await expectExpiry(cluster, "n3", "renewed", startMs + 3_000 + ttlMs);
    await revokeLease(n1, lease, deadlineOf(n1));
    expect(await ttlsOf(n1)).toEqual(permanent);
    // Only the idempotency record is left.
    for (const name of names) expect(cluster.node(name).ttlExpiry.size).toBe(1);
  });

  it("produces a delete event for watchers when it expires", async () => {
    const cluster = await startStoreCluster(names);
    const watch = cluster.node("n3").replica().watch(withPrefix("kv/"));
    const kinds: WatchEvent["kind"][] = [];
    const readUntil = async (kind: WatchEvent["kind"]): Promise<void> => {
      while (!kinds.includes(kind)) kinds.push(...(await watch.next())!.map((event) => event.kind));
    };
    await readUntil("synced");
    await write(cluster.node("n1"), "k", { expiry });
    await readUntil("delete");
    watch.close();
    expect(kinds.filter((kind) => kind === "put" || kind === "delete")).toEqual(["put", "delete"]);
  });

  it("is rejected while the disks are full, and earlier keys still expire", async () => {
    const cluster = await startStoreCluster(names);
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    for (const name of names) cluster.host(name).room = "low";
    await cluster.sleep(2_000);
    const rejected = { reason: "NOSPACE", outcome: "not-applied" };
    await expect(write(cluster.node("n1"), "k", { expiry, value: Buffer.from("new") })).rejects.toMatchObject(rejected);
    await expectExpiry(cluster, "n2", "k", dueMs);
  });
});

describe("R70: the expiry of a key", () => {
  it("ignores wall clocks", async () => {
    const cluster = await startStoreCluster(names);
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    cluster.host("n1").wallErrorMs = 3_600_000;
    cluster.host("n2").wallErrorMs = -3_600_000;
    await expectExpiry(cluster, "n3", "k", dueMs);
  });

  it.each([{ down: [] }, { down: ["n3"] }])(
    "R47: follows the last of frequent renewals, with these voters down: $down",
    async ({ down }) => {
      const cluster = await startStoreCluster(names);
      for (const name of down) await cluster.stop(name);
      const [n1, keys] = [cluster.node("n1"), Array.from({ length: 12 }, (_, at) => `k${at}`)];
      const requeue = vi.spyOn(n1.replica().index, "requeue");
      let dueMs = 0;
      for (let renewals = 0; renewals < 9; renewals++) {
        await cluster.sleep(1_000);
        dueMs = cluster.now() + ttlMs;
        await Promise.all(keys.map((key) => write(n1, key, { expiry })));
      }
      expect(requeue).not.toHaveBeenCalled();
      await Promise.all(keys.map((key) => expectExpiry(cluster, "n2", key, dueMs)));
      expect(requeue).toHaveBeenCalledTimes(keys.length);
    },
  );

  it("is run by exactly one current member, and the keys are spread over all members", async () => {
    const cluster = await startStoreCluster(names);
    const keys = Array.from({ length: 60 }, (_, index) => `k${index}`);
    const expectExpirySpread = async (members: readonly string[]): Promise<void> => {
      await Promise.all(keys.map((key) => write(cluster.node("n1"), key, { expiry: { ttlMs: 1_000 } })));
      const spies = members.map((name) => vi.spyOn(cluster.node(name).replica(), "transact"));
      await cluster.sleep(3_000);
      const deleted = spies.map(({ mock }) => mock.calls.flatMap(([registers]) => registers));
      expect([deleted.flat().length, new Set(deleted.flat())]).toEqual([
        keys.length,
        new Set(keys.map((key) => `kv/${key}`)),
      ]);
      expect(Math.min(...deleted.map(({ length }) => length))).toBeGreaterThan(5);
      for (const spy of spies) spy.mockRestore();
    };
    await expectExpirySpread(names);
    await cluster.start("n4");
    await cluster.reconfigure("n1", ["n1", "n2", "n4"]);
    await expectExpirySpread(["n1", "n2", "n4"]);
  });

  it("does not delete a newer value that the expiring member has missed", async () => {
    const cluster = await startStoreCluster(names);
    const n1 = cluster.node("n1");
    await Promise.all(["plain", "renewed"].map((key) => write(n1, key, { expiry })));
    await cluster.sleep(4_000);
    // Only n3 expires keys, and its disk completes the later writes only after the first TTL.
    for (const name of ["n1", "n2"]) cluster.node(name).ttlExpiry.stop();
    cluster.host("n3").syncMs = 2_500;
    const dueMs = cluster.now() + ttlMs;
    await write(n1, "plain");
    await write(n1, "renewed", { expiry });
    await cluster.sleep(2_200);
    cluster.host("n3").syncMs = 0;
    await expectExpiry(cluster, "n1", "renewed", dueMs, 3_500);
    expect(await ttlsOf(n1)).toEqual({ plain: 0 });
  });

  it("is taken over by a member that was down during the write", async () => {
    const cluster = await startStoreCluster(names);
    await cluster.stop("n3");
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    for (const name of ["n1", "n2"]) cluster.node(name).ttlExpiry.stop();
    await cluster.start("n3");
    // A read through n3 could copy the key to it.
    await expectExpiry(cluster, "n1", "k", dueMs, 5_000);
  });

  it("continues on new members after all the old ones are replaced", async () => {
    const cluster = await startStoreCluster(names);
    await write(cluster.node("n1"), "k", { expiry: { ttlMs: 20_000 } });
    const dueMs = cluster.now() + 20_000;
    const others = ["n4", "n5", "n6"];
    for (const name of others) await cluster.start(name);
    await cluster.reconfigure("n1", others);
    for (const name of names) await cluster.stop(name);
    await expectExpiry(cluster, "n4", "k", dueMs, cluster.now() - (dueMs - 20_000) + 1_000);
  });

  it.each(["TTL", "lease"])("with a %s is not postponed by restarts", async (kind) => {
    const cluster = await startStoreCluster(["n1"]);
    const [n1, dueMs] = [cluster.node("n1"), cluster.now() + ttlMs];
    if (kind === "lease") await grantLease(n1, { id: "l", ttlMs }, deadlineOf(n1));
    await write(n1, "k", { expiry: kind === "lease" ? { lease: "l" } : expiry });
    let restarts = 0;
    for (; restarts < 10 && (await registersOf(cluster.node("n1"), "kv/k")).length > 0; restarts++) {
      await cluster.sleep(1_100);
      await cluster.stop("n1");
      await cluster.start("n1");
    }
    expect(cluster.now()).toBeGreaterThanOrEqual(dueMs);
    expect(restarts).toBeLessThanOrEqual(6);
  });

  it("R47: ignores a saved running time that a later run did not resume from", async () => {
    const cluster = await startStoreCluster(["n1"]);
    const restartWith = async (ageLog: string): Promise<void> => {
      await cluster.stop("n1");
      cluster.host("n1").ageLog = ageLog;
      await cluster.start("n1");
    };
    await write(cluster.node("n1"), "other", { expiry: { ttlMs: 60_000 } });
    await cluster.sleep(10_000);
    const { ageLog } = cluster.host("n1");
    await restartWith("");
    const dueMs = cluster.now() + ttlMs;
    await write(cluster.node("n1"), "k", { expiry });
    await restartWith(ageLog);
    await expectExpiry(cluster, "n1", "k", dueMs);
  });

  it("continues from an age that is saved with those of the leases", async () => {
    const restore = [{ key: "kv/k", payload: value, version: 1, tag: ttlTag(60_000) }];
    const { revision } = (await read((await startStoreCluster(["n1"], { restore })).node("n1"), "k"))!;
    const line = JSON.stringify([55_000, [["kv/k", revision, 0, 60_000]]]);
    const cluster = await startStoreCluster(["n1"], { restore, host: { ageLog: `${crc32(line)} ${line}\n` } });
    await cluster.sleep(1_000);
    expect(cluster.node("n1").leaseExpiry.leases).toBe(0);
    await expectExpiry(cluster, "n1", "k", ttlMs);
  });

  it("restarts from the full TTL if the saved running time is lost", async () => {
    const cluster = await startStoreCluster(["n1"]);
    await write(cluster.node("n1"), "k", { expiry });
    await cluster.sleep(3_000);
    await cluster.stop("n1");
    cluster.host("n1").ageLog = "";
    await cluster.start("n1");
    await expectExpiry(cluster, "n1", "k", cluster.now() + ttlMs, 3_000);
  });

  it("restarts from the full TTL in a cluster that is restored from a backup", async () => {
    const node = (await startStoreCluster(names)).node("n1");
    await write(node, "k", { expiry });
    const snapshot = await node.replica().cut(deadlineOf(node));
    const [sanitizer, restore] = [new BackupResolver(), [] as BackupEntry[]];
    for await (const page of snapshot.pages())
      restore.push(...page.flatMap(({ key, content }) => sanitizer.settle(key, content) ?? []));
    await snapshot.close();
    const restored = await startStoreCluster(["n1"], { restore });
    await expectExpiry(restored, "n1", "k", ttlMs, 3_000);
  });
});

it("R26: a TTL that is stored as a lease expires, unless the key has been rewritten", async () => {
  const cluster = await startStoreCluster(names);
  const n1 = cluster.node("n1");
  const dueMs = cluster.now() + ttlMs;
  for (const [key, id] of Object.entries({
    old: "~y6BrVzb69n5UsHtWHq6UOV53",
    rewritten: "~BNltipHqdKoOya2y85DU8CWz",
  })) {
    const lease = Buffer.from(`{"ttlMs":5000,"registers":["kv/${key}"]}`);
    const writes = new Map([
      [`kv/${key}`, value],
      [leasePrefix + id, lease],
    ]);
    const stored = { writes, tags: new Map([[`kv/${key}`, id]]), output: 0 };
    await n1.replica().transact([...writes.keys()], () => stored, deadlineOf(n1));
  }
  const laterMs = cluster.now() + 2 * ttlMs;
  await write(n1, "rewritten", { expiry: { ttlMs: 2 * ttlMs } });
  expect((await read(n1, "rewritten"))?.tag).toBe(ttlTag(2 * ttlMs));
  await expectExpiry(cluster, "n2", "old", dueMs);
  await expectExpiry(cluster, "n2", "rewritten", laterMs);
  expect(await registersOf(n1, leasePrefix)).toEqual([]);
});
