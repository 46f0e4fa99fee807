import { type Client } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { startGrpcServer } from "./server.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

let client: Client;
let other: Client;

beforeEach(async () => {
  const node = memoryNode(new MemoryReplica());
  const url = `http://127.0.0.1:${(await startGrpcServer(node)).port}`;
  onTestFinished(() => node.stop());
  [client, other] = [connectClient(url), connectClient(url)];
});

describe("a lock", () => {
  it("removes a waiter from its queue when the wait times out or is cancelled", async () => {
    await using held = await client.lock("job");
    await expect(other.lock("job", { timeoutMs: 50 })).rejects.toMatchObject({
      reason: "LOCKED",
      outcome: "not-applied",
    });
    const stop = new AbortController();
    const waiting = other.lock("job", { signal: stop.signal });
    stop.abort();
    await expect(waiting).rejects.toMatchObject({ reason: "CANCELLED" });
    await held.release();
    expect((await other.lock("job", { timeoutMs: hangMs })).fence).toBeGreaterThan(held.fence);
  });

  it("notifies its holder when the lease is revoked, and passes to the next waiter", async () => {
    const lock = await client.lock("job", { ttlMs: 1_000 });
    const leases: string[] = [];
    for await (const id of client.leases.list()) leases.push(id);
    const next = other.lock("job");
    await client.leases.revoke(leases[0] ?? "");
    expect((await next).fence).toBe(lock.fence + 1);
    await eventually(() => expect(lock.signal.aborted).toBe(true));
    expect(lock.signal.reason).toMatchObject({ reason: "LEASE_LOST" });
  });
});
