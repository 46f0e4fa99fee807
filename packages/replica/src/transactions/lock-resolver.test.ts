import type { Register } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { Lock } from "../encoding/transaction-state.ts";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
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
