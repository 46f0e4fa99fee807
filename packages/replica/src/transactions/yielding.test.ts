import { describe, expect, it } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { timeoutError } from "../operations/errors.ts";
import { createLockingTransactions } from "./stubbed-transactions.test-support.ts";

describe("a local transaction that is withdrawn to be forwarded to the coordinator", () => {
  it("cancels its lock requests, and does not unlock keys that it never locked", async () => {
    const clock = createManualClock();
    const requested: string[] = [];
    const pending = new Map<string, (error: unknown) => void>();
    const transactions = createLockingTransactions(clock, {
      runStep: (key) => new Promise((_, reject) => (requested.push(key), pending.set(key, reject))),
      cancel(key) {
        pending.get(key)?.(timeoutError("not-applied", false));
        pending.delete(key);
      },
    });
    const transform = () => ({ writes: new Map(), output: undefined });
    const outcome = transactions
      .run(["a", "b"], transform, 1_000, { shouldYield: () => true })
      .catch((error: unknown) => error);
    await clock.advance(10);
    transactions.onLostBallot("b");
    await clock.advance(10);
    expect(await outcome).toMatchObject({ outcome: "not-applied" });
    expect([...pending.keys()]).toEqual([]);
    expect(requested).toEqual(["a"]);
    expect(transactions.isInUse("a")).toBe(false);
  });
});
