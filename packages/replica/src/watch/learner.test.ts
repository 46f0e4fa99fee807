import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { Frame } from "../api/frame.ts";
import { keyAfter } from "../encoding/keys.ts";
import { encodeText } from "../encoding/text.ts";
import { type TestNode, reconfigure, seededRandom } from "../test-support/cluster.test-support.ts";
import { wrapConnections } from "../test-support/latency.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { type WatchRecorder, recordWatch } from "./watching.test-support.ts";

let cluster: VirtualCluster;
let [a, b, c] = [] as unknown as [TestNode, TestNode, TestNode];
beforeEach(async () => {
  // Small pages make a range span several of them, and a short settle time gets deleted keys collected quickly.
  cluster = await startVirtualCluster(["a", "b", "c"], 22, { limits: { pageEntriesMax: 7, settleMs: 200 } });
  [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
});
afterEach(() => cluster.close());

const keyAt = (index: number) => `x${String(index).padStart(2, "0")}`;
const keys = Array.from({ length: 20 }, (_, index) => keyAt(index));

const watchUntilSynced = async (node: TestNode, prefix = "x"): Promise<WatchRecorder> => {
  const seen = recordWatch(node, prefix);
  await cluster.until("the synced event", () => seen.eventLog.includes("synced"));
  return seen;
};

/** Returns each key with its current revision, according to a list request. */
const listRevisions = async (node: TestNode) => {
  const query = { from: "x", end: "y", entriesMax: 1_000, bytesMax: 1_000_000 };
  const { entries } = await node.replica.list(query, cluster.now() + 5_000);
  return entries.map(({ key, current }) => `${key} ${current.revision}`).join();
};

/** Returns each key with its latest revision, according to a watch's events. */
const watchedRevisions = ({ revisions, state }: WatchRecorder) =>
  [...new Map(revisions)]
    .filter(([key]) => state.has(key))
    .map((each) => each.join(" "))
    .toSorted()
    .join();

const expectIncreasingRevisions = ({ revisions }: WatchRecorder) => {
  const highest = new Map<string, readonly number[]>();
  for (const [key, revision] of revisions) {
    const [epoch = 0, counter = 0] = revision.split(".").map(Number);
    const [lastEpoch = 0, lastCounter = 0] = highest.get(key) ?? [];
    const isAbove = epoch > lastEpoch || (epoch === lastEpoch && counter > lastCounter);
    expect(isAbove, `${key} went from ${lastEpoch}.${lastCounter} to ${revision}`).toBe(true);
    highest.set(key, [epoch, counter]);
  }
};

describe("watch", () => {
  it("delivers the existing keys, then a synced event, then later changes", async () => {
    await Promise.all(keys.map((key) => cluster.put(a, key, "old")));
    await cluster.remove(a, "x07");
    const seen = await watchUntilSynced(b);
    const existing = keys.filter((key) => key !== "x07").map((key) => `${key}=old`);
    expect(seen.eventLog.toSorted()).toEqual(["synced", ...existing]);
    expect(seen.eventLog.at(-1)).toBe("synced");
    await cluster.put(a, "x03", "new");
    await cluster.put(b, "y", "not watched");
    await cluster.remove(a, "x04");
    await cluster.put(a, "x07", "again");
    await cluster.until("the changes", () => seen.eventLog.includes("x07=again"));
    expect(seen.eventLog.slice(keys.length)).toEqual(["x03=new", "-x04", "x07=again"]);
  });

  it("delivers only the changes of its key when watching a single key", async () => {
    const seen = recordWatch(b, { from: "k", end: keyAfter("k") });
    await cluster.until("the synced event", () => seen.eventLog.includes("synced"));
    await cluster.put(a, "k0", "another");
    await cluster.put(a, "k", "1");
    await cluster.until("the change", () => seen.eventLog.includes("k=1"));
    expect(seen.eventLog).toEqual(["synced", "k=1"]);
  });

  it("converges to the latest state of every key under continuous message loss", async () => {
    const random = seededRandom(5);
    const seen = await Promise.all([a, b, c].map((node) => watchUntilSynced(node)));
    cluster.network.filter(() => (random.uint32() % 100 < 10 ? "drop" : "deliver"));
    for (let round = 0; round < 15; round++) {
      const writes = keys.map(async (key, index) => {
        const node = cluster.nodes[(index + round) % 3] ?? a;
        await ((index + round) % 7 === 0 ? cluster.remove(node, key) : cluster.put(node, key, `${round}`));
      });
      // Under message loss, an operation may end with an unknown outcome.
      await Promise.allSettled(writes);
    }
    cluster.network.filter(undefined);
    for (const each of seen) {
      await cluster.until("the last state", async () => watchedRevisions(each) === (await listRevisions(a)));
      expectIncreasingRevisions(each);
    }
  });

  it("misses no write made while a member is down or after it restarts", async () => {
    const seen = await watchUntilSynced(a);
    c.crash();
    await cluster.put(b, "x01", "without c");
    await cluster.until("the change", () => seen.state.get("x01") === "without c");
    await c.restart();
    b.crash();
    await cluster.put(c, "x02", "without b");
    await cluster.until("the change", () => seen.state.get("x02") === "without b");
    await b.restart();
    await cluster.remove(b, "x01");
    await cluster.until("the deletion", () => !seen.state.has("x01"));
  });

  it("continues across a membership change", async () => {
    await Promise.all(keys.map((key) => cluster.put(a, key, "old")));
    const seen = await watchUntilSynced(a);
    const d = await cluster.add("d");
    await Promise.all([reconfigure(a, [a, b, d]), ...keys.slice(0, 10).map((key) => cluster.put(a, key, "meanwhile"))]);
    await cluster.put(d, "x11", "behind it");
    await cluster.remove(d, "x12");
    await cluster.until("the last state", async () => watchedRevisions(seen) === (await listRevisions(d)));
    expectIncreasingRevisions(seen);
  });

  it("fails with NOT_A_MEMBER when its node is removed, and with DRAINING when it drains", async () => {
    const seen = await watchUntilSynced(c);
    await reconfigure(a, [a, b]);
    await cluster.until("the end", () => seen.error !== undefined);
    expect(seen.error).toMatchObject({ reason: "NOT_A_MEMBER" });
    const other = await watchUntilSynced(b);
    void b.replica.drain(cluster.now());
    await cluster.until("the end", () => other.error !== undefined);
    expect(other.error).toMatchObject({ reason: "DRAINING" });
  });

  it("delivers only the latest state of each key to a consumer that paused", async () => {
    const seen = await watchUntilSynced(b);
    await cluster.put(a, "x00", "0");
    await cluster.until("the first change", () => seen.eventLog.length === 2);
    seen.setPaused(true);
    await cluster.put(a, "x00", "taken still");
    await cluster.until("the last event before the pause", () => seen.eventLog.length === 3);
    for (let round = 1; round <= 5; round++) await Promise.all(keys.map((key) => cluster.put(a, key, `${round}`)));
    await cluster.put(a, "x-short-lived", "1");
    await cluster.remove(a, "x-short-lived");
    await cluster.remove(a, "x00");
    seen.setPaused(false);
    await cluster.until("all of it", () => seen.eventLog.includes("-x00"));
    expect(seen.eventLog.slice(3).toSorted()).toEqual(["-x00", ...keys.slice(1).map((key) => `${key}=5`)]);
  });

  it("delivers a progress event only after all writes acknowledged before the progress request", async () => {
    const seen = await watchUntilSynced(a);
    // Drop all accept notifications, so that the watching node is not notified of the write.
    const isNotification = (frame: Frame) => frame.messages.some(({ body }) => body.kind === "told");
    cluster.network.filter((frame) => (isNotification(frame) ? "drop" : "deliver"));
    await cluster.put(b, "x01", "acknowledged");
    seen.watch.progress();
    await cluster.until("patience", () => cluster.now() % 500 < 10);
    cluster.network.filter(undefined);
    await cluster.until("progress", () => seen.eventLog.includes("progress"));
    expect(seen.eventLog).toEqual(["synced", "x01=acknowledged", "progress"]);
  });

  it("delivers unsolicited progress events every few seconds", async () => {
    const seen = await watchUntilSynced(a);
    await cluster.until("progress", () => seen.eventLog.length === 3);
    expect(seen.eventLog).toEqual(["synced", "progress", "progress"]);
  });

  it("delivers all writes of a committed transaction, and none of an aborted one", async () => {
    await Promise.all(["x01", "x02"].map((key) => cluster.put(a, key, "before")));
    const seen = await watchUntilSynced(b);
    const write = (text: string) => new Map(["x01", "x02"].map((key) => [key, encodeText(text)]));
    const withDeadline = () => cluster.now() + 5_000;
    await a.replica.transact(["x01", "x02"], () => ({ writes: write("after"), output: undefined }), withDeadline());
    seen.watch.progress();
    await cluster.until("progress", () => seen.eventLog.includes("progress"));
    expect(seen.eventLog.slice(3).toSorted()).toEqual(["progress", "x01=after", "x02=after"]);
    const failTransaction = () => {
      throw new Error("no");
    };
    await expect(a.replica.transact(["x01", "x02"], failTransaction, withDeadline())).rejects.toThrow("no");
    await cluster.put(a, "x03", "last");
    await cluster.until("the last change", () => seen.eventLog.includes("x03=last"));
    expect(seen.eventLog.slice(6)).toEqual(["x03=last"]);
  });

  it("delivers the missed changes when resumed on the same node", async () => {
    await Promise.all(keys.map((key) => cluster.put(a, key, "old")));
    const before = await watchUntilSynced(b);
    before.watch.close();
    await cluster.put(a, "x01", "missed");
    await cluster.remove(a, "x02");
    const after = recordWatch(b, "x", { after: before.position });
    await cluster.until("the synced event", () => after.eventLog.includes("synced"));
    expect(after.eventLog).toEqual(["x01=missed", "-x02", "synced"]);
  });

  it("starts with a reset when resumed with a position from another node or range", async () => {
    await cluster.put(a, "x01", "1");
    const { position } = await watchUntilSynced(b);
    for (const [node, prefix] of [
      [a, "x"],
      [b, "x0"],
    ] as const) {
      const after = recordWatch(node, prefix, { after: position });
      await cluster.until("the synced event", () => after.eventLog.includes("synced"));
      expect(after.eventLog).toEqual(["reset", "x01=1", "synced"]);
    }
  });
});

describe("watch on a node that receives accepts at once, but their notifications in bursts", () => {
  it("keeps advancing although it skips transactions in every burst (M8)", async () => {
    const burstMs = 20;
    const bursty = await startVirtualCluster(["a", "b", "c"], 24, {
      transport: (transport, clock) =>
        wrapConnections(transport, (connection, peer) => (frame) => {
          const isDelayed = peer === "c" && frame.messages.some(({ kind }) => kind === "answer");
          if (isDelayed) clock.after(burstMs - (clock.now() % burstMs), () => connection.send(frame));
          else connection.send(frame);
        }),
    });
    onTestFinished(() => bursty.close());
    const seen = recordWatch(bursty.node("c"), "x");
    await bursty.until("the synced event", () => seen.eventLog.includes("synced"));
    for (let count = 1; count <= 60; count++) {
      const writes = new Map(["x01", "x02"].map((key) => [key, encodeText(String(count))]));
      await bursty
        .node("a")
        .replica.transact([...writes.keys()], () => ({ writes, output: undefined }), bursty.now() + 5_000);
      if (count % 3 === 0) await bursty.pause(burstMs - (bursty.now() % burstMs) + 1);
    }
    expect(Number(seen.state.get("x01") ?? 0)).toBeGreaterThan(30);
  });
});

describe("watch whose subscriptions never reach the other members", () => {
  it("still delivers changes, by polling", async () => {
    const lossy = await startVirtualCluster(["a", "b", "c"], 23, {
      transport: (transport) =>
        wrapConnections(
          transport,
          (connection) => (frame) =>
            connection.send({ ...frame, messages: frame.messages.filter(({ body }) => body.kind !== "follow") }),
        ),
    });
    const [one, other] = lossy.nodes as [TestNode, TestNode];
    await lossy.put(one, "x01", "before");
    const seen = recordWatch(other, "x");
    await lossy.until("the synced event", () => seen.eventLog.includes("synced"));
    await lossy.put(one, "x02", "after");
    await lossy.remove(one, "x01");
    await lossy.until("the changes", () => seen.eventLog.length === 4);
    seen.watch.progress();
    await lossy.until("progress", () => seen.eventLog.includes("progress"));
    expect(seen.eventLog).toEqual(["x01=before", "synced", "x02=after", "-x01", "progress"]);
    await lossy.close();
  });
});
