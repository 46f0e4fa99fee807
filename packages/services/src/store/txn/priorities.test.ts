import { describe, expect, it } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { RetryPriorities, type Retry } from "./priorities.ts";

function setUp() {
  const clock = new ManualClock();
  const priorities = new RetryPriorities(clock);
  const order: string[] = [];
  /** An attempt on one key that takes 1 ms. Resolves with its start time. */
  const attempt = async (
    name: string,
    retry?: Omit<Retry, "id">,
    { conflicts = false, key = "k", timeoutMs = 5_000 } = {},
  ) => {
    const act = async (): Promise<number> => {
      order.push(name);
      await clock.sleep(1);
      return clock.now() - 1;
    };
    const footprint = { compared: [key], written: [key] };
    return await priorities.run(
      footprint,
      retry && { id: name, ...retry },
      clock.now() + timeoutMs,
      act,
      () => conflicts,
    );
  };
  return { clock, priorities, order, attempt };
}

describe("a priority for a retried transaction", () => {
  it("lets retries run oldest first, before new transactions", async () => {
    const { clock, priorities, order, attempt } = setUp();
    await clock.run(attempt("oldest", { ageMs: 90, reserveMs: 50 }, { conflicts: true }));
    const waiting = [
      attempt("new"),
      attempt("young", { ageMs: 10, reserveMs: 50 }),
      attempt("old", { ageMs: 50, reserveMs: 50 }),
    ];
    await clock.run(attempt("unrelated", undefined, { key: "other" }));
    await clock.run(Promise.all([...waiting, attempt("oldest", { ageMs: 92, reserveMs: 50 })]));
    expect(order).toEqual(["oldest", "unrelated", "oldest", "old", "young", "new"]);
    expect(priorities.size).toBe(0);
  });

  it.each([
    [50, 5_000, 51],
    [60_000, 5_000, 1_001],
    [1_000, 400, 201],
  ])(
    "of %i ms that is never used delays a transaction with a timeout of %i ms until %i ms",
    async (reserveMs, timeoutMs, atMs) => {
      const { clock, priorities, attempt } = setUp();
      await clock.run(attempt("gone", { ageMs: 10, reserveMs }, { conflicts: true }));
      expect(await clock.run(attempt("new", undefined, { timeoutMs }))).toBe(atMs);
      await clock.run(clock.sleep(1_000));
      expect(priorities.size).toBe(0);
    },
  );

  it("delays a transaction that arrives during an attempt", async () => {
    const { clock, attempt } = setUp();
    const old = attempt("old", { ageMs: 90, reserveMs: 50 }, { conflicts: true });
    const [oldAtMs, newAtMs] = await clock.run(Promise.all([old, attempt("new", undefined, { timeoutMs: 20 })]));
    expect(newAtMs - oldAtMs).toBe(10);
  });

  it("is released when its attempt fails", async () => {
    const { priorities } = setUp();
    const fail = () => Promise.reject(new Error("no quorum"));
    const retry = { id: "a", ageMs: 0, reserveMs: 50 };
    await expect(priorities.run({ compared: ["k"], written: [] }, retry, 5_000, fail, () => true)).rejects.toThrow(
      "no quorum",
    );
    expect(priorities.size).toBe(0);
  });
});

it("a retry declares an intent only on the registers that it both compares and writes", async () => {
  const clock = new ManualClock();
  const declared: (readonly string[])[] = [];
  const intent = { declare: (keys: readonly string[]) => void declared.push(keys), withdraw: () => intent.declare([]) };
  const priorities = new RetryPriorities(clock, () => ({
    create: () => intent,
    waitFor: () => undefined,
    isEmpty: true,
  }));
  const footprint = { compared: ["read", "both"], written: ["both", "written"] };
  const retry = { id: "retry", ageMs: 0, reserveMs: 50 };
  await clock.run(
    priorities.run(
      footprint,
      retry,
      5_000,
      () => clock.sleep(1),
      () => false,
    ),
  );
  expect(declared).toEqual([["both"], []]);
});

it("a first attempt that was delayed at another node does not wait for retries that began after it", async () => {
  const { clock, priorities, attempt } = setUp();
  await clock.run(clock.sleep(100));
  await clock.run(attempt("young", { ageMs: 10, reserveMs: 500 }, { conflicts: true }));
  const footprint = { compared: ["k"], written: ["k"], receivedAtMs: 0 };
  expect(
    await clock.run(
      priorities.run(
        footprint,
        undefined,
        5_000,
        async () => clock.now(),
        () => false,
      ),
    ),
  ).toBe(101);
});

it("a first attempt stops waiting for older retries as soon as one of them has made it stale", async () => {
  const { clock, priorities, attempt } = setUp();
  await clock.run(attempt("second", { ageMs: 10, reserveMs: 500 }, { conflicts: true }));
  await clock.run(attempt("first", { ageMs: 90, reserveMs: 50 }, { conflicts: true }));
  const footprint = { compared: ["k"], written: ["k"], isStale: async () => priorities.size < 2 };
  expect(
    await clock.run(
      priorities.run(
        footprint,
        undefined,
        5_000,
        async () => clock.now(),
        () => false,
      ),
    ),
  ).toBe(52);
});
