import type { Txn, TxnComparison, TxnStep } from "@quorate/protos/codecs";
import type { Frame, Message, NodeId } from "@quorate/replica";
import { streamOf } from "@quorate/simulator/services";
import { describe, expect, it, vi } from "vitest";
import { getKey } from "../kv/kv.ts";
import {
  type RoutedStoreCluster,
  type StoreNode,
  startRoutedStoreCluster,
} from "../../testing/store-nodes.test-support.ts";
import { put, runTxn } from "../writes/write.ts";
import { sessionTtlMs } from "./forwarding-session.ts";

type Kind = Message["body"]["kind"];

const value = Buffer.from("v");
const hasMessage = ({ messages }: Frame, kind: Kind): boolean => messages.some(({ body }) => body.kind === kind);
const storeOf = (node: StoreNode) => node.replica().status().store;
const deadlineOf = ({ clock }: StoreNode): number => clock.now() + 5_000;
const txnOf = (success: readonly TxnStep[], compare: readonly TxnComparison[] = []): Txn<TxnStep> => ({
  kind: "txn",
  compare,
  success,
  failure: [],
  preview: false,
});
const putBoth: readonly TxnStep[] = ["a", "b"].map((key) => ({ kind: "put", key, value }));
const send = (node: StoreNode, txn = txnOf(putBoth), idempotencyKey?: string) =>
  runTxn(node, { txn, idempotencyKey }, deadlineOf(node));

/** The number of times that each of the two keys was written. */
async function countWrites(node: StoreNode): Promise<readonly number[]> {
  const found = await Promise.all(["a", "b"].map((key) => getKey(node, key, deadlineOf(node))));
  return found.map((current) => current?.version ?? 0);
}

/** Starts a cluster whose second node forwards every transaction. */
async function startForwardingCluster(options?: Parameters<typeof startRoutedStoreCluster>[0]) {
  const cluster = await startRoutedStoreCluster(options);
  const [coordinator, sender, other] = cluster.nodes;
  vi.spyOn(sender.router, "coordinatorFor").mockImplementation(() => sender.replica().relay.coordinator());
  const ranLocally = vi.spyOn(sender.replica(), "transact");
  return { cluster, clock: cluster.clock, coordinator, sender, other, ranLocally };
}

/** Withholds the frames with this kind of message. Returns a function that delivers them, and waits for the effects. */
function withholdFrames(cluster: RoutedStoreCluster, kind: Kind, isCopy = false): () => Promise<void> {
  const withheld: (() => void)[] = [];
  cluster.route = (frame, deliver) => {
    if (hasMessage(frame, kind)) withheld.push(deliver);
    if (isCopy || !hasMessage(frame, kind)) deliver();
  };
  return async () => {
    expect(withheld).not.toEqual([]);
    for (const deliver of withheld) deliver();
    await cluster.clock.sleep(500);
  };
}

/** Runs callers on the nodes for a time, and counts the transactions and the messages between the nodes. */
async function runLoad(
  cluster: RoutedStoreCluster,
  nodes: readonly StoreNode[],
  forMs: number,
  act: (node: StoreNode, count: number) => Promise<unknown> = (node) => send(node),
) {
  const counts = { done: 0, relayed: 0, prepares: 0, conflicts: 0 };
  cluster.route = (frame, deliver) => {
    for (const { body } of frame.messages) {
      if (body.kind === "relay") counts.relayed++;
      if (body.kind === "prepareAll") counts.prepares++;
      if (body.kind === "conflict") counts.conflicts++;
    }
    deliver();
  };
  const untilMs = cluster.clock.now() + forMs;
  let started = 0;
  const runCaller = async (node: StoreNode): Promise<void> => {
    for (; cluster.clock.now() < untilMs; counts.done++) await act(node, started++);
  };
  await Promise.all(nodes.map(runCaller));
  return { ...counts };
}

