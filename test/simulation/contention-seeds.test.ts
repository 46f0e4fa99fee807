// @isolated: replaces globals
import { describe, expect, it } from "vitest";
import { get, put, repeat, rewriteKeys, snapshot, transfer } from "./contention-work.ts";
import { type Work, measureLatencies } from "./healthy-cluster.ts";

it.each([
  { roundTripMs: 80, waitMsMax: 5_000 },
  { roundTripMs: 300, waitMsMax: 30_000 },
])(
  "every transfer of 12 callers among 10 accounts commits with round trips of $roundTripMs ms",
  async ({ roundTripMs, waitMsMax }) => {
    for (let seed = 1; seed <= 10; seed++) {
      const latencies = await measureLatencies(Array<Work>(12).fill(rewriteKeys(2, 10, 0, 30_000)), 25_000, {
        seed,
        roundTripMs,
      });
      expect(latencies.every((each) => each.length > 0)).toBe(true);
      expect(Math.max(...latencies.flat())).toBeLessThan(waitMsMax);
    }
  },
);

describe.each([80, 300])("12 callers on 10 keys with round trips of %i ms", (roundTripMs) => {
  it.each([
    ["transfers", repeat(12, transfer)],
    ["transfers, gets and puts", [...repeat(6, transfer), ...repeat(3, get), ...repeat(3, put)]],
    ["transfers and snapshots", [...repeat(9, transfer), ...repeat(3, snapshot)]],
  ])("%s end within 40 round trips", async (_, callers) => {
    for (let seed = 1; seed <= 10; seed++) {
      const latencies = await measureLatencies(callers, 40 * roundTripMs, { seed, roundTripMs, isSlowFromStart: true });
      expect(latencies.every((each) => each.length > 0)).toBe(true);
      const roundTrips = Math.max(...latencies.flat()) / roundTripMs;
      expect(roundTrips, `seed ${seed}`).toBeLessThan(40);
    }
  });
});
