import { describe, expect, it, onTestFinished } from "vitest";
import type { Message } from "../api/frame.ts";
import { PendingDecision } from "../api/change.ts";
import type { Contents, Transform } from "../api/transaction.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type TestClusterOptions, type TestNode, formCluster } from "../test-support/cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { abandonedDelayMs, checkIntervalMs } from "./recovery.ts";

type Kind = Message["body"]["kind"];
type Loss = (kind: Kind, from: TestNode, to: TestNode) => boolean;

const appendToAll = (text: string) => (contents: Contents) => {
  const appended = (key: string) => encodeText(decodeText(contents.get(key)?.payload ?? new Uint8Array()) + text);
  return { writes: new Map([...contents.keys()].map((key) => [key, appended(key)])), output: undefined };
};

/** Starts three nodes. n1 has written "0" to a and b, and holds their promises. */
async function start(options: TestClusterOptions = {}) {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1, options);
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  for (const key of "ab") await cluster.put(n1, key, "0");
  await cluster.pause(10);
  /** The requests about a and b that n1 has sent to n2. */
  const sent: Kind[] = [];
  const network: { loses: Loss } = { loses: () => false };
  const nodeAt = (address: string) => cluster.nodes.find((node) => node.address === address) as TestNode;
  cluster.network.filter(({ messages }, from, to) => {
    for (const { body } of from === n1.address && to === n2.address ? messages : []) {
      if (("keys" in body && body.kind !== "fetch") || ("key" in body && body.key.length === 1)) sent.push(body.kind);
    }
    const kept = messages.filter(({ body }) => !network.loses(body.kind, nodeAt(from), nodeAt(to)));
    (messages as Message[]).splice(0, messages.length, ...kept);
    return "deliver";
  });
  const append = (node: TestNode, keys: string, text: string, timeoutMs = 5_000) =>
    node.replica.transact(keys.split(""), appendToAll(text), cluster.now() + timeoutMs);
  const read = (node: TestNode, keys: string) => Promise.all(keys.split("").map((key) => cluster.get(node, key)));
  /** Leaves a proposal of n1 on the stores of n1 and `others`, without a commit, and stops n1. */
  const abandonProposal = async (others: TestNode[] = [], transform: Transform<undefined> = appendToAll("1")) => {
    network.loses = (kind, _, to) => kind === "accepted" || (kind === "acceptAll" && !others.includes(to));
    const outcome = n1.replica.transact(["a", "b"], transform, cluster.now() + 5_000).catch((error: unknown) => error);
    await cluster.pause(10);
    n1.crash();
    network.loses = () => false;
    expect(await outcome).toMatchObject({ outcome: "unknown" });
  };
  return { cluster, n1, n2, n3, sent, network, append, read, abandonProposal };
}

type Started = Awaited<ReturnType<typeof start>>;

const isRepair: Loss = (kind) => kind === "compare" || kind === "fetch";
const countSyncs = ({ events }: TestNode) => events.filter(({ kind }) => kind === "batch-synced").length;

describe("a transaction in one accept", () => {
  it("takes one round trip and two syncs per node on cached promises (M1, M3)", async () => {
    const { cluster, n1, n2, sent, append, read } = await start();
    const before = cluster.nodes.map(countSyncs);
    const sentBeforeReply = await append(n1, "ab", "1").then(() => [...sent]);
    await cluster.pause(50);
    expect([sentBeforeReply, sent]).toEqual([["acceptAll"], ["acceptAll", "commit"]]);
    expect(cluster.nodes.map((node, at) => countSyncs(node) - (before[at] ?? 0))).toEqual([2, 2, 2]);
    expect(cluster.nodes.map(({ replica }) => replica.status().held)).toEqual([0, 0, 0]);
    expect(await read(n2, "ab")).toEqual(["01", "01"]);
  });

  it("prepares its new keys with one request, which needs no sync (M1, M13)", async () => {
    const { cluster, n1, n2, sent, append } = await start();
    const before = countSyncs(n2);
    await append(n1, "acd", "1");
    await cluster.pause(50);
    expect([sent, countSyncs(n2) - before]).toEqual([["prepareAll", "acceptAll", "commit"], 2]);
  });

  it("is evaluated again if a key that it only reads changes before the accept (M1)", async () => {
    const { cluster, n1, n2, read } = await start();
    let runs = 0;
    const copy = async (contents: Contents) => {
      if (++runs === 1) await cluster.put(n2, "b", "w");
      return { writes: new Map([["a", contents.get("b")?.payload]]), output: undefined };
    };
    await n1.replica.transact(["a", "b"], copy, cluster.now() + 5_000);
    expect(await read(n2, "ab")).toEqual(["w", "w"]);
  });

  it("is finished before its keys are reused, even after an error that follows the choice (M4)", async () => {
    const failpoint = (name: string) => (name === "txn-decided" ? Promise.reject(new Error(name)) : Promise.resolve());
    const { cluster, n1, sent, append } = await start({ failpoint });
    await expect(append(n1, "ab", "1")).rejects.toThrow("txn-decided");
    await cluster.put(n1, "b", "w");
    expect(sent).toEqual(["acceptAll", "commit", "accept"]);
  });

  it("does not reuse its keys' promises if its commit fails (M4)", async () => {
    const { cluster, n1, n2, sent, network, append, read } = await start();
    network.loses = (kind) => kind === "commit";
    await append(n1, "ab", "1");
    await cluster.pause(10);
    network.loses = () => false;
    await cluster.put(n1, "b", "w");
    expect(sent).toEqual(["acceptAll", "commit", "prepare", "prepareAll", "acceptAll", "commit", "accept"]);
    expect(await read(n2, "ab")).toEqual(["01", "w"]);
  });
});

