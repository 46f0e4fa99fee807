// @isolated: counts all fake timers, which would include one that the background work of an earlier file sets.
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { CallResult } from "../connection/method.ts";
import type { Runner } from "../operations/runner.ts";
import { nodePlatform } from "../platform.ts";
import { type LongPoll, longPoll } from "./long-poll.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** A node that never responds to a call. A long poll on it rejects with the kind of the attempt's result. */
function createSilentNode(isProxied = false) {
  const state = { isFrozen: false, pings: 0, waits: [] as number[], ends: [] as unknown[], abandoned: 0 };
  const ping = (onAlive: () => void): void => {
    state.pings++;
    if (!state.isFrozen) onAlive();
  };
  const unary = (_: unknown, { waitMs }: { waitMs: number }, __: number, signal: AbortSignal) => {
    state.waits.push(waitMs);
    return new Promise((resolve) => signal.addEventListener("abort", () => resolve({ kind: "stopped", sent: true })));
  };
  const connection = { isProxied, isOpen: true, ping };
  const endpoint = { current: connection, platform: nodePlatform, unary };
  const runner = {
    isDraining: false,
    runLongPoll: async (_: string, __: unknown, open: Parameters<Runner["runLongPoll"]>[2]) => {
      const result: CallResult<unknown> = await open(endpoint as never, 1_250, new AbortController().signal, 1_250);
      throw new Error(result.kind);
    },
  };
  const wait = (options: Partial<LongPoll<object, never>> = {}): void => {
    const call = { name: "lock", method: {} as never, request: {}, onAbandoned: () => state.abandoned++, ...options };
    longPoll(runner as unknown as Runner, call, {}).catch(({ message }: Error) => state.ends.push(message));
  };
  return { state, connection, runner, wait };
}

it("long polls on one connection share its pings, and all time out when the node freezes", async () => {
  const { state, wait } = createSilentNode();
  for (let index = 0; index < 3; index++) wait();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(state).toMatchObject({ waits: [30_000, 30_000, 30_000], pings: 20, ends: [] });
  state.isFrozen = true;
  await vi.advanceTimersByTimeAsync(3_000);
  expect(state).toMatchObject({ ends: ["late", "late", "late"], abandoned: 3 });
  expect(vi.getTimerCount()).toBe(0);
});

it("a long poll ends when its lease is lost or the client drains", async () => {
  const { state, runner, wait } = createSilentNode();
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
  const { state, wait } = createSilentNode(true);
  wait();
  expect(state.waits).toEqual([1_000]);
});

it("many long polls through a proxy last longer, so that repeating them does not overload it", () => {
  const { state, wait } = createSilentNode(true);
  for (let index = 0; index < 300; index++) wait();
  expect([20, 100, 299].map((index) => state.waits[index])).toEqual([1_000, 5_000, 10_000]);
});

it("long polls continue on a connection that a proxy is closing, although it cannot be pinged", async () => {
  const { state, connection, wait } = createSilentNode(true);
  wait();
  [connection.isOpen, state.isFrozen] = [false, true];
  await vi.advanceTimersByTimeAsync(10_000);
  expect(state).toMatchObject({ ends: [], abandoned: 0 });
});
