import { expect, it } from "vitest";
import { emptyEnvelope } from "../content/envelope.ts";
import type { Intervention } from "../operations/operation.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { withDeadline } from "./with-deadline.ts";
import { Transactions } from "./transactions.ts";

it("a transaction fails at its deadline even if the rounds that release its locks get no response", async () => {
  const clock = createManualClock();
  const hold = { transaction: "other", home: "b", attempt: 0 };
  const asked: string[] = [];
  const intervene = async <Output>(key: string, intervention: Intervention<Output>, deadline: number) => {
    asked.push(key);
    // After the lock on the second key is rejected, no further step gets a response.
    if (asked.length > 2) {
      await new Promise<void>((resolve) => void clock.after(deadline - clock.now(), resolve));
      throw new Error("no quorum");
    }
    const { output } = intervention(
      key === "a" ? emptyEnvelope : { ...emptyEnvelope, marks: { hold, note: undefined } },
      emptyEnvelope,
    );
    return { output, revision: undefined, version: 0 };
  };
  const transactions = new Transactions({
    proposer: { intervene, cancel: () => {}, overload: () => undefined },
    inForce: { configuration: undefined },
    heldOf: () => undefined,
    registerOf: () => Promise.resolve(undefined),
    read: () => Promise.resolve(undefined),
    isMember: () => true,
    phaseMs: () => 1,
    latencyMs: () => 0,
    failpoint: () => Promise.resolve(),
    clock,
    random: { uint32: () => 0 },
    process: "p",
    bounds: { payloadBytesMax: 100, hasRoom: () => true, mayTag: () => true },
    frameBytesMax: 1_000_000,
  });
  let end: unknown;
  const nothing = () => ({ writes: new Map(), output: undefined });
  transactions.run(["a", "b"], nothing, 1_000).catch((error: unknown) => (end = error));
  await clock.advance(1_010);
  expect(end).toMatchObject({ outcome: "not-applied" });
});

it("withDeadline sets no timer for a task without a deadline", async () => {
  const delays: number[] = [];
  const clock = { ...createManualClock(), after: (delayMs: number) => (delays.push(delayMs), () => undefined) };
  const late = () => new Error("late");
  expect(await withDeadline(clock, Number.POSITIVE_INFINITY, Promise.resolve("done"), late)).toBe("done");
  expect(delays).toEqual([]);
});