describe("transaction routing", () => {
  it("sends contended transactions to one node, and stops when the contention ends", async () => {
    const cluster = await startRoutedStoreCluster();
    const { nodes, clock } = cluster;
    const first = await runLoad(cluster, [...nodes, ...nodes], 300);
    const sendFrom = vi.fn<(node: StoreNode) => Promise<unknown>>((node) => send(node));
    const second = await runLoad(cluster, [...nodes, ...nodes], 100, sendFrom);
    const fromOthers = sendFrom.mock.calls.filter(([node]) => node !== nodes[0]).length;
    expect(second).toMatchObject({ relayed: fromOthers, prepares: 0, conflicts: 0 });
    expect(await countWrites(nodes[0])).toEqual([first.done + second.done, first.done + second.done]);
    const sendAndPause = (node: StoreNode) => send(node).then(() => clock.sleep(100));
    await runLoad(cluster, [nodes[1]], 2_500, sendAndPause);
    expect((await runLoad(cluster, [nodes[1]], 300, sendAndPause)).relayed).toBe(0);
  });

  it("sends contended transactions on a single key to one node too, where they do not conflict", async () => {
    const cluster = await startRoutedStoreCluster();
    const callers = [...cluster.nodes, ...cluster.nodes];
    const writeOneKey = (node: StoreNode) => send(node, txnOf(putBoth.slice(0, 1)));
    await runLoad(cluster, callers, 300, writeOneKey);
    const counts = await runLoad(cluster, callers, 100, writeOneKey);
    expect(counts.relayed).toBeGreaterThan(0);
    expect(counts).toMatchObject({ prepares: 0, conflicts: 0 });
  });

  it("keeps transactions on different keys local", async () => {
    const cluster = await startRoutedStoreCluster();
    const writeOwnKeys = (node: StoreNode) =>
      send(node, txnOf(["a", "b"].map((key) => ({ kind: "put", key: node.name + key, value }))));
    expect((await runLoad(cluster, cluster.nodes, 100, writeOwnKeys)).relayed).toBe(0);
  });

  /** Writes two random keys of the `count` that start with `prefix`. */
  function writeRandomKeys(count: number, prefixOf: (node: StoreNode) => string = () => "k") {
    const keys = Array.from({ length: count }, (_, index) => index);
    const stream = streamOf(1);
    return (node: StoreNode) => {
      const pair = stream.shuffled(keys).slice(0, 2);
      return send(node, txnOf(pair.map((key) => ({ kind: "put", key: prefixOf(node) + key, value }))));
    };
  }

  it("gathers the keys that several nodes use at one node, which then needs no prepare phases", async () => {
    const cluster = await startRoutedStoreCluster();
    const { nodes, clock } = cluster;
    const write = writeRandomKeys(30);
    // The transactions never overlap, so no key is contended.
    const writeInTurns = (_: StoreNode, count: number) => write(nodes.at(count % 3)!).then(() => clock.sleep(40));
    await runLoad(cluster, [nodes[0]], 6_000, writeInTurns);
    const { done, relayed, prepares } = await runLoad(cluster, [nodes[0]], 1_000, writeInTurns);
    expect(relayed).toBeGreaterThan(done / 2);
    expect(prepares).toBe(0);
  });

  it("sends a transaction to the node that holds the promises of its keys, even if another is preferred", async () => {
    const cluster = await startRoutedStoreCluster();
    const [preferred, , holder] = cluster.nodes;
    await runLoad(cluster, [holder], 10);
    const ranThere = vi.spyOn(holder.replica(), "transact");
    await send(preferred);
    expect(ranThere).toHaveBeenCalledOnce();
  });

  it("lets the only user of some keys take them over after three transactions", async () => {
    const cluster = await startRoutedStoreCluster();
    const [preferred, sender] = cluster.nodes;
    await runLoad(cluster, [preferred], 10);
    expect(await runLoad(cluster, [sender], 100)).toMatchObject({ relayed: 3, conflicts: 0 });
  });

  it("moves partitioned keys to their users without conflicts, although each has concurrent callers", async () => {
    const cluster = await startRoutedStoreCluster();
    const { nodes, clock } = cluster;
    const keys = nodes.flatMap(({ name }) => Array.from({ length: 20 }, (_, index) => name + index));
    await Promise.all(keys.map((key, at) => put(nodes.at(at % 3)!, { key, value }, clock.now() + 5_000)));
    const [callers, write] = [
      nodes.flatMap((node) => [node, node, node, node]),
      writeRandomKeys(20, ({ name }) => name),
    ];
    expect(await runLoad(cluster, callers, 100, write)).toMatchObject({ conflicts: 0 });
    expect(await runLoad(cluster, callers, 30, write)).toMatchObject({ relayed: 0, prepares: 0 });
  });

  it.each([0, 1, 2])("keeps contended keys away from node %i if only that one is far from the others", async (at) => {
    const cluster = await startRoutedStoreCluster();
    const { nodes, clock } = cluster;
    const remote = nodes.at(at)!;
    cluster.route = (frame, deliver) =>
      frame.to === storeOf(remote) || frame.from.store === storeOf(remote) ? void clock.after(130, deliver) : deliver();
    await clock.sleep(21_000);
    const untilMs = clock.now() + 4_000;
    const runCaller = async (node: StoreNode): Promise<void> => {
      while (clock.now() < untilMs) await send(node).then(() => clock.sleep(50));
    };
    await Promise.all(nodes.map(runCaller));
    const expected = storeOf(nodes[at === 0 ? 1 : 0]);
    expect(nodes.map((node) => node.replica().relay.placement.preferred())).toEqual([expected, expected, expected]);
    expect(remote.router.forwarded).toBeGreaterThan(5);
  });

  it("runs an occasional transaction locally if the owner of its keys is distant", async () => {
    const cluster = await startRoutedStoreCluster();
    const { nodes, clock } = cluster;
    await send(nodes[0]);
    cluster.route = (_, deliver) => void clock.after(50, deliver);
    await clock.sleep(21_000);
    const startedAtMs = clock.now();
    await send(nodes[1]);
    expect(clock.now() - startedAtMs).toBeLessThan(210);
  });

  it("forwards idempotent writes to one key, and applies each idempotency key once", async () => {
    const cluster = await startRoutedStoreCluster();
    const write = (node: StoreNode, count: number) =>
      put(node, { key: "a", value, idempotencyKey: `key ${Math.floor(count / 2)}` }, deadlineOf(node));
    const { done, relayed } = await runLoad(cluster, [...cluster.nodes, ...cluster.nodes], 400, write);
    expect(relayed).toBeGreaterThan(0);
    expect(await countWrites(cluster.nodes[0])).toEqual([Math.ceil(done / 2), 0]);
  });

  it("batches concurrent requests and their responses into one frame each", async () => {
    const { cluster, sender } = await startForwardingCluster();
    await send(sender);
    const batches: Partial<Record<Kind, number[]>> = { relay: [], relayed: [] };
    cluster.route = (frame, deliver) => {
      for (const [kind, messages] of Map.groupBy(frame.messages, ({ body }) => body.kind)) {
        batches[kind]?.push(messages.length);
      }
      deliver();
    };
    await Promise.all(Array.from({ length: 32 }, (_, index) => send(sender, undefined, `key ${index}`)));
    expect(batches).toEqual({ relay: [32], relayed: [32] });
  });

  it("serves more concurrent writes than fit in one forwarding session", async () => {
    const { sender, ranLocally } = await startForwardingCluster();
    await Promise.all(Array.from({ length: 300 }, () => send(sender)));
    expect(ranLocally).not.toHaveBeenCalled();
    expect(await countWrites(sender)).toEqual([300, 300]);
  });
});

