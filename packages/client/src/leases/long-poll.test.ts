import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { CallResult } from "../connection/method.ts";
import { QuorateError } from "../error.ts";
import type { Runner } from "../operations/runner.ts";
import { nodePlatform } from "../platform.ts";
import { JoinLimiter } from "./lock-joins.ts";
import { type LongPoll, longPoll } from "./long-poll.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** A node that never responds to a call. A long poll on it rejects with the kind of the attempt's result. */
function silentNode(isProxied = false) {
  const state = { isFrozen: false, pings: 0, waits: [] as number[], ends: [] as unknown[], abandoned: 0 };
  const ping = (onAlive: () => void): void => {
    state.pings++;
    if (!state.isFrozen) onAlive();
  };
  const unary = (_: unknown, { waitMs }: { waitMs: number }, __: number, signal: AbortSignal) => {
    state.waits.push(waitMs);
    return new Promise((resolve) => signal.addEventListener("abort", () => resolve({ kind: "stopped", sent: true })));
  };
  const endpoint = { current: { isProxied, ping }, platform: nodePlatform, unary };
  const runner = {
    isDraining: false,
    open: async (_: string, __: unknown, open: Parameters<Runner["open"]>[2]) => {
      const result: CallResult<unknown> = await open(endpoint as never, 1_250, new AbortController().signal);
      throw new Error(result.kind);
    },
  };
  const wait = (options: Partial<LongPoll<object, never>> = {}): void => {
    const call = { name: "lock", method: {} as never, request: {}, onAbandoned: () => state.abandoned++, ...options };
    longPoll(runner as unknown as Runner, call, {}).catch(({ message }: Error) => state.ends.push(message));
  };
  return { state, runner, wait };
}

it("long polls on one connection share its pings, and all time out when the node freezes", async () => {
  const { state, wait } = silentNode();
  for (let index = 0; index < 3; index++) wait();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(state).toMatchObject({ waits: [30_000, 30_000, 30_000], pings: 20, ends: [] });
  state.isFrozen = true;
  await vi.advanceTimersByTimeAsync(3_000);
  expect(state).toMatchObject({ ends: ["late", "late", "late"], abandoned: 3 });
  expect(vi.getTimerCount()).toBe(0);
});

it("a long poll ends when its lease is lost or the client drains", async () => {
  const { state, runner, wait } = silentNode();
  const loss = new AbortController();
  wait({ until: loss.signal });
  wait();
  loss.abort(new Error("lost"));
  await vi.advanceTimersByTimeAsync(0);
  expect(state.ends).toEqual(["lost"]);
  runner.isDraining = true;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(state.ends).toEqual(["lost", "stopped"]);
});

it("a long poll through a proxy lasts one second, because pings do not reach the node", () => {
  const { state, wait } = silentNode(true);
  wait();
  expect(state.waits).toEqual([1_000]);
});

it("JoinLimiter admits 32 joins at a time in order, and admits a call early on timeout, cancellation or outage", async () => {
  const limiter = new JoinLimiter(nodePlatform);
  const started = new Map<unknown, PromiseWithResolvers<void>>();
  const run = async (id: unknown, limitMs = Number.POSITIVE_INFINITY, signal?: AbortSignal, name = "a") => {
    const result = Promise.withResolvers<void>();
    await limiter.run(name, limitMs, signal, () => (started.set(id, result), result.promise)).catch(() => undefined);
  };
  const startedAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return [...started.keys()].slice(32);
  };
  for (let index = 0; index < 100; index++) void run(index);
  started.get(0)?.resolve();
  expect(await startedAfter(0)).toEqual([32]);
  const stop = new AbortController();
  void Promise.all([run("try", 0), run("other", undefined, undefined, "b"), run("timed", 500)]);
  void run("cancelled", undefined, stop.signal);
  stop.abort();
  expect(await startedAfter(500)).toEqual([32, "try", "other", "cancelled", "timed"]);
  const facts = { reason: "UNREACHABLE", outcome: "not-applied", retryable: true, code: 14 } as const;
  started.get(1)?.reject(new QuorateError("no node", facts));
  // Call 0 succeeded while call 1 ran, so the cluster was only slow.
  expect(await startedAfter(0)).toHaveLength(5);
  started.get("try")?.reject(new QuorateError("no node", facts));
  // The delayed calls now wait only for the limit that all locks share, which the next failure lifts.
  expect(await startedAfter(0)).toHaveLength(11);
  started.get("other")?.reject(new QuorateError("no node", facts));
  expect(await startedAfter(0)).toHaveLength(72);
});
