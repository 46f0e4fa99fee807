import { expect, it, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, bytes, call, startCall, unreachable } from "./gateways.test-support.ts";

const name = bytes("job");

/** Lease 1 holds the lock, and lease 2 waits for it at gateway b. */
async function openContended() {
  const cluster = new TestCluster();
  const [a, b] = [await cluster.open("a"), await cluster.open("b")];
  for (const id of [1n, 2n, 3n]) await call(a, "leaseGrant", { id, ttl: 1_000 });
  const { key } = await call(a, "lock", { name, lease: 1n });
  const caller = new AbortController();
  const waiting = startCall(b, "lock", { name, lease: 2n }, caller).then(() => "acquired", String);
  await vi.advanceTimersByTimeAsync(100);
  const isolate = (isIsolated: boolean): void => {
    cluster.failure = (step) => (isIsolated && step.startsWith("b ") ? unreachable : undefined);
  };
  return { a, b, key, caller, waiting, isolate };
}

async function queueAt(gateway: Gateway): Promise<string[]> {
  const { kvs } = await call(gateway, "range", { key: name, rangeEnd: bytes("\0") });
  return kvs.map(({ key }) => String(key));
}

it("skips a waiter whose lease has ended, without passing the holder", async () => {
  const { a, b, key, waiting } = await openContended();
  const acquired = vi.fn<() => void>();
  const third = startCall(b, "lock", { name, lease: 3n }).then(acquired);
  await call(a, "leaseRevoke", { id: 2n });
  expect(await settle(waiting)).toContain("session is expired");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(acquired).not.toHaveBeenCalled();
  await call(a, "unlock", { key });
  await settle(third);
  expect([await queueAt(a), b.metrics.watchers]).toEqual([["job/3"], 0]);
});

it("removes a waiter that was cancelled during an outage", async () => {
  const { a, caller, isolate } = await openContended();
  isolate(true);
  caller.abort();
  await vi.advanceTimersByTimeAsync(10_000);
  isolate(false);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await queueAt(a)).toEqual(["job/1"]);
});

it("keeps the lock of a retry when the first attempt is cancelled late", async () => {
  const { a, key, caller, isolate } = await openContended();
  isolate(true);
  caller.abort();
  await call(a, "unlock", { key });
  await call(a, "lock", { name, lease: 2n });
  isolate(false);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await queueAt(a)).toEqual(["job/2"]);
});

it("keeps the lock when an attempt that was written later is cancelled late", async () => {
  const { a, b, key, caller, isolate } = await openContended();
  const retry = startCall(a, "lock", { name, lease: 2n });
  await vi.advanceTimersByTimeAsync(100);
  const late = startCall(b, "lock", { name, lease: 2n }, caller).catch(String);
  await vi.advanceTimersByTimeAsync(100);
  isolate(true);
  caller.abort();
  await call(a, "unlock", { key });
  await settle(Promise.all([retry, late]));
  isolate(false);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await queueAt(a)).toEqual(["job/2"]);
});

it("fails a waiter when its gateway closes", async () => {
  const { b, waiting } = await openContended();
  await settle(b.close());
  expect(await waiting).toContain("server stopped");
});

it("fails a campaign whose lease expires, and repeats one whose key was deleted", async () => {
  const a = await new TestCluster().open("a");
  await call(a, "leaseGrant", { id: 1n, ttl: 1_000 });
  await call(a, "leaseGrant", { id: 2n, ttl: 2 });
  await call(a, "campaign", { name, lease: 1n });
  await expect(call(a, "campaign", { name, lease: 2n })).rejects.toThrow("session is expired");
  await call(a, "deleteRange", { key: bytes("job/1") });
  await call(a, "campaign", { name, lease: 1n });
  expect(await queueAt(a)).toEqual(["job/1"]);
});
