// @isolated: replaces globals
import type { Client } from "@quorate/client";
import { Simulation, type Stream } from "@quorate/simulator/services";
import { ClientNetwork, drainMicrotasks } from "@quorate/testing/internal";
import { describe, expect, it } from "vitest";
import { ClientProcess } from "./context.ts";
import { VirtualGlobals, runInProcess } from "./globals.ts";
import { Nodes, urlOf } from "./nodes.ts";
import { generatePlan } from "./plan.ts";

/** One call that a caller repeats in a loop. */
type Work = (client: Client, stream: Stream, sleep: (ms: number) => Promise<void>) => Promise<unknown>;

const noFaults = { loss: 0, duplicate: 0, thrifty: 0, writeDeath: 0, broadcastDeath: 0, eio: 0, fullDisk: 0 };

const likeProduction = {
  nodes: 3,
  delayMs: 2,
  syncMs: 1,
  roundMs: 1_000,
  watchMs: 1_000,
  repairMs: 5_000,
  settleMs: 5_000,
  cachedRegisters: 1_000,
  cachedPromises: 1_000,
};

/** Runs each caller in a loop on one of three healthy nodes. Returns the sorted latencies of each caller. */
async function measureLatencies(
  callers: readonly Work[],
  forMs: number,
  { seed = 5, roundTripMs = 0, isSlowFromStart = false } = {},
): Promise<readonly (readonly number[])[]> {
  const plan = { ...generatePlan(5), delayMs: 1, lateResponses: 0, sandboxMs: 0, requestTimeoutMs: 5_000 };
  const simulation: Simulation = new Simulation(seed, {
    plan: { ...plan.cluster, ...(roundTripMs > 0 && likeProduction), changes: 0, forwarding: true, faults: noFaults },
    guestOf: (name, clock) => nodes.start(name, clock, network, (replica) => replica),
    addressOf: urlOf,
    ...(isSlowFromStart && { latencyOf: () => roundTripMs / 2 }),
    settle: drainMicrotasks,
  });
  const { time, stream, cluster } = simulation;
  const nodes = new Nodes(simulation, plan, () => {});
  const network: ClientNetwork = new ClientNetwork(simulation, plan, (url) => nodes.serverAt(url), runInProcess);
  const latencies = callers.map((): number[] => []);
  await new Promise(setImmediate);
  const globals = new VirtualGlobals(time, stream.fork("globals"));
  try {
    await simulation.bootstrap();
    await simulation.run("workload", 60_000, async () => {
      await time.sleep(2_000);
      for (const from of isSlowFromStart ? [] : cluster.nodes) {
        for (const to of cluster.nodes) cluster.network.slow(from.address, to.address, roundTripMs / 2);
      }
      const processes = cluster.nodes.map(({ name }) => new ClientProcess(`at ${name}`, network, [urlOf(name)]));
      const untilMs = time.nowMs + forMs;
      const runCaller = async (work: Work, index: number, { client }: ClientProcess): Promise<void> => {
        for (let beganAtMs = time.nowMs; beganAtMs < untilMs; beganAtMs = time.nowMs) {
          await work(client, stream, (ms) => time.sleep(ms));
          latencies[index]?.push(time.nowMs - beganAtMs);
        }
      };
      await Promise.all(
        callers.map((work, index) => {
          const process = processes.at(index % processes.length)!;
          return process.spawn(() => runCaller(work, index, process));
        }),
      );
    });
  } finally {
    globals.restore();
  }
  expect(simulation.watch.violation).toBeUndefined();
  return latencies.map((each) => each.toSorted((a, b) => a - b));
}

const keysOf = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `k${index}`);

/** A transaction function that rewrites `size` of `count` keys, and computes for `thinkMs`. */
function rewriteKeys(size: number, count: number, thinkMs = 0, timeoutMs = 10_000): Work {
  return (client, stream, sleep) => {
    const keys = stream.shuffled(keysOf(count)).slice(0, size);
    return client.transaction(
      async (transaction) => {
        await Promise.all(keys.map((key) => transaction.get(key)));
        if (thinkMs > 0) await sleep(thinkMs);
        await Promise.all(keys.map((key) => transaction.put(key, "v")));
      },
      { timeoutMs },
    );
  };
}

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
  });
});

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

const options = { timeoutMs: 30_000 };
const transfer = rewriteKeys(2, 10, 0, options.timeoutMs);
const get: Work = (client, stream) => client.get(stream.pick(keysOf(10)), options);
const put: Work = (client, stream) => client.put(stream.pick(keysOf(10)), "v", options);
const snapshot: Work = (client) => client.snapshot(keysOf(10), options);
const repeat = (count: number, work: Work) => Array<Work>(count).fill(work);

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
