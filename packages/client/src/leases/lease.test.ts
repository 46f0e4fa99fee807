// @isolated: counts all fake timers, which would include one that the background work of an earlier file sets.
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { QuorateError } from "../error.ts";
import type { Runner } from "../operations/runner.ts";
import { nodePlatform } from "../platform.ts";
import { type RenewedLease, grantRenewedLease } from "./lease.ts";

/** The scripted result of each renewal: its delay, and an error reason if it fails. */
let renewals: { readonly afterMs: number; readonly reason?: string }[] = [];
let calls: string[] = [];

const runner = {
  platform: nodePlatform,
  renewedLeases: new Set(),
  addCloseListener: () => () => {},
  async runUnary(name: string) {
    calls.push(name);
    return { id: "a", ttlMs: "8000" };
  },
  async runOverlapping(name: string, _method: unknown, _request: unknown, { timeoutMs = 1e9 }) {
    calls.push(name);
    const { afterMs, reason } = renewals.shift() ?? { afterMs: 1 };
    await new Promise((resolve) => setTimeout(resolve, Math.min(afterMs, timeoutMs)));
    if (afterMs <= timeoutMs && reason === undefined) return { ttlMs: "8000" };
    throw new QuorateError("no", { reason: reason ?? "DEADLINE", outcome: "not-applied", retryable: true, code: 4 });
  },
} as unknown as Runner;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance", "setInterval", "clearInterval", "setTimeout", "clearTimeout"] });
  [renewals, calls] = [[], []];
});
afterEach(() => {
  vi.useRealTimers();
});

const grantLease = (): Promise<RenewedLease> => grantRenewedLease(runner, { ttlMs: 8_000 });

describe("R24: a client-side lease", () => {
  it("stays valid as long as renewals succeed", async () => {
    const lease = await grantLease();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(lease.signal.aborted).toBe(false);
    expect(calls.length).toBeGreaterThan(15);
    await lease.end();
    expect([lease.signal.aborted, calls.at(-1)]).toEqual([true, "lease revocation"]);
  });

  it("stays valid for 7/8 of the TTL after the last successful renewal was sent", async () => {
    const lease = await grantLease();
    // The renewal is sent at 2.75 s and succeeds at 5.75 s. No later renewal gets a response.
    renewals = [{ afterMs: 3_000 }, ...Array.from({ length: 99 }, () => ({ afterMs: 1e9 }))];
    await vi.advanceTimersByTimeAsync(2_750 + 6_900);
    expect(lease.signal.aborted).toBe(false);
    await vi.advanceTimersByTimeAsync(350);
    expect(lease.signal.aborted).toBe(true);
    expect(lease.signal.reason).toMatchObject({ reason: "LEASE_LOST" });
    expect(lease.remainingMs).toBe(750);
  });

  it("leaves no renewal timer if the client is closed during the grant", async () => {
    vi.spyOn(runner, "addCloseListener").mockImplementationOnce(() => {
      throw new Error("closed");
    });
    await expect(grantLease()).rejects.toThrow("closed");
    expect(vi.getTimerCount()).toBe(0);
  });

  it("is lost as soon as either the wall clock or the monotonic clock passes its expiry", async () => {
    const lease = await grantLease();
    await vi.advanceTimersByTimeAsync(1_000);
    // Simulate system sleep, during which only the wall clock advances.
    vi.setSystemTime(Date.now() + 7_000);
    expect(lease.signal.aborted).toBe(true);
  });

  it("is lost when a renewal fails with LEASE_NOT_FOUND, but retries renewals after other errors", async () => {
    const lease = await grantLease();
    renewals = [
      { afterMs: 10, reason: "NO_QUORUM" },
      { afterMs: 10, reason: "NO_QUORUM" },
      { afterMs: 10 },
      { afterMs: 10, reason: "LEASE_NOT_FOUND" },
    ];
    await vi.advanceTimersByTimeAsync(5_000);
    expect(lease.signal.aborted).toBe(false);
    await vi.advanceTimersByTimeAsync(2_500);
    expect([renewals, lease.remainingMs]).toEqual([[], 0]);
    expect(lease.signal.aborted).toBe(true);
  });
});
