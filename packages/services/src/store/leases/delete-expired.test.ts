import { createHash } from "node:crypto";
import type { Change, Current } from "@quorate/replica";
import { withPrefix } from "@quorate/replica/internal";
import { describe, expect, it, vi } from "vitest";
import {
  type StoreCluster,
  type StoreNode,
  startRoutedStoreCluster,
  startStoreCluster,
} from "../../testing/store-nodes.test-support.ts";
import { requestDeadline } from "../base/context.ts";
import { ttlTag } from "../kv/ttl.ts";
import { put } from "../writes/write.ts";
import { type Lease, encodeContent, leasePrefix, parseLease } from "./content.ts";
import { createExpiredDeleter, createExpiryRanker } from "./delete-expired.ts";
import { grantLease, renewLease } from "./lease.ts";

const names = ["n1", "n2", "n3"] as const;
const ttlMs = 2_000;
const recordPrefix = `${leasePrefix}~done.`;

const read = (node: StoreNode, register: string) => node.replica().read(register, requestDeadline(node));

async function store(node: StoreNode, register: string, payload: Uint8Array, tag?: string): Promise<void> {
  const change: Change<undefined> = () => ({ kind: "write", payload, tag, output: undefined });
  await node.replica().change(register, change, requestDeadline(node));
}

/** Stores idempotency records with a short TTL, and returns their registers. */
async function storeRecords(node: StoreNode, count: number, fields: Partial<Lease> = {}): Promise<string[]> {
  const record = { ttlMs, registers: [], request: "r".repeat(32), answer: "a".repeat(24), ...fields };
  const registers = Array.from({ length: count }, (_, index) => `${recordPrefix}${index}`);
  await Promise.all(registers.map((register) => store(node, register, encodeContent(record))));
  return registers;
}

async function registersOf(node: StoreNode, prefix: string): Promise<readonly string[]> {
  const query = { ...withPrefix(prefix), entriesMax: 1_000, bytesMax: 1_000_000, keysOnly: true };
  return (await node.replica().list(query, requestDeadline(node))).entries.map(({ key }) => key);
}

/** Counts by kind the requests for idempotency records, once for each of the two peers that receive them. */
function countRequests(cluster: StoreCluster): Record<string, number> {
  const counts: Record<string, number> = {};
  cluster.network.filter(({ messages }) => {
    for (const { body } of messages) {
      const key = "key" in body ? body.key : "keys" in body ? body.keys[0] : undefined;
      if (typeof key === "string" && key.startsWith(recordPrefix)) counts[body.kind] = (counts[body.kind] ?? 0) + 1;
    }
    return "deliver";
  });
  return counts;
}

/** Waits without sending a request until no node has a countdown. Resolves with the time. */
function waitForExpiry(cluster: StoreCluster): Promise<number> {
  return cluster.waitUntil(() => names.every((name) => cluster.node(name).ttlExpiry.size === 0));
}