describe("a retried transaction", () => {
  const retry = { id: "r", ageMs: 100, reserveMs: 600 };
  const exists = { key: "a", machine: "", id: "", result: "NOT_EQUAL", target: { kind: "absent" } } as const;

  it("makes a competing forwarded transaction wait at the coordinator beyond the peer timeout, without a takeover", async () => {
    const { clock, coordinator, sender, ranLocally } = await startForwardingCluster();
    await send(coordinator, { ...txnOf(putBoth, [exists]), retry });
    const startedAt = clock.now();
    await send(sender);
    expect(clock.now() - startedAt).toBeGreaterThan(500);
    expect(ranLocally).not.toHaveBeenCalled();
  });

  it("reserves no registers if it cannot write", async () => {
    const { coordinator } = await startForwardingCluster();
    expect(await send(coordinator, { ...txnOf([], [exists]), retry })).toMatchObject({ succeeded: false });
    expect(coordinator.priorities.size).toBe(0);
  });

  it("counts as the same request as the first attempt for an idempotency key", async () => {
    const { coordinator } = await startForwardingCluster();
    await send(coordinator, txnOf(putBoth), "key");
    expect(await send(coordinator, { ...txnOf(putBoth), retry }, "key")).toMatchObject({ succeeded: true });
    expect(await countWrites(coordinator)).toEqual([1, 1]);
  });
});

