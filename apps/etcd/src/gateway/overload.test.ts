import { beforeEach, describe, expect, it, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import { timers } from "../log/timing.ts";
import { methods } from "../wire/methods.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, bytes, call, put } from "./gateways.test-support.ts";

const key = bytes("k");
const sizes = { ringSize: 512, chunkBytes: 500, segmentBytes: 2_000 };
const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);
let cluster: TestCluster;
let a: Gateway;

beforeEach(async () => {
  cluster = new TestCluster();
  a = await cluster.open("a", { sizes });
});

describe.each([
  ["entries", 100],
  ["segments", 4_000],
])("while writes queue behind slow %s", (kind, delayMs) => {
  it.each([
    ["the only gateway", 1, 0],
    ["the writer", 3, 0],
    ["another gateway", 3, 2],
  ])("%s renews a lease and passes its health check promptly", async (_, count, index) => {
    const gateways = [a];
    while (gateways.length < count) gateways.push(await cluster.open(`g${gateways.length}`, { sizes }));
    const holder = gateways.at(index) as Gateway;
    const { id } = await call(holder, "leaseGrant", { ttl: 3 });
    cluster.writeDelayMs = (name) => (name.includes(kind) ? delayMs : 0);
    const request = methods.put.request.decode(methods.put.request.encode({ key, value: new Uint8Array(900) }));
    for (const { calls } of gateways) void Promise.allSettled(Array.from({ length: 100 }, () => calls.put(request)));
    for (let renewal = 0; renewal < 5; renewal++) {
      await advance(800);
      const startedAt = timers.now();
      expect(await call(holder, "leaseKeepAlive", { id })).toMatchObject({ ttl: 3 });
      expect(await settle(holder.checkHealth({ serializable: false }))).toBeUndefined();
      expect(timers.now() - startedAt).toBeLessThan(500);
    }
    expect(holder.metrics.queuedCommands).toBeGreaterThan(0);
  });
});

it("continuous renewals do not starve a large write", async () => {
  const { id } = await call(a, "leaseGrant", { ttl: 3 });
  const renewing = setInterval(() => void a.calls.leaseKeepAlive({ id }), 1);
  await advance(10);
  expect(await put(a, "k", 900)).toBe(2);
  clearInterval(renewing);
});

it("a backlog that exceeds the timeout does not make the written commands time out", async () => {
  cluster.writeDelayMs = (name) => (name.includes("entries") ? 500 : 0);
  const request = methods.put.request.decode(methods.put.request.encode({ key, value: new Uint8Array(900) }));
  let succeeded = 0;
  for (let index = 0; index < 300; index++) {
    a.calls.put(request).then(
      () => succeeded++,
      () => undefined,
    );
    await advance(100);
  }
  expect(succeeded).toBeGreaterThan(50);
});
