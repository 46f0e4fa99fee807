import { describe, expect, it, onTestFinished } from "vitest";
import { type Change, PendingDecision } from "../api/change.ts";
import type { Message } from "../api/frame.ts";
import type { Contents, Transform } from "../api/transaction.ts";
import { defaultReplicaLimits } from "../default-limits.ts";
import { encodeText } from "../encoding/text.ts";
import { type TestNode, formCluster, reconfigure, seededRandom } from "../test-support/cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

type RoundTripMs = (from: string, to: string) => number;

const payload = encodeText("v");
const writeAll = (contents: Contents) => ({
  writes: new Map([...contents.keys()].map((key) => [key, payload])),
  output: undefined,
});
const distantN3: RoundTripMs = (from, to) => (from === "n3" || to === "n3" ? 80 : 4);

async function start(roundTripMs: RoundTripMs, alwaysLocks = false) {
  const cluster = await startVirtualCluster([], 1, { limits: { ...defaultReplicaLimits, alwaysLocks } });
  const load = { isRunning: true };
  onTestFinished(() => {
    load.isRunning = false;
    return cluster.close();
  });
  const add = (name: string) => {
    const plain = cluster.network.transport(`memory://${name}`);
    const transport = withOneWayLatency(plain, cluster.clock, name, (from, to) => roundTripMs(from, to) / 2);
    return cluster.start(name, { transport });
  };
  const [n1, n2, n3] = [await add("n1"), await add("n2"), await add("n3")];
  await formCluster(cluster);
  await cluster.pause(5_000);
  const sent = new Set<Message["body"]["kind"]>();
  cluster.network.filter(({ messages }) => {
    for (const { body } of messages) sent.add(body.kind);
    return "deliver";
  });
  const write = (node: TestNode, transform: Transform<undefined> = writeAll) =>
    node.replica.transact(["a", "b"], transform, cluster.now() + 10_000);
  const timeOf = async (operation: Promise<unknown>) => {
    const startedAtMs = cluster.now();
    await operation;
    return cluster.now() - startedAtMs;
  };
  /** Repeats a transaction until the test ends, and collects its latencies. */
  const keepWriting = (node: TestNode): readonly number[] => {
    const latencies: number[] = [];
    const repeat = async () => {
      while (load.isRunning) latencies.push(await timeOf(write(node).catch(() => cluster.pause(1))));
    };
    void repeat();
    return latencies;
  };
  return { cluster, n1, n2, n3, sent, add, write, timeOf, keepWriting };
}

