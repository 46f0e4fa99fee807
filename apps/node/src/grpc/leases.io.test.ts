import { type Client } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { endLease } from "@quorate/services/store/leases/lease";
import { acquireLock, readHolder } from "@quorate/services/store/locks/lock";
import { startGrpcServer } from "./server.test-support.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import { connectClient } from "../integration/client.test-support.ts";

let client: Client;
let other: Client;
let node: RequestContext;

beforeEach(async () => {
  node = memoryNode(new MemoryReplica());
  const url = `http://127.0.0.1:${(await startGrpcServer(node)).port}`;
  onTestFinished(() => node.stop());
  [client, other] = [connectClient(url), connectClient(url)];
});

const notAppliedError = (reason: string) => expect.objectContaining({ reason, outcome: "not-applied" });

async function collectIds(ids: AsyncIterable<string>): Promise<string[]> {
  const all: string[] = [];
  for await (const id of ids) all.push(id);
  return all;
}

describe("a lease", () => {
  it("can be granted, renewed, inspected, listed and revoked, and revoking it twice is harmless", async () => {
    const { id } = await client.leases.grant(600_000);
    expect(await client.leases.keepAlive(id)).toBe(600_000);
    const shown = { ttlMs: 600_000, keys: [] };
    const status = await client.leases.status(id);
    expect(status).toMatchObject(shown);
    expect(status.remainingMs).toBeGreaterThan(600_000 - hangMs);
    expect(await collectIds(client.leases.list())).toEqual([id]);
    expect([await client.leases.revoke(id), await client.leases.revoke(id)]).toEqual([true, false]);
    await expect(client.leases.keepAlive(id)).rejects.toEqual(notAppliedError("LEASE_NOT_FOUND"));
    await expect(client.leases.status(id)).rejects.toEqual(notAppliedError("LEASE_NOT_FOUND"));
  });

  it("deletes its keys when revoked, except those overwritten without the lease", async () => {
    const { id } = await client.leases.grant(600_000);
    for (const key of ["a", "b", "c"]) expect((await client.put(key, key, { lease: id })).created).toBe(true);
    await client.put("b", "kept");
    await client.delete("c");
    await client.put("c", "another one");
    expect((await client.leases.status(id)).keys).toEqual(["a"]);
    await client.leases.revoke(id);
    const values = await Promise.all(["a", "b", "c"].map(async (key) => (await client.get(key))?.value));
    expect(values.map((value) => value && Buffer.from(value).toString())).toEqual([undefined, "kept", "another one"]);
    await expect(client.put("d", "", { lease: id })).rejects.toEqual(notAppliedError("LEASE_NOT_FOUND"));
    expect(await client.get("d")).toBeUndefined();
  });

  it("that is created implicitly for a key's TTL is replaced on each write and is not listed", async () => {
    const first = await client.put("a", "1", { ttlMs: 90_000 });
    const second = await client.put("a", "2", { ttlMs: 60_000 });
    expect([first.version, second.version]).toEqual([1, 2]);
    expect((await client.get("a"))?.revision).toBe(second.revision);
    expect(await collectIds(client.leases.list())).toEqual([]);
    expect(node.ttlExpiry.size).toBe(1);
  });

  it("is not expired by a node that read it before a renewal", async () => {
    const { id } = await client.leases.grant(600_000);
    const register = `time/lease/${id}`;
    const seen = (await node.replica().read(register, 1e9))?.revision;
    await client.leases.keepAlive(id);
    expect(await endLease(node, register, seen, 1e9)).toMatchObject({ kind: "renewed" });
    const now = (await node.replica().read(register, 1e9))?.revision;
    expect(await endLease(node, register, now, 1e9)).toEqual({ kind: "ended" });
    expect(await endLease(node, register, now, 1e9)).toEqual({ kind: "gone" });
  });

  it.each([
    ["a TTL below one second", () => client.leases.grant(999)],
    ["a TTL above one day", () => client.put("a", "", { ttlMs: 86_400_001 })],
    ["a TTL that is not a number", () => client.leases.grant(Number.NaN)],
    ["a malformed lease ID", () => client.leases.keepAlive("a/b")],
    ["the ID of a key's internal TTL lease", () => client.leases.revoke("~x")],
    ["an empty lock name", () => client.lock("")],
  ])("request is rejected with INVALID_ARGUMENT for %s", async (_, call) => {
    await expect(call()).rejects.toEqual(notAppliedError("INVALID_ARGUMENT"));
  });

  it("batches concurrent puts into few transactions, preserves their order, and rejects those beyond its key limit", async () => {
    const { id } = await client.leases.grant(60_000);
    const replica = node.replica();
    const transact: typeof replica.transact = replica.transact.bind(replica);
    // Simulate network latency, so that other puts arrive in the meantime.
    const slow = vi.spyOn(replica, "transact").mockImplementation(async (...args) => {
      await new Promise((resolve) => setTimeout(resolve, 10));
      return transact(...args);
    });
    const keys = Array.from({ length: 1_005 }, (_, index) => `k${index}`);
    const written = await Promise.allSettled(keys.map((key) => client.put(key, "first", { lease: id })));
    expect(written.filter(({ status }) => status === "fulfilled")).toHaveLength(1_000);
    const rejections = written.flatMap((one) => (one.status === "rejected" ? [one.reason as unknown] : []));
    expect(rejections).toEqual(Array.from({ length: 5 }, () => notAppliedError("INVALID_ARGUMENT")));
    expect(slow.mock.calls.length).toBeLessThan(100);
    const again = await Promise.all(["2", "3", "4"].map((value) => client.put("k0", value, { lease: id })));
    expect(again.map(({ version, created }) => [version, created])).toEqual(
      [2, 3, 4].map((version) => [version, false]),
    );
    const entry = await client.get("k0");
    expect([entry?.revision, entry && Buffer.from(entry.value).toString()]).toEqual([again[2]?.revision, "4"]);
  });

  it("holds at most 1,000 keys", async () => {
    const { id } = await client.leases.grant(60_000);
    await Promise.all(Array.from({ length: 1_000 }, (_, index) => client.put(`k${index}`, "", { lease: id })));
    await client.put("k999", "again", { lease: id });
    await expect(client.put("one more", "", { lease: id })).rejects.toMatchObject({
      reason: "INVALID_ARGUMENT",
      retryable: false,
      metadata: { limit: "1000" },
    });
    // Keys that were deleted or overwritten without the lease do not count toward the limit.
    await client.delete("k0");
    await client.put("k1", "kept");
    await client.put("one more", "", { lease: id });
    expect((await client.leases.status(id)).keys).toHaveLength(999);
    await client.leases.revoke(id);
    expect(await client.get("k0")).toBeUndefined();
  });
});