describe("M6: the transaction of a crashed proposer", () => {
  it("is completed without a timeout if it may have been chosen", async () => {
    const { cluster, n2, n3, read, abandonProposal } = await start();
    await abandonProposal([n2]);
    const startedAtMs = cluster.now();
    await cluster.put(n3, "a", "w");
    expect(await read(n3, "ab")).toEqual(["w", "01"]);
    expect(cluster.now() - startedAtMs).toBeLessThan(20);
  });

  it.each([1, 2, 3])("is recovered promptly although all nodes need its keys at once (seed %i)", async (seed) => {
    const cluster = await startVirtualCluster([], seed);
    onTestFinished(() => cluster.close());
    for (const name of ["n1", "n2", "n3"]) {
      const transport = withOneWayLatency(cluster.network.transport(`memory://${name}`), cluster.clock, name, () => 25);
      await cluster.start(name, { transport });
    }
    await formCluster(cluster);
    const keys = Array.from({ length: 120 }, (_, index) => `k${index}`);
    cluster.network.filter(({ messages }) =>
      messages.some(({ body }) => body.kind === "commit") ? "drop" : "deliver",
    );
    await cluster.node("n1").replica.transact(keys, appendToAll("1"), cluster.now() + 5_000);
    await cluster.pause(400);
    cluster.network.filter(undefined);
    const startedAtMs = cluster.now();
    await Promise.all(keys.map((key, at) => cluster.put(cluster.node(`n${(at % 3) + 1}`), key, "w")));
    expect(cluster.now() - startedAtMs).toBeLessThan(30 * 50);
  });

  it("is rolled back if one of its keys was overwritten first", async () => {
    const { cluster, n1, n2, n3, append, read, abandonProposal } = await start();
    await abandonProposal();
    await cluster.put(n2, "a", "w");
    // Without n3, every quorum includes the store that has the transaction.
    n3.crash();
    await n1.restart();
    await append(n2, "bc", "2");
    expect(await read(n1, "abc")).toEqual(["w", "02", "2"]);
  });

  it("is removed from a store that alone accepted it, even if its keys are not accessed (M9)", async () => {
    const { cluster, n1, n2, read, abandonProposal } = await start({
      limits: { repair: { everyMs: 1e9, hurryMs: 1e9, entriesMax: 1 } },
    });
    await abandonProposal();
    await n1.restart();
    expect(n1.replica.status().held).toBe(2);
    await cluster.until("the record is gone", () => n1.replica.status().held === 0);
    const [a, b] = await read(n2, "ab");
    expect(a).toBe(b);
  });

  it("is swept one at a time while recoveries time out, and soon after they succeed again (M9)", async () => {
    const repair = { everyMs: 1e9, hurryMs: 1e9, entriesMax: 1 };
    const limits = { repair, roundMs: 1_000, payloadBytesMax: 100_000, waitingBytesMax: 300_000 };
    const { cluster, n1, n2, network, append } = await start({ limits });
    network.loses = (kind) => kind === "acceptAll";
    const outcomes = ["ab", "cd", "ef", "gh", "ij", "kl"].map((keys) => append(n1, keys, "1").catch(() => "failed"));
    await cluster.pause(100);
    n1.crash();
    await Promise.all(outcomes);
    const attemptsAtMs: number[] = [];
    network.loses = (kind, from, to) => {
      if (kind === "prepareAll" && to === n2) attemptsAtMs.push(cluster.now());
      return kind === "promisedAll" || isRepair(kind, from, to);
    };
    await n1.restart();
    await cluster.pause(30_000);
    const gapsMs = attemptsAtMs.slice(1).map((atMs, index) => atMs - attemptsAtMs.at(index)!);
    expect([n1.replica.status().held, gapsMs.length > 3]).toEqual([12, true]);
    // Each attempt times out after a second.
    expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(1_000 + checkIntervalMs);
    network.loses = isRepair;
    await cluster.pause(15_000);
    expect(n1.replica.status().held).toBe(0);
  });

  it("is not listed by a node that alone accepted it (M8)", async () => {
    const { cluster, n1, n2, n3, network, abandonProposal } = await start();
    await abandonProposal();
    await cluster.put(n2, "a", "w");
    network.loses = isRepair;
    await n1.restart();
    n3.crash();
    const query = { from: "a", end: "c", entriesMax: 10, bytesMax: 1_000 };
    const { entries } = await n1.replica.list(query, cluster.now() + 5_000);
    expect(entries.map(({ current }) => decodeText(current.payload))).toEqual(["w", "0"]);
  });

  it("is not partly completed by the garbage collection of its tombstones (M9)", async () => {
    const { cluster, n1, n2, sent, network, read, abandonProposal } = await start({ limits: { settleMs: 100 } });
    await abandonProposal([], () => ({
      writes: new Map([
        ["a", undefined],
        ["b", undefined],
      ]),
      output: undefined,
    }));
    await cluster.put(n2, "a", "w");
    network.loses = isRepair;
    await n1.restart();
    sent.length = 0;
    await cluster.until("the collector has prepared b", () => sent.includes("prepareAll"));
    await cluster.pause(10);
    expect(sent).not.toContain("accept");
    expect(await read(n2, "ab")).toEqual(["w", "0"]);
  });

  it("is recovered by the repair of a member that missed it, before its record counts as abandoned (M9)", async () => {
    const { cluster, n2, n3, abandonProposal } = await start();
    await abandonProposal([n2]);
    const startedAtMs = cluster.now();
    n3.crash();
    await n3.restart();
    await cluster.until("the transaction is finished", () => n2.replica.status().held === 0);
    expect(cluster.now() - startedAtMs).toBeLessThan(abandonedDelayMs({ uint32: () => 0 }));
    expect(await cluster.get(n3, "b")).toBe("01");
  });
});

