import { withPrefix } from "@quorate/replica/internal";
import { describe, expect, it } from "vitest";
import {
  type StoreNode,
  type VirtualClusterOptions,
  startStoreCluster,
} from "../../testing/store-nodes.test-support.ts";
import { encodeContent, leasePrefix } from "./content.ts";
import { grantLease, renewLease, revokeLease, readLeaseStatus } from "./lease.ts";
import { acquireLock, readHolder } from "../locks/lock.ts";
import { putWithLease } from "./put.ts";

const mebibyte = 1024 * 1024;
const register = `${leasePrefix}l`;
const deadlineOf = (node: StoreNode): number => node.clock.now() + 5_000;

interface Shape {
  readonly keys: number;
  readonly keyBytes: number;
  readonly valueBytes: number;
}

/** One node with the lease `l`, which has keys of this shape and the lock `job`. */
async function start({ keys, keyBytes, valueBytes }: Shape, options?: VirtualClusterOptions) {
  const cluster = await startStoreCluster(["n1"], options);
  const node = cluster.node("n1");
  const put = (key: string, value = new Uint8Array(valueBytes)) =>
    putWithLease(node, { key, value, lease: "l" }, deadlineOf(node));
  await grantLease(node, { id: "l", ttlMs: 8_000 }, deadlineOf(node));
  await Promise.all(Array.from({ length: keys }, (_, index) => put(`${index}/`.padEnd(keyBytes, "k"))));
  await acquireLock(node, { name: "job", lease: "l", by: "", value: "" }, node.clock.now());
  const query = { ...withPrefix("kv/"), entriesMax: 1, bytesMax: mebibyte, keysOnly: true };
  const hasKeys = async () => (await node.replica().list(query, deadlineOf(node))).entries.length > 0;
  const isLocked = async () => (await readHolder(node, { name: "job", otherThan: undefined }, 0)).fence > 0;
  return { cluster, node, put, hasKeys, isLocked };
}

/** Collects the sizes of the groups in which a watch reports deletions. */
async function watchDeletionGroups(node: StoreNode): Promise<number[]> {
  const watch = node.replica().watch({ ...withPrefix("kv/"), keysOnly: true });
  while ((await watch.next())?.at(-1)?.kind !== "synced");
  const groups: number[] = [];
  const read = async (): Promise<void> => {
    let size = 0;
    for (let events = await watch.next(); events !== undefined; events = await watch.next()) {
      for (const { more } of events.filter((event) => event.kind === "delete")) {
        if (more === undefined) groups.push(size + 1);
        size = more === undefined ? 0 : size + 1;
      }
    }
  };
  read().catch(() => undefined);
  return groups;
}

