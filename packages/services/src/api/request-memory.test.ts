import { services } from "@quorate/protos/codecs";
import { expect, it } from "vitest";
import { anyUser } from "../store/auth/context.ts";
import { deadlineExceededError } from "../store/base/context.ts";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import type { Operation } from "./operation.ts";
import { estimateRequestMemory } from "./request-memory.ts";
import { RpcServer } from "./rpc/server.ts";

const [shortKey, longKey] = ["k", "k".repeat(1_024)];
const queuedBytesMax = 10 * estimateRequestMemory({ key: shortKey }, 0);

/** Starts a node that has memory for ten requests with short keys. Each request takes 100 ms. */
async function start() {
  const budget = { bytesMax: 2 ** 20, waitingMax: 1_000 };
  const budgets = { arriving: budget, answering: budget, queuedBytesMax };
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ budgets }) });
  const node = cluster.node("a");
  const { pipeline } = new RpcServer(node);
  const running = { now: 0, peak: 0 };
  const slow: Operation<object, void> = {
    permission: () => anyUser,
    async run() {
      running.peak = Math.max(running.peak, ++running.now);
      await cluster.sleep(100);
      running.now--;
    },
  };
  const call = (input: object, timeoutMs = 5_000, name = "get", bytes = 0) =>
    pipeline.invoke(node, slow, input, { name, deadline: node.clock.now() + timeoutMs, isClosed: () => false }, bytes);
  return { cluster, node, pipeline, call, running };
}

it.each([
  [shortKey.length, 10],
  [longKey.length, 5],
])("R28: requests with keys of %i characters run %i at a time, and the others wait", async (length, count) => {
  const { node, call, running } = await start();
  await Promise.all(Array.from({ length: 2 * count }, () => call({ key: "k".repeat(length) })));
  expect([running.peak, node.bulk.requests.usage.bytes]).toEqual([count, 0]);
});

it("rejects requests at once if as many are waiting as are running", async () => {
  const { call } = await start();
  const calls = Array.from({ length: 20 }, () => call({ key: shortKey }));
  await expect(call({ key: shortKey })).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  await Promise.all(calls);
});

it("a renewal does not wait for memory, and a request that has waited for half its time is not applied", async () => {
  const { node, call, running } = await start();
  const calls = Array.from({ length: 10 }, () => call({ key: shortKey }));
  calls.push(call({ key: shortKey }, 5_000, services.Lease.KeepAlive.path));
  await expect(call({ key: shortKey }, 150)).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  await Promise.all(calls);
  expect([running.peak, node.bulk.requests.usage.bytes]).toEqual([11, 0]);
});

it("R28: a request that has timed out keeps its memory for a second, because its round continues", async () => {
  const { cluster, node, pipeline } = await start();
  const timesOut: Operation<object, void> = {
    permission: () => anyUser,
    run: () => cluster.sleep(20).then(() => Promise.reject(deadlineExceededError())),
  };
  const call = { name: "put", deadline: node.clock.now() + 20, isClosed: () => false };
  await expect(pipeline.invoke(node, timesOut, { key: shortKey }, call)).rejects.toMatchObject({ outcome: "unknown" });
  expect(node.bulk.requests.usage.bytes).toBe(queuedBytesMax / 10);
  await cluster.sleep(1_000);
  expect(node.bulk.requests.usage.bytes).toBe(0);
});

it("R28: large requests that wait for an upload's memory do not keep the upload from running", async () => {
  const { node, call } = await start();
  const { bytesMax } = node.arriving.usage;
  // REST and unary gRPC reserve the memory for a request before they read it.
  expect(node.arriving.tryTake(bytesMax)).toBe(true);
  const large = Array.from({ length: 10 }, () => call({ key: shortKey }, 5_000, "put", 20_000));
  await call({ key: shortKey });
  node.arriving.give(bytesMax);
  await Promise.all(large);
  expect([node.arriving.usage.bytes, node.bulk.requests.usage.bytes]).toEqual([0, 0]);
});

it("returns the memory for a large input if the request is then rejected", async () => {
  const { node, call } = await start();
  const calls = Array.from({ length: 10 }, () => call({ key: shortKey }));
  await expect(call({ key: shortKey }, 150, "put", 20_000)).rejects.toMatchObject({ reason: "OVERLOADED" });
  expect(node.arriving.usage.bytes).toBe(0);
  await Promise.all(calls);
});

it.each([
  { machine: "m", id: "i" },
  { success: [{ machine: "m" }] },
  { txn: { failure: [{ execute: { machine: "m" } }] } },
])("R30: a request for a key does not wait for many like %j", async (input) => {
  const { node, call } = await start();
  const calls = Array.from({ length: 12 }, () => call(input));
  const startedAt = node.clock.now();
  await call({ key: shortKey });
  expect(node.clock.now() - startedAt).toBeLessThan(150);
  await Promise.all(calls);
});

it("counts each register that a list or a transaction names", () => {
  const steps = [{ key: longKey }, { key: "", id: longKey }];
  const inputs = [{ keys: [longKey, longKey] }, { compare: steps, success: steps }, { txn: { failure: steps } }];
  const [none, one] = [estimateRequestMemory(undefined, 0), estimateRequestMemory({ key: longKey }, 0)];
  for (const input of inputs) expect(estimateRequestMemory(input, 0) - none).toBe(2 * (one - none));
});