describe("a lock", () => {
  it("is granted to one client at a time, in arrival order, with increasing fencing tokens", async () => {
    const order: number[] = [];
    const first = await client.lock("job", { ttlMs: 600_000 });
    const rest = [1, 2, 3].map(async (turn) => {
      const lock = await (turn % 2 === 0 ? client : other).lock("job", { ttlMs: 600_000 });
      order.push(turn, lock.fence);
      await lock.release();
    });
    await eventually(async () => expect((await node.replica().read("time/lock/job", 1e9))?.version).toBeGreaterThan(4));
    expect(order).toEqual([]);
    await first.release();
    await Promise.all(rest);
    expect(order.filter((_, index) => index % 2 === 1)).toEqual([2, 3, 4]);
    await using last = await client.lock("job", { ttlMs: 600_000 });
    expect(last.fence).toBe(5);
  });

  it("skips queued waiters whose leases have ended", async () => {
    await using _held = await client.lock("job", { ttlMs: 600_000 });
    const ids = await Promise.all(Array.from({ length: 100 }, async () => (await client.leases.grant(60_000)).id));
    const enqueueWaiter = (index: number) => {
      const waiter = { name: "job", lease: ids[index % ids.length] ?? "", by: String(index), value: "" };
      return acquireLock(node, waiter, 0);
    };
    for (let index = 0; index < 1_000; index++) await enqueueWaiter(index);
    await expect(enqueueWaiter(1_000)).rejects.toMatchObject({ reason: "OVERLOADED" });
    await Promise.all(ids.map((id) => client.leases.revoke(id)));
    const next = other.lock("job", { ttlMs: 600_000 });
    await eventually(async () =>
      expect((await readHolder(node, { name: "job", otherThan: undefined }, 0)).waiting).toBeLessThan(400),
    );
    const before = (await node.replica().read("time/lock/job", 1e9))?.version ?? 0;
    await _held.release();
    expect((await next).fence).toBe(1_002);
    // The release takes one write, and removing the dead waiters takes one or two more.
    expect((await node.replica().read("time/lock/job", 1e9))?.version).toBeLessThanOrEqual(before + 3);
  });

  it("aborts its signal when the holder's client is closed", async () => {
    const lock = await client.lock("job", { ttlMs: 600_000 });
    expect(lock.signal.aborted).toBe(false);
    client.close();
    expect(lock.signal.aborted).toBe(true);
  });
});

it("an election is a lock whose holder publishes a value to observers", async () => {
  const election = other.election("scheduler");
  expect(await election.leader()).toBeUndefined();
  const stop = new AbortController();
  const seen = election.observe({ signal: stop.signal });
  expect(await seen.next()).toEqual({ done: false, value: undefined });
  const a = await client.election("scheduler").campaign("http://a", { ttlMs: 600_000 });
  expect((await seen.next()).value).toEqual({ fence: a.fence, proposal: "http://a" });
  const b = other.election("scheduler").campaign("http://b", { ttlMs: 600_000 });
  await eventually(async () =>
    expect((await readHolder(node, { name: "scheduler", otherThan: undefined }, 0)).waiting).toBe(1),
  );
  await a.resign();
  expect((await seen.next()).value).toMatchObject({ proposal: "http://b" });
  await expect(client.lock("scheduler", { timeoutMs: 0 })).rejects.toEqual(notAppliedError("LOCKED"));
  await (await b).resign();
  stop.abort();
});
