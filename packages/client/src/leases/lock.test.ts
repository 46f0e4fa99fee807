// @isolated: replaces globals
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { http2Transport } from "../connection/http2-transport.ts";
import { QuorateError } from "../error.ts";
import { type CallOptions, Runner } from "../operations/runner.ts";
import { sleep } from "../wait.ts";
import { nodePlatform } from "../platform.ts";
import { createElection } from "./election.ts";
import { grantRenewedLease } from "./lease.ts";
import { KeyValue } from "../kv.ts";
import { createLeasesApi } from "./leases.ts";
import { Locks, watchHolder } from "./lock.ts";

interface Call {
  readonly name: string;
  readonly request: { readonly lease?: string; readonly id?: string; readonly by?: string };
}

/** The scripted result of a call. Calls without one succeed immediately and find the lock free. */
type Plan = {
  readonly afterMs?: number;
  readonly reason?: string;
  readonly isFinal?: boolean;
  readonly answer?: object;
};
let plans: Record<string, Plan[]> = {};
let calls: Call[] = [];

/** A runner that returns scripted results instead of using the network. */
class ScriptedRunner extends Runner {
  override async runLongPoll(
    name: string,
    options: CallOptions,
    open: Parameters<Runner["runLongPoll"]>[2],
  ): Promise<never> {
    const unary = (_: unknown, request: object) =>
      this.runUnary(name, "read", null, request, options).then(
        (response: object) => ({ kind: "answered", response: { ...response, header: null } }),
        (error: unknown) => ({ kind: "refused", error }),
      );
    const endpoint = { current: { ping: (onAlive: () => void) => onAlive() }, platform: nodePlatform, unary };
    const answer = await open(endpoint as never, 1_250, new AbortController().signal, 1_250);
    if (answer.kind !== "answered") throw (answer as unknown as { error: Error }).error;
    return answer.response as never;
  }

  override runOverlapping(name: string, method: unknown, request: unknown, options: CallOptions): Promise<never> {
    return this.runUnary(name, "read", method, request, options);
  }

  override async runUnary(
    name: string,
    _kind: string,
    _method: unknown,
    request: unknown,
    { timeoutMs = 10_000, signal }: CallOptions,
  ): Promise<never> {
    calls.push({ name, request: request as Call["request"] });
    const { afterMs = 1, reason, isFinal = false, answer } = plans[name]?.shift() ?? {};
    const stop = signal ?? new AbortController().signal;
    await sleep(nodePlatform, Math.min(afterMs, timeoutMs), stop);
    const facts = { outcome: "not-applied", code: 0 } as const;
    if (stop.aborted) throw new QuorateError("stopped", { ...facts, reason: "CANCELLED", retryable: false });
    if (reason !== undefined || afterMs > timeoutMs) {
      throw new QuorateError("no", { ...facts, reason: reason ?? "DEADLINE", retryable: !isFinal });
    }
    const id = (request as Call["request"]).id || crypto.randomUUID();
    return { id, ttlMs: "9000", acquired: true, fence: "7", ahead: 0, value: "", ...answer } as never;
  }
}

let locks: Locks;
let runner: Runner;
const callsNamed = (name: string) => calls.filter((call) => call.name === name);
const waiting = { answer: { acquired: false, ahead: 1 } };

/** Advances the clock by `ms`, and returns "pending", "done" or the reason of the promise's rejection. */
async function stateAfter(ms: number, promise: Promise<unknown>): Promise<unknown> {
  let end: unknown = "pending";
  promise.then(
    () => (end = "done"),
    (error: QuorateError) => (end = error.reason),
  );
  await vi.advanceTimersByTimeAsync(ms);
  return end;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance", "setInterval", "clearInterval", "setTimeout", "clearTimeout"] });
  [plans, calls] = [{}, []];
  runner = new ScriptedRunner(["http://127.0.0.1:1"], undefined, 10_000, http2Transport());
  locks = new Locks(runner);
});
afterEach(() => {
  runner.close();
  vi.useRealTimers();
});

