// @isolated: replaces globals
import type { Client } from "@quorate/client";
import { expect, it } from "vitest";
import { get, put, repeat, rewriteKeys, snapshot, transfer } from "./contention-work.ts";
import { type Work, measureLatencies } from "./healthy-cluster.ts";

it("a slow transaction on all keys commits while fast transactions keep writing them", async () => {
  const [slow = []] = await measureLatencies([rewriteKeys(4, 4, 40), ...Array<Work>(6).fill(rewriteKeys(2, 4))], 2_000);
  expect(slow.length).toBeGreaterThan(1);
  expect(slow.at(-1)).toBeLessThan(1_000);
});

it("a slow transaction commits while single-key transactions keep writing its keys", async () => {
  const [slow = []] = await measureLatencies([rewriteKeys(4, 4, 40), ...Array<Work>(6).fill(rewriteKeys(1, 4))], 2_000);
  // A starved transaction commits once, after the other callers have stopped.
  expect(slow.length).toBeGreaterThan(1);
});

it("a slow transaction commits while plain puts at all nodes keep writing its key", async () => {
  const puts = Array<Work>(3).fill((client) => client.put("k0", "v"));
  const [slow = [], ...others] = await measureLatencies([rewriteKeys(1, 1, 200), ...puts], 3_000);
  expect(slow.length).toBeGreaterThan(1);
  expect(Math.max(...others.flat())).toBeLessThan(1_000);
});

it.each<[string, (client: Client, signal: AbortSignal) => Promise<unknown>]>([
  ["put", (client, signal) => client.put("k0", "cancelled", { signal })],
  ["delete", (client, signal) => client.delete("k0", { signal })],
])("a %s can be cancelled while it waits for a retried transaction", async (_, write) => {
  let runs = 0;
  const errors: unknown[] = [];
  const slowTransaction: Work = (client, _stream, sleep) =>
    client.transaction(async (transaction) => {
      await transaction.get("k0");
      runs++;
      await sleep(200);
      await transaction.put("k0", "slow");
    });
  const competitor: Work = async (client, _stream, sleep) => {
    const waitForRun = async (run: number) => {
      const hasBegun = () => runs >= run;
      while (!hasBegun()) await sleep(1);
    };
    for (const run of [1, 2]) await waitForRun(run).then(() => client.put("k0", "v"));
    await waitForRun(3);
    const controller = new AbortController();
    void sleep(100).then(() => controller.abort());
    await write(client, controller.signal).catch((error: unknown) => errors.push(error));
  };
  await measureLatencies([slowTransaction, competitor], 1);
  expect(errors).toMatchObject([{ reason: "CANCELLED", outcome: "unknown" }]);
  expect(runs).toBe(3);
});

it("a slow transaction whose deadline passes before its turn reports its conflicts", async () => {
  const errors: unknown[] = [];
  const slowTransaction: Work = (client, _, sleep) =>
    client
      .transaction(
        async (transaction) => {
          await transaction.get("k0");
          await sleep(200);
          await transaction.put("k0", "slow");
        },
        { timeoutMs: 700 },
      )
      .catch((error: unknown) => errors.push(error));
  const [[tookMs] = []] = await measureLatencies([slowTransaction, (client) => client.put("k0", "v")], 700);
  expect(tookMs).toBeLessThanOrEqual(700);
  expect(errors[0]).toMatchObject({
    reason: "DEADLINE",
    outcome: "not-applied",
    message: expect.stringMatching(/\d attempts conflicted with concurrent writes/),
    metadata: { cause: "contention" },
  });
});

it.each<[string, Work]>([
  ["gets", (client) => client.get("k0")],
  ["lists without a snapshot", (client) => Array.fromAsync(client.list({ prefix: "k", snapshot: false }))],
])("%s of keys that are being written take one round trip, and do not slow the writer", async (_, read) => {
  const roundTripMs = 80;
  let inserted = 0;
  const overwrite: Work = (client) => client.put("k0", "v");
  const insert: Work = (client) => client.put(`k0/${inserted++}`, "v");
  const callers = [overwrite, read, read, insert, read, read];
  const latencies = await measureLatencies(callers, 50 * roundTripMs, {
    roundTripMs,
    isSlowFromStart: true,
    hasDefaultLimits: true,
  });
  const roundTrips = latencies.map((each) => Math.round((each.at(-2) ?? 0) / roundTripMs));
  expect(roundTrips).toEqual([1, 1, 1, 1, 1, 1]);
});

it("lists of keys that are always being written take a few round trips, and the writers keep most of their rate", async () => {
  const roundTripMs = 80;
  let inserted = 0;
  const overwrite: Work = (client) => client.put("k0", "v");
  const insert: Work = (client) => client.put(`k0/${inserted++}`, "v");
  const list: Work = (client) => Array.fromAsync(client.list({ prefix: "k" }));
  const setting = { roundTripMs, isSlowFromStart: true, hasDefaultLimits: true };
  const [overwrites = [], inserts = [], ...lists] = await measureLatencies(
    [overwrite, insert, list, list, list],
    100 * roundTripMs,
    setting,
  );
  expect(Math.min(overwrites.length, inserts.length)).toBeGreaterThan(70);
  expect(Math.max(...lists.flat()) / roundTripMs).toBeLessThan(15);
});

it.each([22, 26, 31])(
  "a transfer beside distant puts of its keys ends within 40 round trips (seed %i)",
  async (seed) => {
    const callers = [...repeat(6, transfer), ...repeat(3, get), ...repeat(3, put)];
    const latencies = await measureLatencies(callers, 40 * 300, { seed, roundTripMs: 300, isSlowFromStart: true });
    expect(Math.max(...latencies.flat()) / 300).toBeLessThan(40);
  },
);

it("a transfer that lost time at its own node is not overtaken by younger retries at the coordinator", async () => {
  const callers = [...repeat(9, transfer), ...repeat(3, snapshot)];
  const latencies = await measureLatencies(callers, 40 * 80, { seed: 65, roundTripMs: 80, isSlowFromStart: true });
  expect(Math.max(...latencies.flat()) / 80).toBeLessThan(40);
});
