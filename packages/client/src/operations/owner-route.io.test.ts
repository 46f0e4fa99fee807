import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { describe, expect, it, vi } from "vitest";
import type { Client, ConnectOptions } from "../client.ts";
import { type FakeNode, NodeRejection } from "../fake-node.test-support.ts";
import { connectTo, startFakeNodes } from "../harness.test-support.ts";
import { ownerHintTtlMs } from "../limits.ts";

/**
 * Starts three members and connects a client to the first, whose responses name the second as the owner of the keys.
 */
async function startCluster(options: Omit<ConnectOptions, "endpoints"> = {}) {
  useEventLoopClock();
  const all = await startFakeNodes(3);
  const [preferred, owner, third] = all;
  for (const node of all) node.members = all.map(({ name, url }) => ({ name, peerUrl: url }));
  preferred.ownerUrl = owner.url;
  return { home: preferred, owner, third, client: connectTo([preferred], { directWrites: true, ...options }) };
}

async function putUntil(client: Client, isDone: () => boolean): Promise<void> {
  for (let puts = 0; !isDone(); puts++) {
    expect(puts).toBeLessThan(2_000);
    await client.put("k", "v");
  }
}

async function putUntilRoutedTo(client: Client, node: FakeNode): Promise<void> {
  const before = node.callCount("Put");
  await putUntil(client, () => node.callCount("Put") > before);
}

/** Sends several times as many puts as the client needs to switch to a suggested owner. */
async function putMany(client: Client): Promise<void> {
  for (let puts = 0; puts < 60; puts++) await client.put("k", "v");
}

describe("a node's hint that another member is the preferred proposer (owner) of the keys", () => {
  it("redirects writes to the owner, but not reads", async () => {
    const { home: preferred, owner, client } = await startCluster();
    await putUntilRoutedTo(client, owner);
    await client.delete("k");
    await client.compareAndSet("k", { absent: true }, "v");
    await client.get("k");
    expect([owner.callCount("Delete"), owner.callCount("CompareAndSet"), owner.callCount("Get")]).toEqual([1, 1, 0]);
    expect(preferred.callCount("Get")).toBe(1);
  });

  it("is not replaced by other hints until it expires", async () => {
    const { home: preferred, owner, third, client } = await startCluster();
    await putUntilRoutedTo(client, owner);
    preferred.ownerUrl = third.url;
    for (let elapsedMs = 0; elapsedMs < 3_000; elapsedMs += 100) {
      await Promise.all([client.put("k", "v"), client.get("k")]);
      vi.advanceTimersByTime(100);
    }
    expect(third.calls).toEqual([]);
    for (let elapsedMs = 0; elapsedMs < ownerHintTtlMs; elapsedMs += 500) {
      await client.put("k", "v");
      vi.advanceTimersByTime(500);
    }
    await putUntilRoutedTo(client, third);
  });

  it("is dropped when the owner suggests a third node, which the client does not follow", async () => {
    const { home: preferred, owner, third, client } = await startCluster();
    await putUntilRoutedTo(client, owner);
    [preferred.ownerUrl, owner.ownerUrl] = ["", third.url];
    for (let elapsedMs = 0; elapsedMs < 2_000; elapsedMs += 100) {
      await client.put("k", "v");
      vi.advanceTimersByTime(100);
    }
    const before = preferred.callCount("Put");
    await putMany(client);
    expect([preferred.callCount("Put") - before, third.calls]).toEqual([60, []]);
  });

  it("is ignored if it names a node that is not a member", async () => {
    const { home: preferred, owner, client } = await startCluster();
    preferred.members = preferred.members.filter(({ name }) => name !== owner.name);
    await putMany(client);
    expect(owner.calls).toEqual([]);
  });

  it("is ignored by default", async () => {
    const { home: preferred, owner } = await startCluster();
    await putMany(connectTo([preferred, owner]));
    expect(owner.callCount("Put")).toBe(0);
  });

  it("is followed only to a configured endpoint if discovery is disabled", async () => {
    const { home: preferred, owner, client } = await startCluster({ discovery: false });
    await putMany(client);
    expect(owner.calls).toEqual([]);
    await putUntilRoutedTo(connectTo([preferred, owner], { discovery: false, directWrites: true }), owner);
  });

  it("never directs a write to a node of another cluster", async () => {
    const { owner, client } = await startCluster();
    owner.clusterId = "c2";
    await putUntil(client, () => owner.callCount("Status") > 0);
    await putMany(client);
    expect(owner.calls).toEqual(["Status"]);
  });

  it("delays no write if the owner does not respond", async () => {
    const { owner, client } = await startCluster();
    owner.paused = true;
    await putUntil(client, () => owner.callCount("Status") > 0);
    await putMany(client);
    expect(owner.calls).toEqual(["Status"]);
  });

  it("is abandoned when the owner rejects a write, which is retried at the preferred endpoint", async () => {
    const { home: preferred, owner, client } = await startCluster();
    owner.on["Put"] = () => Promise.reject(new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied"));
    await putUntilRoutedTo(client, owner);
    const before = preferred.callCount("Put");
    await putMany(client);
    expect([preferred.callCount("Put") - before, owner.callCount("Put")]).toEqual([60, 1]);
  });

  it("is followed again after the owner has restarted", async () => {
    const { home: preferred, owner, client } = await startCluster();
    await putUntilRoutedTo(client, owner);
    await owner.stop();
    await putUntilRoutedTo(client, preferred);
    await owner.restart();
    vi.advanceTimersByTime(5_000);
    await putUntilRoutedTo(client, owner);
  });
});
