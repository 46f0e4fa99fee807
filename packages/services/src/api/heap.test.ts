import { operateMethod, services } from "@quorate/protos/codecs";
import type { NodeId } from "@quorate/replica";
import { expect, it, onTestFinished, vi } from "vitest";
import { hasMemoryForLimiter } from "../actors/effects/permits.ts";
import { renewWorkerLease } from "../actors/effects/worker-lease.ts";
import { planWith } from "../store/admission/gate.test-support.ts";
import { callBytes } from "../store/admission/heap.ts";
import { currentHealth } from "../cluster/health/checks.ts";
import { grantLease } from "../store/leases/lease.ts";
import { acquireLock, releaseLock } from "../store/locks/lock.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import { Deployment } from "./operations/deployment.ts";
import { holder } from "./operations/locks.ts";
import { inProcessConnection } from "./rpc/in-process.ts";
import { RpcServer } from "./rpc/server.ts";

const overloaded = { reason: "OVERLOADED", outcome: "not-applied" };

/** By default, the node has memory for ten waiting calls and five sessions. */
async function setUp(stateBytes = 20 * callBytes) {
  const memory = planWith({ connections: 15 * callBytes }, { stateBytes });
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const node = cluster.node("a");
  const warnings = () =>
    currentHealth(node)
      .problems.filter(({ unhealthy }) => !unhealthy)
      .map(({ message }) => message)
      .join();
  return { cluster, node, server: new RpcServer(node), warnings };
}

it("warns of waiting calls before it rejects them, keeps a reserve for workers, and takes their memory from watches", async () => {
  const { node, server, warnings } = await setUp();
  const watchBytesMax = () => node.replica().status().watchMemory!.bytesMax;
  const ample = watchBytesMax();
  const wait = (lane: "keys" | "control" = "keys") =>
    server.pipeline.invoke(
      node,
      { ...holder, lane },
      { name: "l", otherThan: 0, waitMs: 500 },
      { name: "wait", deadline: Infinity, isClosed: () => false },
    );
  const waits = Array.from({ length: 8 }, () => wait());
  expect(warnings()).toContain("waiting calls use 80%");
  waits.push(wait(), wait(), wait("control"));
  await expect(wait()).rejects.toMatchObject(overloaded);
  expect(watchBytesMax()).toBeLessThan(ample);
  await Promise.all(waits);
  expect([warnings(), watchBytesMax()]).toEqual(["", ample]);
});

it.each(["Stage", "Deploy", "Rollback"] as const)(
  "admits %s when waiting calls have reached their limit",
  async (name) => {
    const { node, server } = await setUp();
    for (let count = 0; count < 10; count++) node.heap.openCall();
    const operation = { ...Deployment[name], run: async () => node.heap.sessionUsage.bytes };
    const call = { name, deadline: Infinity, isClosed: () => false };
    expect(await server.pipeline.invoke(node, operation as never, { bundle: new Uint8Array() }, call)).toBe(callBytes);
  },
);

it("limits watch streams and sessions separately, and frees them with their connection", async () => {
  const { cluster, node, server } = await setUp();
  const connection = inProcessConnection(server);
  onTestFinished(() => connection.destroy());
  for (const [path, limit] of [
    [services.Watch.Watch.path, 10],
    [operateMethod.path, 5],
  ] as const) {
    const endings: unknown[] = [];
    for (let count = 0; count <= limit; count++)
      connection.call(path, undefined, { message: () => {}, ended: (ending) => endings.push(ending) });
    await cluster.sleep(100);
    expect(endings).toMatchObject([overloaded]);
  }
  connection.destroy();
  await cluster.sleep(100);
  expect(node.heap.usages.filter(({ bytes }) => bytes !== 0)).toEqual([]);
});

