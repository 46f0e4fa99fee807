import { expect, it, vi } from "vitest";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { ServiceError } from "../base/error.ts";
import { deleteKey } from "../kv/kv.ts";
import { deadlineOf, expectExpiry, read, write } from "../leases/keys.test-support.ts";
import { grantLease, revokeLease } from "../leases/lease.ts";
import { type ImportedPage, importPage } from "./import-page.ts";

const entries = ["a", "b", "c"].map((key) => ({ key, value: Buffer.from("imported") }));
const grant = async (node: StoreNode) => (await grantLease(node, { id: "", ttlMs: 600_000 }, deadlineOf(node))).id;
const send = (node: StoreNode, lease: string, page: Partial<ImportedPage> = {}) =>
  importPage(node, { entries, lease, ifAbsent: true, ...page }, node.clock.now() + 60_000);
const readText = async (node: StoreNode, key: string) => {
  const current = await read(node, key);
  return current && Buffer.from(current.payload).toString();
};

it("writes each key on its own, with its TTL and not with the lease, which it reads once", async () => {
  const cluster = await startStoreCluster(["n1", "n2", "n3"]);
  const node = cluster.node("n1");
  const lease = await grant(node);
  const reads = vi.spyOn(node.replica(), "read");
  const many = Array.from({ length: 100 }, (_, index) => ({ key: `k${index}`, value: Buffer.alloc(1) }));
  await send(node, lease, { entries: many });
  expect(reads).toHaveBeenCalledOnce();
  await write(node, "b");
  const dueMs = cluster.now() + 2_000;
  const page = [...entries, { key: "timed", value: Buffer.alloc(1), ttlMs: 2_000 }];
  expect(await send(node, lease, { entries: page })).toEqual({ existing: [1], remaining: [] });
  await revokeLease(node, lease, deadlineOf(node));
  await expectExpiry(cluster, "n2", "timed", dueMs);
  expect(await Promise.all(entries.map(({ key }) => readText(node, key)))).toEqual(["imported", "v", "imported"]);
});

it("reads the lease once for all writes of one key", async () => {
  const node = (await startStoreCluster(["n1"])).node("n1");
  const lease = await grant(node);
  const reads = vi.spyOn(node.replica(), "read");
  await send(node, lease, { entries: Array.from({ length: 30 }, () => ({ key: "a", value: Buffer.alloc(1) })) });
  expect(reads).toHaveBeenCalledOnce();
});

it("writes nothing if one entry is invalid", async () => {
  const node = (await startStoreCluster(["n1"])).node("n1");
  const lease = await grant(node);
  const value = Buffer.alloc(0);
  const invalid = [
    [{ key: "", value }],
    [{ key: "z", value, ttlMs: 1 }],
    Array.from({ length: 1_022 }, () => ({ key: "z", value })),
  ];
  for (const last of [...invalid, [{ key: "z", value: Buffer.alloc(node.valueBytesMax + 1) }]])
    await expect(send(node, lease, { entries: [...entries, ...last] })).rejects.toMatchObject({
      outcome: "not-applied",
    });
  expect(await read(node, "a")).toBeUndefined();
});

it.each([
  ["prepare", true],
  ["accept", true],
  ["accept", false],
])("R81: a page whose node is cut off at its %s (ifAbsent: %s) never undoes a later write", async (phase, ifAbsent) => {
  const cluster = await startStoreCluster(["n1", "n2", "n3"]);
  const [stalled, other] = [cluster.node("n1"), cluster.node("n2")];
  const lease = await grant(other);
  let isCut = false;
  cluster.network.filter(({ messages }, from, to) => {
    isCut ||= messages.some(({ body }) => body.kind === phase && "key" in body && body.key === "kv/a");
    return isCut && (from === "n1" || to === "n1") ? "drop" : "deliver";
  });
  const late = send(stalled, lease, { ifAbsent }).catch(() => undefined);
  await cluster.waitUntil(() => isCut);
  await revokeLease(other, lease, deadlineOf(other));
  await send(other, await grant(other), { ifAbsent });
  await deleteKey(other, "a", undefined, deadlineOf(other));
  await write(other, "b");
  cluster.network.filter(undefined);
  await late;
  expect([await readText(other, "a"), await readText(other, "b")]).toEqual([undefined, "v"]);
});

it("R16: reports the keys that were not applied, and fails if one may have been, or none was", async () => {
  const node = (await startStoreCluster(["n1"])).node("n1");
  const [lease, replica] = [await grant(node), node.replica()];
  const change = replica.change.bind(replica);
  let outcome: "not-applied" | "unknown" = "not-applied";
  vi.spyOn(replica, "change").mockImplementation((key, ...args) =>
    key === "kv/b" ? Promise.reject(new ServiceError("NO_QUORUM", "no quorum", {}, outcome)) : change(key, ...args),
  );
  expect(await send(node, lease)).toEqual({ existing: [], remaining: [1] });
  await expect(send(node, lease, { entries: entries.slice(1, 2) })).rejects.toMatchObject({ outcome });
  outcome = "unknown";
  await expect(send(node, lease)).rejects.toMatchObject({ outcome });
});
