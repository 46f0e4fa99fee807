import { defaultReplicaLimits } from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { startVirtualCluster } from "@quorate/replica/test-support/virtual-cluster.test-support";
import { streamOf } from "@quorate/simulator/services";
import { expect, it, onTestFinished, vi } from "vitest";
import { renewWorkerLease } from "../actors/effects/worker-lease.ts";
import { createServices } from "../assembly/services.ts";
import { isPriorityRegister } from "../store/base/limits.ts";
import { checkReady } from "../cluster/health/readiness.ts";
import { grantLease, renewLease } from "../store/leases/lease.ts";
import { startServices } from "../testing/memory-cluster.test-support.ts";
import { silentLog as log } from "../testing/platform.test-support.ts";
import { compareAndSet, get, list, put, txn } from "./operations/kv.ts";
import { Pipeline } from "./pipeline.ts";

const value = new Uint8Array(100_000);

/** Starts a node whose disk takes 10 ms for each large value that it writes. */
async function startNode(pendingOperationsMax = 1_000) {
  const cluster = await startVirtualCluster([], 1);
  const { clock } = cluster;
  const store = createMemoryStore(createMemoryDisk());
  const write = store.write.bind(store);
  store.write = async (batch) => {
    await cluster.pause(1 + bytesIn(batch) / 10_000);
    return await write(batch);
  };
  const limits = { ...defaultReplicaLimits, pendingOperationsMax, hasPriority: isPriorityRegister };
  const services = createServices({ name: "n1", clock, random: streamOf(1), log });
  const node = await startServices(cluster, services, { store, limits });
  onTestFinished(async () => {
    node.stop();
    await cluster.close();
  });
  await node.replica().form();
  const call = { name: "load", deadline: clock.now() + 20_000, isClosed: () => false };
  await grantLease(node, { id: "held", ttlMs: 5_000 }, call.deadline);
  const keepAlive = () =>
    Promise.all([
      renewLease(node, "held", clock.now() + 1_000),
      renewWorkerLease(node, { key: "worker", ttlMs: 5_000 }, clock.now() + 1_000),
      checkReady(node, clock.now() + 1_000),
    ]);
  return { cluster, node, pipeline: new Pipeline(node), call, keepAlive };
}

function bytesIn(item: unknown): number {
  if (item instanceof Uint8Array) return item.length;
  if (typeof item !== "object" || item === null) return 0;
  const parts: unknown[] = item instanceof Map ? [...item.values()] : Object.values(item);
  return parts.reduce<number>((sum, part) => sum + bytesIn(part), 0);
}

const keys = (count: number): string[] => Array.from({ length: count }, (_, index) => `k${index}`);

it.for(["put", "compareAndSet", "txn"] as const)("renews leases promptly behind 300 large writes: %s", async (kind) => {
  const { cluster, node, pipeline, call, keepAlive } = await startNode();
  const write: (key: string) => Promise<unknown> = {
    put: (key: string) => pipeline.invoke(node, put, { key, value }, call),
    compareAndSet: (key: string) =>
      pipeline.invoke(node, compareAndSet, { key, value, expected: { kind: "absent" } }, call),
    txn: (key: string) =>
      pipeline.invoke(
        node,
        txn,
        { compare: [], success: [{ kind: "put", key, value }], failure: [], preview: false },
        call,
      ),
  }[kind];
  const load = Promise.allSettled(keys(300).map(write));
  await cluster.pause(100);
  await keepAlive();
  expect((await load).filter(({ status }) => status === "rejected")).toEqual([]);
});

it("queues a burst of lists in front of the replica, where they hold no memory that a read needs", async () => {
  const { cluster, node, pipeline, call } = await startNode();
  const scan = vi.spyOn(node.replica(), "snapshot");
  scan.mockImplementation(() => cluster.pause(100).then(() => ({ entries: [], next: undefined, mark: undefined })));
  const query = {
    prefix: "",
    after: "",
    mark: "",
    limit: 0,
    keys: [],
    keysOnly: false,
    reverse: false,
    snapshot: false,
  };
  const load = Promise.all(keys(200).map(() => pipeline.invoke(node, list, query, call)));
  await pipeline.invoke(node, get, { key: "absent" }, call);
  expect(scan).toHaveBeenCalledTimes(5);
  await load;
});

it("renews leases and stays ready at the limit of pending operations, within a bounded reserve", async () => {
  const { node, call, keepAlive } = await startNode(10);
  const writes = Promise.allSettled(keys(11).map((key) => put.run(node, { key, value: Uint8Array.of(1) }, call)));
  const reads = Promise.allSettled(keys(11).map((key) => node.replica().read(key, call.deadline)));
  const alive = keepAlive();
  const renewals = Promise.allSettled(keys(11).map(() => renewLease(node, "held", call.deadline)));
  await alive;
  for (const results of [writes, reads, renewals]) {
    expect((await results).at(-1)).toMatchObject({ reason: { reason: "OVERLOADED" } });
  }
});