it("limits the held locks, but rejects neither a repeated acquisition nor a release", async () => {
  const { node, warnings } = await setUp(4_000);
  await grantLease(node, { id: "one", ttlMs: 60_000 }, Infinity);
  const acquire = (name: string) => acquireLock(node, { name, lease: "one", by: "", value: "" }, 0);
  for (const name of "abca") await acquire(name);
  await expect(acquire("d")).rejects.toMatchObject(overloaded);
  expect(warnings()).toContain("held locks");
  await releaseLock(node, { name: "a", lease: "one", by: "" });
  await expect(acquire("d")).resolves.toMatchObject({ ahead: 0 });
});

it("limits leases and calls together, but always admits a few calls", async () => {
  const { node, warnings } = await setUp(160 * callBytes);
  const leaseBytes = vi.spyOn(node.leaseExpiry.ages, "bytes", "get").mockReturnValue(150 * callBytes);
  const fillCalls = (count: number) => {
    const releases = Array.from({ length: count }, () => node.heap.openCall());
    expect(() => node.heap.openCall()).toThrow(expect.objectContaining(overloaded));
    return [...releases, node.heap.openCall(true)];
  };
  const grant = () => grantLease(node, { id: "one", ttlMs: 60_000 }, Infinity);
  const releases = fillCalls(50);
  await expect(grant()).rejects.toMatchObject(overloaded);
  expect(warnings()).toMatch(/waiting calls use 102%.*leases use 101%/);
  for (const release of releases) release();
  await grant();
  leaseBytes.mockReturnValue(200 * callBytes);
  fillCalls(10);
});

it("grants no lease for which another voter lacks the memory", async () => {
  const cluster = await VirtualCluster.of(["a", "b", "c"], {
    optionsOf: () => ({ memory: planWith({}, { stateBytes: 160 * callBytes }) }),
  });
  const [busy, idle] = [cluster.node("a"), cluster.node("b")];
  const releases = Array.from({ length: 80 }, () => busy.heap.openCall());
  vi.spyOn(idle.leaseExpiry.ages, "bytes", "get").mockReturnValue(120 * callBytes);
  const grant = () => idle.surveyor.update(idle).then(() => grantLease(idle, { id: "one", ttlMs: 60_000 }, Infinity));
  await expect(grant()).rejects.toMatchObject(overloaded);
  expect(currentHealth(idle).problems).toMatchObject([
    {
      message: expect.stringContaining("leases use 100% of another voter's limit"),
      advice: expect.stringContaining("give all voters more memory"),
    },
  ]);
  for (const release of releases) release();
  await expect(grant()).resolves.toMatchObject({ id: "one" });
});

it("grants leases although the witness has little memory", async () => {
  const cluster = await VirtualCluster.of(["a", "b"], {
    optionsOf: (name) => (name === "w" ? { memory: planWith({}, { stateBytes: 1 }) } : {}),
  });
  await cluster.start("w");
  const target = (name: string) => ({ node: name as NodeId, address: name });
  await cluster.reconfigure("a", ["a", "b", "w"], {
    target: [target("a"), target("b"), { ...target("w"), role: "witness" }],
  });
  const node = cluster.node("a");
  await node.surveyor.update(node);
  expect(node.surveyor.reports).toHaveLength(3);
  expect(node.heap.leaseBytesMax).toBe(Math.floor(1.25 * node.ttlBytesMax));
});

it("keeps a bounded reserve for workers and limiters when clients have used the memory for leases", async () => {
  const { node } = await setUp(160 * callBytes);
  const leaseBytes = vi.spyOn(node.leaseExpiry.ages, "bytes", "get").mockReturnValue(200 * callBytes);
  const startWorker = (key: string) => renewWorkerLease(node, { key, ttlMs: 60_000 }, Infinity);
  await expect(grantLease(node, { id: "one", ttlMs: 60_000 }, Infinity)).rejects.toMatchObject(overloaded);
  await startWorker("first");
  expect(hasMemoryForLimiter(node, "new")).toBe(true);
  leaseBytes.mockReturnValue(210 * callBytes);
  vi.spyOn(node.effects.limiters, "size", "get").mockReturnValue(1_024);
  await expect(startWorker("second")).rejects.toMatchObject(overloaded);
  expect(hasMemoryForLimiter(node, "new")).toBe(false);
});