describe("M7: a transaction whose accept phase gets no response", () => {
  it.each([
    ["chosen", "accepted"],
    ["only its own store accepted", "acceptAll"],
  ] as const)("is applied once if it was %s, although its node writes a key meanwhile", async (_, lost) => {
    const { cluster, n1, n2, network, append, read } = await start();
    network.loses = (kind) => kind === lost;
    const appended = append(n1, "ab", "1");
    await cluster.pause(10);
    network.loses = () => false;
    const written = cluster.change(n1, "a", (current) => ({
      kind: "write",
      payload: current?.payload ?? new Uint8Array(),
      output: undefined,
    }));
    await Promise.all([appended, written]);
    expect(await read(n2, "ab")).toEqual(["01", "01"]);
  });

  it("is evaluated again if another node has overwritten one of its keys", async () => {
    const { cluster, n1, n2, network, append, read } = await start();
    network.loses = (_, from, to) => from === n1 || to === n1;
    const appended = append(n1, "ab", "1");
    await cluster.pause(10);
    await cluster.put(n2, "b", "w");
    network.loses = () => false;
    await appended;
    expect(await read(n2, "ab")).toEqual(["01", "w1"]);
  });
});

describe("M7: a transaction whose accept phase is preempted", () => {
  /** Appends "1" to all keys, and calls `interrupt` during the first evaluation. */
  const appendAfter = (interrupt: () => Promise<unknown>) => {
    let runs = 0;
    return async (contents: Contents) => {
      if (++runs === 1) await interrupt();
      return appendToAll("1")(contents);
    };
  };

  /** Makes only n1 and n3 promise a higher ballot for b, so that only n2 accepts the next proposal of n1. */
  const preemptAtN1AndN3 = async ({ cluster, n2, n3, network }: Pick<Started, "cluster" | "n2" | "n3" | "network">) => {
    network.loses = (kind, from, to) => from === n3 && (to === n2 || kind === "accept");
    void cluster.change(n3, "b", () => new PendingDecision<undefined>(cluster.pause(60_000))).catch(() => undefined);
    await cluster.pause(5);
  };

  it("learns its outcome from a read, so that it does not preempt the competing node in turn", async () => {
    const { cluster, n1, n2, sent, read } = await start();
    const transform = appendAfter(() => cluster.put(n2, "b", "w"));
    await n1.replica.transact(["a", "b"], transform, cluster.now() + 5_000);
    expect(sent).not.toContain("prepare");
    expect(sent.filter((kind) => kind === "acceptAll")).toHaveLength(2);
    expect(await read(n2, "ab")).toEqual(["01", "w1"]);
  });

  it("is acknowledged without a round if a read shows that another node has completed it", async () => {
    const { cluster, n1, n2, n3, sent, network, read } = await start();
    const preempted = Promise.withResolvers<void>();
    const transform = appendAfter(async () => {
      await preemptAtN1AndN3({ cluster, n2, n3, network });
      // The accept phase waits for n3, which gives n2 the time to recover the transaction. Repair could roll it back.
      network.loses = (kind, from, to) => isRepair(kind, from, to) || from === n3;
      preempted.resolve();
    });
    const appended = n1.replica.transact(["a", "b"], transform, cluster.now() + 5_000);
    await preempted.promise;
    await cluster.pause(1);
    // Without n3, the quorum of the write includes n2, which holds the proposal.
    network.loses = (_, from) => from === n3;
    await cluster.put(n2, "b", "w");
    network.loses = () => false;
    await appended;
    expect(sent).not.toContain("prepare");
    expect(await read(n2, "ab")).toEqual(["01", "w"]);
  });

  it("is not repeated after a read of an older value, because a recovery may still complete it", async () => {
    const { cluster, n1, n2, n3, network, read } = await start();
    const transform = appendAfter(async () => {
      await preemptAtN1AndN3({ cluster, n2, n3, network });
      // The reads miss n2, but a later prepare depends on it.
      network.loses = (kind, from) =>
        (from === n2 && kind === "observed") || (from === n3 && kind.startsWith("promise"));
    });
    await n1.replica.transact(["a", "b"], transform, cluster.now() + 5_000);
    expect(await read(n1, "ab")).toEqual(["01", "01"]);
  });
});