describe("the oldest ticket goes first (R39)", () => {
  it.each([80, 300])("three nodes take turns at round trips of %i ms", async (roundTripMs) => {
    const { cluster, keepWriting } = await start(() => roundTripMs);
    const latencies = cluster.nodes.map(keepWriting);
    await cluster.pause(200 * roundTripMs);
    for (const ofNode of latencies) {
      expect(ofNode.length).toBeGreaterThan(20);
      expect(Math.max(...ofNode)).toBeLessThan(20 * roundTripMs);
    }
  });

  it("transactions on overlapping keys never make all nodes wait for a reservation to expire", async () => {
    const { cluster } = await start(() => 80);
    const random = seededRandom(1);
    let [lastPhaseAtMs, longestPauseMs] = [0, 0];
    cluster.network.filter(({ messages }) => {
      if (messages.some(({ body }) => /^(prepare|accept|commit|read|confirm)/.test(body.kind))) {
        longestPauseMs = Math.max(longestPauseMs, cluster.now() - lastPhaseAtMs);
        lastPhaseAtMs = cluster.now();
      }
      return "deliver";
    });
    for (let burst = 0; burst < 100; burst++) {
      lastPhaseAtMs = cluster.now();
      const drawKeys = () => Array.from({ length: 3 }, () => `${burst}/${random.uint32() % 6}`);
      const write = async ({ replica }: TestNode) => {
        await cluster.pause(random.uint32() % 160);
        await replica.transact(drawKeys(), writeAll, cluster.now() + 10_000);
      };
      await Promise.all(cluster.nodes.map(write));
    }
    expect(longestPauseMs).toBeLessThan(2 * 80);
  });

  it("a distant node finishes each kind of operation while a near one keeps writing", async () => {
    const { cluster, n1, n3, add, write, timeOf, keepWriting } = await start(distantN3);
    await add("n4");
    keepWriting(n1);
    const operations = [
      () => write(n3),
      () => cluster.put(n3, "a", "w"),
      () => cluster.get(n3, "a"),
      () => n3.replica.readTogether(["a", "b"], 1_000, cluster.now() + 10_000),
      () => reconfigure(n3, cluster.nodes),
    ];
    for (const operation of operations) {
      await cluster.pause(200);
      expect(await timeOf(operation())).toBeLessThan(40 * 80);
    }
  });

  it("a slow transaction commits with tickets", async () => {
    const { cluster, n1, n3, sent, write, timeOf } = await start(() => 4);
    const slow = { isDone: false };
    const committing = timeOf(write(n3, (contents) => cluster.pause(200).then(() => writeAll(contents))));
    void Promise.allSettled([committing]).then(() => (slow.isDone = true));
    while (!slow.isDone) await cluster.put(n1, "a", "w").then(() => cluster.pause(20));
    expect(await committing).toBeLessThan(2_000);
    expect(sent.has("ticket")).toBe(true);
  });

  it("writes with short deadlines do not abort every attempt of a transaction that takes locks", async () => {
    const { cluster, n1, n3, write, timeOf } = await start(() => 4, true);
    const slow = { isDone: false };
    const committing = timeOf(write(n3, (contents) => cluster.pause(300).then(() => writeAll(contents))));
    void Promise.allSettled([committing]).then(() => (slow.isDone = true));
    const put: Change<undefined> = () => ({ kind: "write", payload, output: undefined });
    while (!slow.isDone) await Promise.allSettled([cluster.change(n1, "a", put, 50), cluster.pause(20)]);
    expect(await committing).toBeLessThan(3_000);
  });

  it("a slow change finishes although another node keeps changing its input", async () => {
    const { cluster, n1, n3, timeOf, keepWriting } = await start(() => 4);
    keepWriting(n1);
    await cluster.pause(100);
    const computed = new Set<string | undefined>();
    const slow: Change<undefined> = (current) =>
      computed.has(current?.revision)
        ? { kind: "write", payload, output: undefined }
        : new PendingDecision(cluster.pause(200).then(() => void computed.add(current?.revision)));
    expect(await timeOf(cluster.change(n3, "a", slow))).toBeLessThan(1_000);
  });

  it.each(["crashes", "can only send"])("a holder that %s delays the others briefly", async (failure) => {
    const { cluster, n1, n3, keepWriting } = await start(() => 4);
    const latencies = keepWriting(n1);
    keepWriting(n3);
    await cluster.pause(200);
    if (failure === "crashes") n3.crash();
    else cluster.network.filter((_frame, _from, to) => (to === n3.address ? "drop" : "deliver"));
    await cluster.pause(3_000);
    // Only the first reservation may delay a write, although the holder keeps trying.
    expect(latencies.slice(50).filter((ms) => ms >= 30)).toEqual([]);
    expect(latencies.length).toBeGreaterThan(250);
    expect(Math.max(...latencies)).toBeLessThan(100);
  });

  it("a node that cannot recover a transaction lets another do it", async () => {
    const { cluster, n1, n2, n3, write, timeOf } = await start(() => 4);
    await write(n1);
    const pending = new PendingDecision<undefined>(cluster.pause(3_000));
    void cluster.change(n1, "b", () => pending, 2_000).catch(() => undefined);
    await cluster.pause(100);
    cluster.network.filter(({ messages }) =>
      messages.some(({ body }) => body.kind === "commit") ? "drop" : "deliver",
    );
    await write(n3);
    n3.crash();
    await cluster.pause(10);
    cluster.network.filter(undefined);
    const blocked = cluster.put(n1, "a", "w");
    await cluster.pause(50);
    expect(await timeOf(Promise.all([write(n2), blocked]))).toBeLessThan(200);
  });

  it("operations that do not overlap in time take no ticket", async () => {
    const { cluster, sent, write } = await start(() => 4);
    for (const node of cluster.nodes) {
      await write(node);
      await cluster.put(node, "a", "w");
      await cluster.pause(50);
    }
    expect([sent.has("acceptAll"), sent.has("ticket")]).toEqual([true, false]);
  });
});

describe("intents (R39)", () => {
  async function declareAtN3(ttlMs: number) {
    const { cluster, n1, n3, timeOf } = await start(() => 4);
    const intent = n3.replica.internal.intents.create();
    intent?.declare(["a"], ttlMs);
    await cluster.pause(10);
    const waitAtN1 = (key: string, timeoutMs = 10_000) =>
      timeOf(Promise.resolve(n1.replica.internal.intents.waitFor([key], timeoutMs)));
    return { cluster, n1, n3, intent, timeOf, waitAtN1 };
  }

  it("delay only those who ask about their keys, until the timeout or the withdrawal", async () => {
    const { cluster, n1, intent, timeOf, waitAtN1 } = await declareAtN3(1_000);
    expect(await timeOf(cluster.put(n1, "a", "w"))).toBeLessThan(20);
    expect([await waitAtN1("b"), await waitAtN1("a", 50)]).toEqual([0, 50]);
    void cluster.pause(100).then(() => intent?.withdraw());
    expect(await waitAtN1("a")).toBeCloseTo(100, -1);
  });

  it("mark their keys as contended at the other nodes", async () => {
    const { n1, n3 } = await declareAtN3(1_000);
    expect([n1, n3].map(({ replica }) => replica.relay.placement.isContended("a"))).toEqual([true, false]);
  });

  it("expire within 4 s if their node crashes", async () => {
    const { n3, waitAtN1 } = await declareAtN3(60_000);
    n3.crash();
    expect(await waitAtN1("a")).toBeCloseTo(4_000, -2);
  });
});
