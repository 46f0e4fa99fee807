import { expect, it, vi } from "vitest";
import { defaultSizes } from "../log/storage.ts";
import { TestCluster, bytes, call, startCall } from "./gateways.test-support.ts";

it("keeps the shortest lease alive while the gateways pause for one that has died", async () => {
  const cluster = new TestCluster();
  const a = await cluster.open("a", { sizes: defaultSizes });
  const b = await cluster.open("b", { sizes: defaultSizes });
  await call(a, "leaseGrant", { id: 1n, ttl: 2 });
  const calls: Promise<unknown>[] = [];
  for (let elapsedMs = 0; elapsedMs < 7_000; elapsedMs += 50) {
    if (elapsedMs === 900)
      cluster.entries.set("etcd/test/log/turn", { value: bytes("gone"), revision: "1", version: 1 });
    if (elapsedMs % 700 === 0) calls.push(startCall(b, "leaseKeepAlive", { id: 1n }));
    calls.push(startCall(b, "put", { key: bytes("k") }));
    await vi.advanceTimersByTimeAsync(50);
  }
  await Promise.all(calls);
  expect(cluster.entries.has("etcd/test/log/turn")).toBe(false);
  expect(await call(b, "leaseKeepAlive", { id: 1n })).toMatchObject({ ttl: 2 });
});
