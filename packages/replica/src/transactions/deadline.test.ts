import { expect, it } from "vitest";
import { emptyEnvelope } from "../encoding/envelope.ts";
import type { TransactionStep } from "../operations/operation.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Transactions } from "./transactions.ts";

it("a transaction fails at its deadline even if the rounds that release its locks get no response", async () => {
  const clock = createManualClock();
  const foreignLock = { transaction: "other", primaryKey: "b", attempt: 0 };
  const requested: string[] = [];
  const runStep = async <Output>(key: string, step: TransactionStep<Output>, deadline: number) => {
    requested.push(key);
    // After the lock on the second key is rejected, no further step gets a response.
    if (requested.length > 2) {
      await new Promise<void>((resolve) => void clock.after(deadline - clock.now(), resolve));
      throw new Error("no quorum");
    }
    const { output } = step(
      key === "a"
        ? emptyEnvelope
        : { ...emptyEnvelope, transactionState: { lock: foreignLock, commitRecord: undefined } },
      emptyEnvelope,
    );
    return { output, revision: undefined, version: 0 };
  };
  const transactions = new Transactions({
    proposer: { runStep, cancel: () => {}, checkOverload: () => undefined },
    currentConfiguration: { configuration: undefined },
    cachedRegisterOf: () => undefined,
    registerOf: () => Promise.resolve(undefined),
    read: () => Promise.resolve(undefined),
    isMember: () => true,
    phaseMs: () => 1,
    latencyMs: () => 0,
    failpoint: () => Promise.resolve(),
    clock,
    random: { uint32: () => 0 },
    process: "p",
    bounds: { payloadBytesMax: 100, hasSpace: () => true, mayTag: () => true },
    frameBytesMax: 1_000_000,
  });
  let end: unknown;
  const writeNothing = () => ({ writes: new Map(), output: undefined });
  transactions.run(["a", "b"], writeNothing, 1_000).catch((error: unknown) => (end = error));
  await clock.advance(1_010);
  expect(end).toMatchObject({ outcome: "not-applied" });
});
