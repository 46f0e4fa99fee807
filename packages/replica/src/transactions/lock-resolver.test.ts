import type { Register } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Contents } from "../api/transaction.ts";
import type { Lock } from "../encoding/transaction-state.ts";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { LockResolver } from "./lock-resolver.ts";

const lock: Lock = { transaction: "t", primaryKey: "a", attempt: 0 };

/** Creates a resolver whose local store returns this register for every key. */
function createResolver(held: Register | undefined) {
  const clock = createManualClock();
  const ended: string[] = [];
  const lockResolver = new LockResolver({
    ignoreOperationError: () => undefined,
    proposer: {
      runStep: (key) => {
        ended.push(key);
        return Promise.reject(new Error("nobody answers"));
      },
    },
    cachedRegisterOf: () => held,
    phaseMs: () => 1,
    limits: {},
    roundMs: 100,
    host: { keysPerRead: 1, cachedValueSize: () => 0, loadRegister: () => Promise.resolve(held) },
    clock,
    failpoint: () => Promise.resolve(),
  });
  return { lockResolver, clock, ended };
}

describe("LockResolver.waitForUnlock", () => {
  it("resolves immediately if the local store already shows the key as unlocked", async () => {
    const { lockResolver, clock } = createResolver({
      promised: ballotOf(5),
      accepted: ballotOf(5),
      value: new Uint8Array(1),
    });
    let isFree = false;
    void lockResolver.waitForUnlock("b", lock, 1_000).then(() => (isFree = true));
    await clock.settle();
    expect(isFree).toBe(true);
  });

  it("backs off while the local store has not seen the lock, and finally aborts its transaction", async () => {
    const { lockResolver, clock, ended } = createResolver({
      promised: ballotOf(5),
      accepted: ballotOf(5),
      value: new Uint8Array(1),
    });
    let retries = 0;
    const retry = async () => {
      while (ended.length === 0) {
        retries++;
        // This simulates a quorum read that returns the lock.
        await new Promise<void>((resolve) => void clock.after(1, resolve));
        await lockResolver.waitForUnlock("b", lock, 1_000);
      }
    };
    void retry();
    await clock.advance(200);
    expect(ended).toEqual(["a"]);
    expect(retries).toBeLessThan(25);
  });
});

const valueBytes = 512 * 1024;
const keys = Array.from({ length: 16 }, (_, index) => `k${index}`);

/**
 * Deletes large values in one transaction, on two voters that cache none and have memory for the steps on two of them.
 * Returns whether the keys were prepared together, and the most keys that were written at the same time.
 */
async function deleteTogether(oneWayMs: number) {
  let delayMs = 0;
  const cluster = await startVirtualCluster(["a", "b"], 1, {
    limits: { waitingBytesMax: 16 * valueBytes, cachedRegistersBytesMax: 1, cachedPromisesBytesMax: 1 },
    transport: (transport, clock) => withOneWayLatency(transport, clock, "", () => delayMs),
  });
  onTestFinished(() => cluster.close());
  const [other, node] = [cluster.node("a"), cluster.node("b")];
  const payload = new Uint8Array(valueBytes);
  for (const key of keys) await cluster.change(other, key, () => ({ kind: "write", payload, output: undefined }));
  const kinds = new Set<string>();
  const acceptsByTime = new Map<number, number>();
  cluster.network.filter(({ messages }) => {
    for (const { body } of messages) {
      kinds.add(body.kind);
      const isAccept = body.kind === "accept" || body.kind === "acceptIf";
      if (isAccept) acceptsByTime.set(cluster.now(), (acceptsByTime.get(cluster.now()) ?? 0) + 1);
    }
    return "deliver";
  });
  delayMs = oneWayMs;
  const deleteAll = (contents: Contents) => ({
    writes: new Map(keys.map((key) => [key, undefined])),
    output: [...contents.values()].reduce((sum, current) => sum + (current?.payload.length ?? 0), 0),
  });
  expect(await node.replica.transact(keys, deleteAll, cluster.now() + 30_000)).toBe(keys.length * valueBytes);
  await cluster.pause(200 * oneWayMs);
  const acceptsMax = Math.max(...acceptsByTime.values());
  const wasPreparedTogether = kinds.has("prepareAll");
  expect(await Promise.all(keys.map((key) => cluster.get(other, key)))).toEqual(keys.map(() => undefined));
  return { wasPreparedTogether, acceptsMax };
}

it("R47: a transaction on large values locks and unlocks a few at a time, and never prepares them together", async () => {
  expect(await deleteTogether(5)).toEqual({ wasPreparedTogether: false, acceptsMax: 2 });
});

it("R23: it locks more at a time if it would otherwise be aborted as abandoned", async () => {
  expect((await deleteTogether(250)).acceptsMax).toBeGreaterThan(2);
});