describe("acquiring a lock", () => {
  it("rejects an empty name before granting a lease", async () => {
    await expect(locks.acquire("")).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    expect(calls).toEqual([]);
  });

  it("applies each caller's own timeout and signal while the shared lease is being granted", async () => {
    plans["lease"] = [{ afterMs: 5_000 }];
    const stop = new AbortController();
    const stopped = locks.acquire("a", { signal: stop.signal });
    const patient = locks.acquire("a");
    expect(await stateAfter(1_600, locks.acquire("a", { timeoutMs: 500 }))).toBe("DEADLINE");
    stop.abort();
    expect(await stateAfter(0, stopped)).toBe("CANCELLED");
    expect(await stateAfter(5_000, patient)).toBe("done");
    expect(callsNamed("lease")).toHaveLength(1);
  });

  it("keeps its queue entry through a loss of quorum while its lease is valid", async () => {
    plans["lock"] = [waiting, { afterMs: 4_000, reason: "NO_QUORUM" }, waiting];
    expect(await stateAfter(5_000, locks.acquire("a"))).toBe("done");
    expect(callsNamed("lease")).toHaveLength(1);
  });

  it("makes a single attempt with a timeout of 0, however slow the nodes are", async () => {
    plans["lease"] = [{ afterMs: 2_000 }];
    plans["lock"] = [waiting];
    expect(await stateAfter(2_100, locks.acquire("a", { timeoutMs: 0 }))).toBe("LOCKED");
    expect(callsNamed("release")).toHaveLength(1);
  });
});

describe("locks and elections during a cluster outage", () => {
  const startOutage = () => {
    const injectFailures = () => Array.from({ length: 9_999 }, () => ({ afterMs: 500, reason: "UNREACHABLE" }));
    plans = { lease: injectFailures(), lock: injectFailures(), renewal: injectFailures(), release: injectFailures() };
  };
  const campaign = (options?: CallOptions) => createElection(runner, locks, "a").campaign("me", options);

  it.each([
    ["campaign", campaign],
    ["lock", (options?: CallOptions) => locks.acquire("a", options)],
  ])("a queued %s waits until it succeeds, is cancelled or times out", async (_, begin) => {
    plans["lock"] = [0, 1, 2].map(() => ({ ...waiting, afterMs: 10 }));
    const stop = new AbortController();
    const [patient, stopped, limited] = [begin(), begin({ signal: stop.signal }), begin({ timeoutMs: 20_000 })];
    await vi.advanceTimersByTimeAsync(5);
    startOutage();
    expect(await stateAfter(19_000, limited)).toBe("pending");
    expect(await stateAfter(3_000, limited)).toBe("UNREACHABLE");
    expect(await stateAfter(30_000, Promise.race([patient, stopped]))).toBe("pending");
    stop.abort();
    expect(await stateAfter(0, stopped)).toBe("CANCELLED");
    plans = {};
    expect(await stateAfter(1_000, patient)).toBe("done");
  });

  it("a new campaign keeps waiting, but a new lock request fails", async () => {
    startOutage();
    const leading = campaign();
    expect(await stateAfter(1_000, locks.acquire("b"))).toBe("UNREACHABLE");
    expect(await stateAfter(30_000, leading)).toBe("pending");
    plans = {};
    expect(await stateAfter(1_000, leading)).toBe("done");
  });

  it("a campaign ends on a non-retryable error or when the client is closed", async () => {
    plans["lock"] = [{ reason: "PERMISSION_DENIED", isFinal: true }];
    expect(await stateAfter(10, campaign())).toBe("PERMISSION_DENIED");
    startOutage();
    const leading = campaign();
    expect(await stateAfter(30_000, leading)).toBe("pending");
    runner.close();
    expect(await stateAfter(1_000, leading)).toBe("CLIENT_CLOSED");
  });
});

it("a campaign can wait for longer than 24 hours", async () => {
  plans["lease"] = [{ answer: { ttlMs: "86400000" } }];
  plans["lock"] = Array.from({ length: 9_100 }, () => ({ ...waiting, afterMs: 10_000 }));
  const leading = createElection(runner, locks, "a").campaign("me");
  expect(await stateAfter(25 * 3_600_000, leading)).toBe("pending");
  plans = {};
  expect(await stateAfter(11_000, leading)).toBe("done");
});