describe("a lease at its size limits (R71)", () => {
  it.each([
    { how: "revoked", limit: mebibyte, keys: 1_000, keyBytes: 1_024, valueBytes: 8 },
    { how: "left to expire", limit: 64 * 1024, keys: 600, keyBytes: 32, valueBytes: 1_024 },
  ])("deletes $keys keys of $keyBytes bytes in one transaction when it is $how", async ({ how, limit, ...shape }) => {
    const options = { optionsOf: () => ({ valueBytesMax: limit }) };
    const { cluster, node, hasKeys, isLocked } = await start(shape, options);
    const groups = await watchDeletionGroups(node);
    if (how === "revoked") expect(await revokeLease(node, "l", deadlineOf(node))).toBe(true);
    else await cluster.sleep(7_000);
    await cluster.waitUntil(async () => !(await isLocked()));
    expect(await hasKeys()).toBe(false);
    await cluster.waitUntil(() => groups.length > 0);
    expect(groups).toEqual([shape.keys]);
  });

  it("completes the deletion of its values although that takes longer than a request may", async () => {
    const { cluster, node, hasKeys } = await start({ keys: 8, keyBytes: 8, valueBytes: mebibyte });
    const replica = node.replica();
    const transact = replica.transact.bind(replica);
    replica.transact = async (keys, transform, deadline) => {
      if (keys.length > 1) await cluster.sleep(6_000);
      return await transact(keys, transform, deadline);
    };
    expect([await revokeLease(node, "l", deadlineOf(node)), await hasKeys()]).toEqual([true, false]);
  });

  it("is not revoked by a slow call that began before it was granted again", async () => {
    const { node } = await start({ keys: 8, keyBytes: 8, valueBytes: mebibyte });
    const replica = node.replica();
    const transact = replica.transact.bind(replica);
    replica.transact = async (keys, transform, deadline) => {
      if (keys.length === 1) return await transact(keys, transform, deadline);
      replica.transact = transact;
      await transact([register], () => ({ writes: new Map([[register, undefined]]), output: 0 }), deadline);
      await grantLease(node, { id: "l", ttlMs: 8_000 }, deadlineOf(node));
      return await transact(keys, transform, deadline);
    };
    expect(await revokeLease(node, "l", deadlineOf(node))).toBe(false);
    expect(await readLeaseStatus(node, "l", deadlineOf(node))).toMatchObject({ keys: [] });
  });

  it("rejects keys whose names exceed 1 MiB as JSON, until deleted keys can be pruned", async () => {
    const options = { optionsOf: () => ({ valueBytesMax: 4_096 }) };
    const { node, put } = await start({ keys: 0, keyBytes: 0, valueBytes: 8 }, options);
    // JSON doubles the size of a quote.
    const keyAt = (index: number): string => `${index}/`.padEnd(1_024, '"');
    await Promise.all(Array.from({ length: 511 }, (_, index) => put(keyAt(index))));
    await expect(put(keyAt(511))).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", metadata: { field: "lease" } });
    await node.replica().change(`kv/${keyAt(0)}`, () => ({ kind: "delete", output: 0 }), deadlineOf(node));
    expect(await put(keyAt(511))).toMatchObject({ created: true });
  });

  it("splits a batch of puts that would exceed the size limit of a commit record", async () => {
    const options = { optionsOf: () => ({ valueBytesMax: 2 * mebibyte }) };
    const { node, put } = await start({ keys: 0, keyBytes: 0, valueBytes: 100_000 }, options);
    const registers = Array.from({ length: 980 }, (_, index) => `kv/old${index}`.padEnd(1_027, "k"));
    const payload = encodeContent({ ttlMs: 8_000, registers });
    await node.replica().change(register, () => ({ kind: "write", payload, output: 0 }), deadlineOf(node));
    const written = await Promise.all(Array.from({ length: 11 }, (_, index) => put(`new${index}`)));
    expect(written.filter(({ created }) => created)).toHaveLength(11);
  });
});

describe("a lease with more than 16 MiB of values (R71)", () => {
  /** Starts a revocation, which fails after it has deleted the first keys. */
  async function startInterruptedRevocation() {
    const started = await start({ keys: 17, keyBytes: 8, valueBytes: mebibyte });
    const { node } = started;
    const replica = node.replica();
    const transact = replica.transact.bind(replica);
    let calls = 0;
    replica.transact = (keys, transform, deadline) => transact(keys, transform, ++calls === 3 ? 0 : deadline);
    await expect(revokeLease(node, "l", deadlineOf(node))).rejects.toMatchObject({ outcome: "unknown" });
    replica.transact = transact;
    return started;
  }

  it("keeps its lock until its last key is gone, and accepts no renewal meanwhile", async () => {
    const { cluster, node, put, hasKeys, isLocked } = await startInterruptedRevocation();
    expect([await hasKeys(), await isLocked()]).toEqual([true, true]);
    const ended = { reason: "LEASE_NOT_FOUND" };
    await expect(renewLease(node, "l", deadlineOf(node))).rejects.toMatchObject(ended);
    await expect(put("late")).rejects.toMatchObject(ended);
    await expect(readLeaseStatus(node, "l", deadlineOf(node))).rejects.toMatchObject(ended);
    const granting = grantLease(node, { id: "l", ttlMs: 8_000 }, deadlineOf(node));
    await expect(granting).rejects.toMatchObject({ reason: "OVERLOADED" });
    // The cluster completes the revocation before the TTL is over.
    const startedAt = cluster.now();
    expect((await cluster.waitUntil(async () => !(await hasKeys()))) - startedAt).toBeLessThan(7_000);
    expect(await isLocked()).toBe(false);
  });

  it("can be revoked while the disks are full", async () => {
    const { cluster, node, hasKeys } = await start({ keys: 17, keyBytes: 8, valueBytes: mebibyte });
    cluster.host("n1").room = "low";
    expect([await revokeLease(node, "l", deadlineOf(node)), await hasKeys()]).toEqual([true, false]);
  });
});