describe("M14: a transaction takes locks", () => {
  it("if its old and new values exceed half a frame", async () => {
    const { cluster, n1, n2, sent, append, read } = await start({
      limits: { frameBytesMax: 600_000, payloadBytesMax: 100_000 },
    });
    for (const key of "ab") await cluster.put(n1, key, "x".repeat(80_000));
    await append(n1, "ab", "1");
    expect(sent).not.toContain("acceptAll");
    expect((await read(n2, "ab")).map((text) => text?.length)).toEqual([80_001, 80_001]);
  });

  it("if a slow change blocks one of its keys, which then does not block the others", async () => {
    const { cluster, n1, append, read } = await start();
    let isReady = false;
    const pending = new PendingDecision<undefined>(cluster.pause(2_000).then(() => void (isReady = true)));
    const slow = cluster.change(n1, "a", () => (isReady ? { kind: "keep", output: undefined } : pending));
    const appended = append(n1, "ab", "1");
    await cluster.pause(10);
    await cluster.put(n1, "b", "w");
    expect(isReady).toBe(false);
    await Promise.all([slow, appended]);
    expect(await read(n1, "ab")).toEqual(["01", "w1"]);
  });

  it("if its slow function must run again, so that writes need not wait for the whole run", async () => {
    const { cluster, n1, read } = await start();
    const secondRun = Promise.withResolvers<void>();
    let [started, ended] = [0, 0];
    const slow = async (contents: Contents) => {
      if (++started === 1) await cluster.put(n1, "a", "v");
      else secondRun.resolve();
      await cluster.pause(2_000);
      ended++;
      return appendToAll("1")(contents);
    };
    const committed = n1.replica.transact(["a", "b"], slow, cluster.now() + 20_000);
    await secondRun.promise;
    await cluster.put(n1, "b", "w");
    expect(ended).toBe(1);
    await committed;
    expect(await read(n1, "ab")).toEqual(["v1", "w1"]);
  });

  it("only for itself: a later transaction waits for the locks, and then commits in one accept", async () => {
    const limits = { frameBytesMax: 600_000, payloadBytesMax: 100_000 };
    const locked = Promise.withResolvers<void>();
    const { cluster, n1, n2, sent, append, read } = await start({ limits });
    for (const key of "AB") await cluster.put(n2, key, "x".repeat(80_000));
    let runs = 0;
    const large = n2.replica.transact(
      ["A", "B", "a"],
      async (contents) => {
        // The first run is too large to be proposed.
        if (++runs === 2) await (locked.resolve(), cluster.pause(30));
        return appendToAll("L")(contents);
      },
      cluster.now() + 5_000,
    );
    await locked.promise;
    await Promise.all([append(n1, "ab", "1"), large]);
    expect(sent).toContain("acceptAll");
    expect(await read(n2, "ab")).toEqual(["0L1", "01"]);
  });
});

it("M8: a read returns the chosen value of a transaction without waiting for its commit", async () => {
  const { cluster, n1, n2, network, append, read } = await start();
  network.loses = (kind) => kind === "commit";
  await append(n1, "ab", "1");
  await cluster.pause(5);
  const before = countSyncs(n2);
  expect([await read(n2, "ab"), countSyncs(n2) - before]).toEqual([["01", "01"], 0]);
});