it("lock, election and lease calls reject misspelled or contradictory options before any request", async () => {
  const [election, leases, ttl] = [
    createElection(runner, locks, "a"),
    createLeasesApi(runner),
    { ttl: 5_000 } as never,
  ];
  const attempts = [
    locks.acquire("a", ttl),
    locks.acquire("a", { value: 7 as never }),
    locks.acquire("a", { timeoutMs: "5s" as never }),
    election.campaign("me", ttl),
    election.campaign({ ttlMs: 5_000 } as never),
    grantRenewedLease(runner, ttl),
    grantRenewedLease(runner, 5_000 as never),
    leases.list({ prefix: "a" } as never).next(),
    ...[{ lease: "a", ttlMs: 5_000 }, { lease: "" }, { lease: null }, { lease: {} }].map((life) =>
      new KeyValue(runner).put("k", "v", life as never),
    ),
  ];
  const reasons = await Promise.all(attempts.map((attempt) => stateAfter(0, attempt)));
  expect(reasons).toEqual(attempts.map(() => "INVALID_ARGUMENT"));
  expect(calls).toEqual([]);
});

it("a lock waiter that loses its lease rejoins the queue with a new lease", async () => {
  plans["lock"] = [waiting, { reason: "LEASE_NOT_FOUND", isFinal: true }];
  const lock = await advanceAndAwait(locks.acquire("a"));
  expect(lock.signal.aborted).toBe(false);
  const [first, , last] = callsNamed("lock");
  expect(last?.request.lease).not.toBe(first?.request.lease);
  plans["lock"] = [{ reason: "LEASE_NOT_FOUND", isFinal: true, afterMs: 30 }];
  expect(await stateAfter(50, locks.acquire("b", { timeoutMs: 20 }))).toBe("LEASE_NOT_FOUND");
});

describe("releasing a lock", () => {
  it("is repeated, and the lease is no longer shared, if a frozen node may still process the acquire request", async () => {
    const other = await advanceAndAwait(locks.acquire("other"));
    // The delay simulates a failover from a frozen node to a second one.
    plans["lock"] = [{ afterMs: 1_300 }];
    const lock = await advanceAndAwait(locks.acquire("a"), 1_400);
    await advanceAndAwait(lock.release());
    const [first] = callsNamed("release");
    await vi.advanceTimersByTimeAsync(6_100);
    expect(callsNamed("release")).toEqual([first, first, first]);
    const next = await advanceAndAwait(locks.acquire("a"));
    expect(callsNamed("lock").at(-1)?.request.lease).not.toBe(first?.request.lease);
    expect(other.signal.aborted).toBe(false);
    await advanceAndAwait(other.release());
    expect(callsNamed("lease revocation")).toMatchObject([{ request: { id: first?.request.lease } }]);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(callsNamed("release")).toHaveLength(4);
    await advanceAndAwait(next.release());
  });

  it("is retried after a failure, both in the background and when release() is called again", async () => {
    const other = await advanceAndAwait(locks.acquire("other"));
    const lock = await advanceAndAwait(locks.acquire("a"));
    plans["release"] = [{ reason: "NO_QUORUM" }, { reason: "NO_QUORUM" }];
    expect(await stateAfter(10, lock.release())).toBe("NO_QUORUM");
    expect(await stateAfter(10, lock.release())).toBe("NO_QUORUM");
    expect(await stateAfter(10, lock.release())).toBe("done");
    await vi.advanceTimersByTimeAsync(3_000);
    expect(callsNamed("release")).toHaveLength(4);
    await advanceAndAwait(other.release());
  });

  it("keeps the lease for the next lock without keeping the process alive", async () => {
    const timers = vi.spyOn(globalThis, "setInterval");
    const hasRef = () => timers.mock.results.map(({ value }) => (value as NodeJS.Timeout).hasRef());
    const lock = await advanceAndAwait(locks.acquire("a"));
    expect(hasRef()).toEqual([true]);
    await advanceAndAwait(lock.release());
    expect(hasRef()).toEqual([false]);
    await advanceAndAwait(locks.acquire("a"));
    expect(hasRef()).toEqual([true]);
  });
});

it("observing a lock's holder survives a loss of quorum after the first response", async () => {
  plans["holder"] = [{}, { reason: "NO_QUORUM" }, { answer: { fence: "8" } }];
  const seen = watchHolder(runner, "a");
  expect(await advanceAndAwait(seen.next())).toMatchObject({ value: { fence: 7 } });
  expect(await advanceAndAwait(seen.next())).toMatchObject({ value: { fence: 8 } });
  plans["holder"] = [{ reason: "NO_QUORUM" }];
  expect(await stateAfter(10, watchHolder(runner, "a").next())).toBe("NO_QUORUM");
});

/** Advances the fake clock slightly, then returns the promise's result. */
async function advanceAndAwait<Result>(promise: Promise<Result>, ms = 20): Promise<Result> {
  await vi.advanceTimersByTimeAsync(ms);
  return await promise;
}
