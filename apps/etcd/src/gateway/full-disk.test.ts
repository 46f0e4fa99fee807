import { expect, it, onTestFinished, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, call, put } from "./gateways.test-support.ts";

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const leasesAt = async (gateway: Gateway) => (await call(gateway, "leaseLeases", {})).leases.map(({ id }) => id);

async function openTwo() {
  const cluster = new TestCluster();
  const [a, b] = [await cluster.open("a"), await cluster.open("b")];
  onTestFinished(async () => void (await settle(Promise.all([a.close(), b.close()]))));
  await advance(1_000);
  return { cluster, a, b };
}

it("E5: a lease that is renewed on full disks lasts a whole TTL from then, at every gateway", async () => {
  const { cluster, a, b } = await openTwo();
  for (const id of [1n, 2n]) await call(a, "leaseGrant", { id, ttl: 20 });
  await advance(10_000);
  cluster.areDisksFull = true;
  for (let renewals = 0; renewals < 10; renewals++) {
    await advance(6_000);
    expect(await call(a, "leaseKeepAlive", { id: 1n })).toMatchObject({ id: 1n, ttl: 20 });
  }
  await expect(put(a, "k")).rejects.toThrow("database space exceeded");
  expect(await call(a, "leaseKeepAlive", { id: 3n })).toMatchObject({ ttl: 0 });
  // The other gateway has counted half of the TTL, and knows nothing of the renewals.
  await settle(a.close());
  cluster.areDisksFull = false;
  await advance(19_500);
  expect(await leasesAt(b)).toContain(1n);
  await advance(6_000);
  expect(await leasesAt(b)).toEqual([]);
});

it("E5: on full disks, a gateway does not renew a lease that may be due elsewhere", async () => {
  const { cluster, a, b } = await openTwo();
  await call(a, "leaseGrant", { id: 1n, ttl: 20 });
  cluster.areDisksFull = true;
  await expect(call(b, "leaseKeepAlive", { id: 1n })).rejects.toThrow("database space exceeded");
  await advance(18_000);
  await expect(call(a, "leaseKeepAlive", { id: 1n })).rejects.toThrow("database space exceeded");
});
