import { expect, it } from "vitest";
import { type Envelope, emptyEnvelope } from "../encoding/envelope.ts";
import type { TransactionStep } from "../operations/operation.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { abandonedError } from "../operations/errors.ts";
import { createLockingTransactions } from "./stubbed-transactions.test-support.ts";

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
  const transactions = createLockingTransactions(clock, { runStep, cancel: () => {} });
  let end: unknown;
  const writeNothing = () => ({ writes: new Map(), output: undefined });
  transactions.run(["a", "b"], writeNothing, 1_000).catch((error: unknown) => (end = error));
  await clock.advance(1_010);
  expect(end).toMatchObject({ outcome: "not-applied" });
});

it.each([
  ["the outcome of a lock request is unknown", 2, () => Promise.resolve(undefined)],
  ["the local disk hangs", 0, () => new Promise<never>(() => {})],
])("a transaction commits before its deadline although %s", async (_, lostRequest, loadRegister) => {
  const clock = createManualClock();
  const envelopes = new Map<string, Envelope>();
  let requests = 0;
  const runStep = async <Output>(key: string, step: TransactionStep<Output>) => {
    if (++requests === lostRequest)
      throw abandonedError("unknown", "later writes removed the record of this operation");
    const result = step(envelopes.get(key) ?? emptyEnvelope, emptyEnvelope);
    const transactionState = result.kind === "mark" ? result.transactionState : envelopes.get(key)?.transactionState;
    envelopes.set(key, { ...emptyEnvelope, ...(transactionState && { transactionState }) });
    return { output: result.output, revision: undefined, version: 0 };
  };
  const transactions = createLockingTransactions(
    clock,
    { runStep, cancel: () => {} },
    { host: { records: {}, loadRegister } as never },
  );
  const result = transactions.run(["a", "b"], () => ({ writes: new Map(), output: "done" }), 1_000);
  await clock.advance(110);
  expect(await result).toBe("done");
});