describe("a forwarded transaction", () => {
  it.each([undefined, "key"])("returns its result if the response is lost (idempotency key: %s)", async (key) => {
    const { cluster, sender, ranLocally } = await startForwardingCluster();
    withholdFrames(cluster, "relayed");
    const result = await send(sender, txnOf(putBoth), key);
    expect(result).toMatchObject({ succeeded: true, results: [{ created: true }, { created: true }] });
    expect(ranLocally).not.toHaveBeenCalled();
    expect(await countWrites(sender)).toEqual([1, 1]);
  });

  it("is not applied again when its request arrives after the takeover", async () => {
    const { cluster, sender } = await startForwardingCluster();
    const deliver = withholdFrames(cluster, "relay");
    await send(sender);
    await deliver();
    expect(await countWrites(sender)).toEqual([1, 1]);
  });

  it("is not applied again after its entry was dropped from the sender's session register", async () => {
    const { cluster, sender, coordinator } = await startForwardingCluster();
    vi.spyOn(sender.router, "coordinatorFor").mockReturnValue(storeOf(coordinator));
    const deliver = withholdFrames(cluster, "relay");
    await send(sender);
    await send(sender);
    await deliver();
    expect(await countWrites(sender)).toEqual([2, 2]);
  });

  it("is not applied again after its session has expired", async () => {
    const { cluster, clock, sender, coordinator } = await startForwardingCluster();
    const before = coordinator.replica().status().registers;
    const deliver = withholdFrames(cluster, "relay");
    await send(sender);
    await clock.sleep(sessionTtlMs + 20_000);
    expect(coordinator.replica().status().registers).toBe(before + 2);
    await deliver();
    expect(await countWrites(sender)).toEqual([1, 1]);
  });

  it("does not succeed through a duplicate frame after its comparison failed", async () => {
    const { cluster, sender } = await startForwardingCluster();
    const deliver = withholdFrames(cluster, "relay", true);
    const exists = { key: "c", machine: "", id: "", result: "NOT_EQUAL", target: { kind: "absent" } } as const;
    expect(await send(sender, txnOf(putBoth, [exists]))).toMatchObject({ succeeded: false });
    await put(sender, { key: "c", value }, deadlineOf(sender));
    await deliver();
    expect(await countWrites(sender)).toEqual([0, 0]);
  });

  it("has an unknown outcome if its sender is partitioned after sending it", async () => {
    const { cluster, sender, other } = await startForwardingCluster();
    let isCutOff = false;
    cluster.route = (frame, deliver) => {
      if (!isCutOff || (frame.from.store !== storeOf(sender) && frame.to !== storeOf(sender))) deliver();
      isCutOff ||= hasMessage(frame, "relay");
    };
    await expect(send(sender)).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(await countWrites(other)).toEqual([1, 1]);
  });

  it("is applied once and within a second, at whichever step its coordinator pauses", async () => {
    const { cluster, clock, sender, coordinator } = await startForwardingCluster();
    const frozen = storeOf(coordinator);
    vi.spyOn(sender.router, "coordinatorFor").mockReturnValue(frozen);
    for (let step = 1; step <= 16; step++) {
      const withheld: (() => void)[] = [];
      const startedAt = clock.now();
      cluster.route = (frame, deliver) => {
        const isFrozen = clock.now() >= startedAt + step / 2 && (frame.from.store === frozen || frame.to === frozen);
        if (isFrozen) withheld.push(deliver);
        else deliver();
      };
      await send(sender);
      expect(clock.now() - startedAt).toBeLessThan(1_000);
      cluster.route = (_, deliver) => deliver();
      for (const deliver of withheld) deliver();
      await clock.sleep(1_500);
      expect(await countWrites(sender)).toEqual([step, step]);
    }
  });

  it("goes to another coordinator while the first one drains", async () => {
    const { sender, coordinator } = await startForwardingCluster();
    await coordinator.replica().drain(coordinator.clock.now() + 100);
    await send(sender);
    expect(sender.replica().relay.coordinator()).toBeUndefined();
    expect(await countWrites(sender)).toEqual([1, 1]);
  });

  it("runs locally, once, if its result is too large for the session", async () => {
    const { sender, ranLocally } = await startForwardingCluster();
    await put(sender, { key: "c", value: Buffer.alloc(2_000) }, deadlineOf(sender));
    const { results } = await send(sender, txnOf([{ kind: "get", key: "c" }, ...putBoth]));
    expect(results[0]).toMatchObject({ value: { length: 2_000 } });
    expect(ranLocally).toHaveBeenCalledOnce();
    expect(await countWrites(sender)).toEqual([1, 1]);
  });
});

