import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { QuorateError } from "../error.ts";
import { nodePlatform } from "../platform.ts";
import { JoinLimiter } from "./lock-joins.ts";

/** Starts one request to join a lock's queue for each lock name. Each stays in flight until the test finishes it. */
function startJoinRequests(names: readonly string[]) {
  const limiter = new JoinLimiter(nodePlatform);
  const started: { readonly name: string; readonly finish: () => void }[] = [];
  const all = names.map((name) =>
    limiter.run(name, 60_000, undefined, () => new Promise<void>((finish) => void started.push({ name, finish }))),
  );
  const finishAll = async (): Promise<void> => {
    for (const { finish } of started) {
      finish();
      await nextTurn();
    }
    await Promise.all(all);
  };
  return { started, finishAll };
}

describe("JoinLimiter", () => {
  it("limits the total number of concurrent requests to join the queues of different locks", async () => {
    const { started, finishAll } = startJoinRequests(Array.from({ length: 100 }, (_, index) => `lock/${index}`));
    await nextTurn();
    expect(started).toHaveLength(40);
    await finishAll();
    expect(started).toHaveLength(100);
  });

  it("does not delay a request for one lock behind the backlog of another lock", async () => {
    const { started, finishAll } = startJoinRequests([...Array.from({ length: 100 }, () => "busy"), "other"]);
    await finishAll();
    expect(started.findIndex(({ name }) => name === "other")).toBe(32);
  });

  it("runs 32 requests per lock at a time in arrival order, and stops delaying one on a timeout, cancellation or outage", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const limiter = new JoinLimiter(nodePlatform);
    const started = new Map<unknown, PromiseWithResolvers<void>>();
    const run = async (id: unknown, limitMs = Number.POSITIVE_INFINITY, signal?: AbortSignal, name = "a") => {
      const result = Promise.withResolvers<void>();
      await limiter.run(name, limitMs, signal, () => (started.set(id, result), result.promise)).catch(() => undefined);
    };
    const advanceAndListStarted = async (ms: number) => {
      await vi.advanceTimersByTimeAsync(ms);
      return [...started.keys()].slice(32);
    };
    for (let index = 0; index < 100; index++) void run(index);
    started.get(0)?.resolve();
    expect(await advanceAndListStarted(0)).toEqual([32]);
    const stop = new AbortController();
    void Promise.all([run("try", 0), run("other", undefined, undefined, "b"), run("timed", 500)]);
    void run("cancelled", undefined, stop.signal);
    stop.abort();
    expect(await advanceAndListStarted(500)).toEqual([32, "try", "other", "cancelled", "timed"]);
    const facts = { reason: "UNREACHABLE", outcome: "not-applied", retryable: true, code: 14 } as const;
    started.get(1)?.reject(new QuorateError("no node", facts));
    // Call 0 succeeded while call 1 was running, so the failure of call 1 does not count as an outage.
    expect(await advanceAndListStarted(0)).toHaveLength(5);
    started.get("try")?.reject(new QuorateError("no node", facts));
    // The delayed calls now wait only for the limit that all locks share, which the next failure lifts.
    expect(await advanceAndListStarted(0)).toHaveLength(11);
    started.get("other")?.reject(new QuorateError("no node", facts));
    expect(await advanceAndListStarted(0)).toHaveLength(72);
  });
});
