// @isolated: replaces globals
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { withPrefix } from "../encoding/keys.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { Staging } from "./staging.ts";
import { recordWatch } from "./watching.test-support.ts";

const overloaded = { reason: "OVERLOADED", outcome: "not-applied" };

/** Starts a node whose watches may hold about 220 keys. */
async function setUp() {
  const cluster = await startVirtualCluster([], 1);
  onTestFinished(() => cluster.close());
  const limit = { bytes: 100_000 };
  const node = await cluster.start("a", { watchBytesMax: () => limit.bytes });
  await node.replica.form();
  const keysOf = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => prefix + index);
  const fill = (prefix: string, count: number) =>
    Promise.all(keysOf(prefix, count).map((key) => cluster.put(node, key, key)));
  const clear = (prefix: string, count: number) =>
    Promise.all(keysOf(prefix, count).map((key) => cluster.remove(node, key)));
  const watch = async (prefix: string) => {
    const recorder = recordWatch(node, prefix);
    await cluster.until("an outcome", () => recorder.error !== undefined || recorder.eventLog.includes("synced"));
    return recorder;
  };
  return { cluster, node, limit, fill, clear, watch, memory: () => node.replica.status().watchMemory };
}

describe("the memory limit of watches", () => {
  it("rejects a new watch rather than a larger established one, and scans again only when there is room", async () => {
    const { node, fill, watch, memory } = await setUp();
    await Promise.all([fill("a/", 150), fill("b/", 100)]);
    const established = await watch("a/");
    expect((await watch("b/")).error).toMatchObject(overloaded);
    expect([established.error, established.state.get("a/0"), memory()?.isRejecting]).toEqual([undefined, "a/0", true]);
    expect(() => node.replica.watch(withPrefix("b/"))).toThrow("watch a narrower prefix");
    established.watch.close();
    expect((await watch("b/")).state.size).toBe(100);
  });

  it("ends the largest watch when the ranges grow, and rejects no write", async () => {
    const { cluster, fill, watch } = await setUp();
    const [small, large] = [await watch("a/"), await watch("b/")];
    for (let part = 0; part < 30; part++) await fill(`b/${part}/`, 10);
    await fill("a/", 1);
    await cluster.until("the event", () => small.state.size === 1);
    expect(large.error).toMatchObject(overloaded);
  });

  it("counts each watcher until it closes", async () => {
    const { node, memory } = await setUp();
    const watches: { close(): void }[] = [];
    expect(() => {
      while (watches.length < 100) watches.push(node.replica.watch(withPrefix("a/")));
    }).toThrow(expect.objectContaining(overloaded));
    expect(watches.length).toBeGreaterThan(10);
    for (const each of watches) each.close();
    expect(memory()?.bytes).toBe(0);
  });

  it("counts the proposed deletions of a range before it admits another watcher", async () => {
    const { node, memory, watch } = await setUp();
    await watch("a/");
    const { bytes, bytesMax } = memory()!;
    const staged = vi.spyOn(Staging.prototype, "bytes", "get").mockReturnValue(bytesMax - bytes);
    onTestFinished(() => staged.mockRestore());
    expect(() => node.replica.watch(withPrefix("a/"))).toThrow(expect.objectContaining(overloaded));
  });

  it("lets a watch that was ended for its deleted keys resume once they are collected", async () => {
    const { cluster, node, fill, clear, watch } = await setUp();
    const queue = await watch("q/");
    for (let part = 0; part < 30; part++) await fill(`q/${part}/`, 10).then(() => clear(`q/${part}/`, 10));
    expect(queue.error).toMatchObject(overloaded);
    await cluster.until("garbage collection", () => node.replica.status().registers < 10, 20_000);
    expect((await watch("q/")).eventLog).toEqual(["synced"]);
  });

  it("ends an idle watch after the limit has fallen", async () => {
    const { cluster, limit, watch } = await setUp();
    const idle = await watch("a/");
    limit.bytes = 1_000;
    await cluster.pause(6_000);
    expect(idle.error).toMatchObject(overloaded);
  });
});

describe("watchers that wake together", () => {
  it("take their batches in separate event loop iterations", async () => {
    const { cluster, node, fill } = await setUp();
    await fill("a/", 20);
    const order: string[] = [];
    const read = async (): Promise<void> => {
      await node.replica.watch({ ...withPrefix("a/"), keysOnly: true }).next();
      order.push("batch");
      cluster.clock.defer(() => order.push("sent"));
    };
    await Promise.all(Array.from({ length: 10 }, read));
    expect(order.join()).not.toContain("batch,batch,batch");
  });

  it("build no batch until their connection has space", async () => {
    const { cluster, node } = await setUp();
    let space: Promise<void> | undefined;
    const { eventLog } = recordWatch(node, "k", { waitForSpace: () => space });
    await cluster.until("synced", () => eventLog.length === 1);
    space = cluster.pause(1_000).then(() => (space = undefined));
    for (const value of "123") await cluster.put(node, "k", value).then(() => cluster.pause(100));
    await cluster.until("the event", () => eventLog.length > 1);
    expect(eventLog).toEqual(["synced", "k=3"]);
  });
});