describe("R24: registers that expire together", () => {
  it("are deleted on time with at most 0.1 requests each", async () => {
    const cluster = await startStoreCluster(names);
    const dueMs = cluster.now() + ttlMs;
    const { length } = await storeRecords(cluster.node("n1"), 600);
    await cluster.sleep(dueMs - cluster.now() - 1);
    expect(names.map((name) => cluster.node(name).ttlExpiry.size)).toEqual([length, length, length]);
    const counts = countRequests(cluster);
    expect((await waitForExpiry(cluster)) - dueMs).toBeLessThan(400);
    const perRecord = Object.values(counts).reduce((sum, count) => sum + count, 0) / (2 * length);
    expect(Object.keys(counts).toSorted()).toEqual(["acceptAll", "commit", "prepareAll"]);
    expect(perRecord).toBeGreaterThanOrEqual(3 / 64);
    expect(perRecord).toBeLessThanOrEqual(0.1);
    await cluster.waitUntil(() =>
      names.every((name) => cluster.node(name).replica().status().collection.collected >= length),
    );
    expect(await registersOf(cluster.node("n2"), recordPrefix)).toEqual([]);
  });

  it("are deleted in transactions of at most 64 small registers, also while the disks are full", async () => {
    const cluster = await startStoreCluster(["n1"]);
    const node = cluster.node("n1");
    const empty = ["a", "b", "c"];
    const [records] = await Promise.all([
      storeRecords(node, 100),
      store(node, "kv/small", new Uint8Array(1_024), ttlTag(ttlMs)),
      store(node, "kv/large", new Uint8Array(1_025), ttlTag(ttlMs)),
      ...empty.map((id) => grantLease(node, { id, ttlMs }, requestDeadline(node))),
      grantLease(node, { id: "used", ttlMs }, requestDeadline(node)),
    ]);
    await put(node, { key: "attached", value: Buffer.from("v"), expiry: { lease: "used" } }, requestDeadline(node));
    cluster.host("n1").room = "low";
    const transact = vi.spyOn(node.replica(), "transact");
    await cluster.waitUntil(() => node.leaseExpiry.leases + node.ttlExpiry.size === 0);
    const batches = transact.mock.calls.map(([registers]) => registers).filter(({ length }) => length > 2);
    // Leases have their own timer.
    expect(batches.map(({ length }) => length).toSorted((a, b) => b - a)).toEqual([64, 37, 3]);
    expect(new Set(batches.flat())).toEqual(new Set([...records, "kv/small", ...empty.map((id) => leasePrefix + id)]));
    expect([await registersOf(node, leasePrefix), await registersOf(node, "kv/")]).toEqual([[], []]);
  });

  it("are each deleted only if they are as the countdown saw them", async () => {
    const node = (await startStoreCluster(["n1"])).node("n1");
    node.leaseExpiry.stop();
    node.ttlExpiry.stop();
    const marker: Lease = { ttlMs, registers: [] };
    const [collided = ""] = await storeRecords(node, 1, { successor: marker });
    const leases = ["same", "renewed", "attached"];
    for (const id of leases) await grantLease(node, { id, ttlMs }, requestDeadline(node));
    for (const key of ["kv/same", "kv/rewritten"]) await store(node, key, Buffer.from("v"), ttlTag(ttlMs));
    const registers = [collided, ...leases.map((id) => leasePrefix + id), "kv/same", "kv/rewritten"];
    const seen = (await Promise.all(registers.map((register) => read(node, register)))) as Current[];
    await renewLease(node, "renewed", requestDeadline(node));
    await put(node, { key: "k", value: Buffer.from("v"), expiry: { lease: "attached" } }, requestDeadline(node));
    await store(node, "kv/rewritten", Buffer.from("v"), ttlTag(ttlMs));
    const deleteExpired = createExpiredDeleter(node);
    const results = await Promise.all(registers.map((each, at) => deleteExpired(each, seen.at(at)!.revision, true)));
    const renewed = `${leasePrefix}renewed`;
    expect(registers.filter((_, at) => results[at] !== undefined)).toEqual([renewed, "kv/rewritten"]);
    expect(await registersOf(node, "kv/")).toEqual(["kv/rewritten"]);
    expect(await registersOf(node, leasePrefix)).toEqual([renewed, collided]);
    expect(parseLease((await read(node, collided))!)).toEqual(marker);
  });

  it("are deleted one by one after a conflict with another node's retries", async () => {
    const { nodes } = await startRoutedStoreCluster();
    const [expiring, retrying] = nodes;
    for (const node of nodes) node.ttlExpiry.stop();
    const registers = await storeRecords(expiring, 20);
    const seen = (await Promise.all(registers.map((each) => read(expiring, each)))) as Current[];
    const transact = vi.spyOn(expiring.replica(), "transact");
    const replay = () => ({ writes: new Map(), output: undefined });
    const retry = () => retrying.replica().transact([registers.at(0)!, "kv/k"], replay, requestDeadline(retrying));
    const keepRetrying = async (): Promise<void> => {
      for (let count = 0; count < 20; count++) await retry();
    };
    await retry();
    const deleteExpired = createExpiredDeleter(expiring);
    const deletions = registers.map((each, at) => deleteExpired(each, seen.at(at)!.revision, true));
    await Promise.all([keepRetrying(), ...deletions]);
    expect(transact.mock.settledResults[0]).toMatchObject({ type: "rejected", value: { reason: "OVERLOADED" } });
    expect(await registersOf(expiring, recordPrefix)).toEqual([]);
  });
});

it("voters expire a lease in the order of the SHA-256 of its register and their store id", async () => {
  const { nodes } = await startRoutedStoreCluster();
  for (let index = 0; index < 20; index++) {
    const register = leasePrefix + index;
    const hashes = nodes.map((node) =>
      createHash("sha256").update(`${register} ${node.replica().status().store}`).digest("hex"),
    );
    const expected = hashes.map((hash) => hashes.toSorted().indexOf(hash));
    expect(nodes.map((node) => createExpiryRanker(node)(register))).toEqual(expected);
  }
});