describe("a sender that leaves", () => {
  async function startLeavingSender() {
    const cluster = await startRoutedStoreCluster();
    const { clock, nodes } = cluster;
    const [coordinator, sender, other] = nodes;
    sender.replica().relay.placement.recordReport(["kv/a"], "contended");
    await send(sender);
    expect(sender.router.forwarded).toBe(1);
    const target = [coordinator, other].map(({ name }) => ({ node: name as NodeId, address: name }));
    const request = { target, replace: [], expectedEpoch: undefined, dryRun: false };
    const remove = () => sender.replica().reconfigure(request, () => {}, deadlineOf(sender));
    const departures = {
      "is removed": remove,
      "is removed and erases its store": () => remove().then(() => sender.replica().reformat()),
      drains: () => sender.replica().drain(deadlineOf(sender)),
    };
    return { cluster, clock, sender, other, remove, departures };
  }

  it("forwards no transaction after its removal", async () => {
    const { sender, other, remove } = await startLeavingSender();
    await remove();
    await expect(send(sender)).rejects.toMatchObject({ reason: "NOT_A_MEMBER", outcome: "not-applied" });
    expect(await countWrites(other)).toEqual([1, 1]);
  });

  describe.each(["is removed", "is removed and erases its store", "drains"] as const)("because it %s", (how) => {
    it.each([
      { lost: "relayed", result: { succeeded: true }, writes: 2 },
      { lost: "relay", result: { outcome: "not-applied" }, writes: 1 },
    ] as const)("learns the outcome if the message $lost is lost", async ({ lost, result, writes }) => {
      const { cluster, sender, other, departures } = await startLeavingSender();
      const sent = Promise.withResolvers<void>();
      cluster.route = (frame, deliver) => (hasMessage(frame, lost) ? sent.resolve() : deliver());
      const sending = send(sender).catch((error: unknown) => error);
      await sent.promise;
      cluster.route = (_, deliver) => deliver();
      await departures[how]();
      expect(await sending).toMatchObject(result);
      expect(await countWrites(other)).toEqual([writes, writes]);
    });
  });
});
