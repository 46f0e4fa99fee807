import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { expect, it } from "vitest";
import { sameUrlFlags, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import {
  type Burst,
  type Item,
  createItems,
  keyBursts,
  largestLeaseBursts,
  machineBursts,
  otherKeyBursts,
} from "./support/memory/bursts.ts";
import { MemoryLimits } from "./support/memory/limits.ts";
import { waitForRepair } from "./support/repair.ts";

// Select a part by its name, as in `npm run rehearse -- memory -t "alarms at 512 MiB with a voter down"`.
// The nodes write several GB. `TMPDIR` must be on a disk, because files in memory count against a cgroup's limit.

const names = ["n1", "n2", "n3"];
const machineFlags = ["--machines", join(import.meta.dirname, "support/memory/document.ts")];
const putIntervalMs = 100;

// A node needs 128 MiB, or 320 MiB with state machines.
const groups = [
  { bursts: keyBursts, sizes: [128, 512], votersDown: [false, true] },
  { bursts: otherKeyBursts, sizes: [128], votersDown: [true] },
  { bursts: largestLeaseBursts, sizes: [160], votersDown: [true] },
  { bursts: machineBursts, sizes: [320], votersDown: [true] },
  { bursts: machineBursts, sizes: [512], votersDown: [false, true] },
];

for (const { bursts, sizes, votersDown } of groups) {
  const [flags, small] = bursts === machineBursts ? [machineFlags, 1_000] : [[], 3_200];
  for (const [name, burst] of Object.entries(bursts)) {
    for (const sizeMiB of sizes) {
      // The large values are a quarter of the memory, and a node makes several copies of each.
      const items = createItems(sizeMiB / 4, small);
      for (const hasVoterDown of votersDown) {
        it(`${name} at ${sizeMiB} MiB with ${hasVoterDown ? "a voter down" : "all voters"}`, async ({ task }) => {
          using limits = new MemoryLimits(sizeMiB);
          await withEmptyCluster({ flags }, async (cluster) => {
            await cluster.form(...names.map((node) => ({ name: node, ...limits.settingsOf(node) })));
            await rehearse(cluster, { title: task.name, burst, items, limits, hasVoterDown });
          });
        });
      }
    }
  }
}

interface Part {
  readonly title: string;
  readonly burst: Burst;
  readonly items: readonly Item[];
  readonly limits: MemoryLimits;
  readonly hasVoterDown: boolean;
}

async function rehearse(cluster: Cluster, { title, burst, items, limits, hasVoterDown }: Part): Promise<void> {
  const endpoints = cluster.endpoints().slice(0, 2);
  const report: string[] = [];
  const measure = <Result>(step: string, run: () => Promise<Result>): Promise<Result> =>
    limits.check(
      () => cluster.runningNodes(),
      run,
      (peaks) => report.push(`${step} ${peaks}`),
    );
  try {
    await withClient({ endpoints, timeoutMs: hangMs }, async (client) => {
      const run = await measure("preparation", () => burst(client, items));
      if (hasVoterDown) await cluster.node("n3").kill();
      const { count, slowestMs, errors } = await measure("burst", () => putDuring(endpoints, run));
      report.push(`slowest of ${count} puts ${Math.round(slowestMs)} ms`);
      expect.soft(errors, "the errors of unrelated puts").toEqual([]);
    });
    if (hasVoterDown) {
      await measure("repair", async () => {
        await cluster.start("n3", sameUrlFlags(cluster, "n3"), limits.settingsOf("n3"));
        await waitForRepair(cluster);
      });
    }
    expect(cluster.runningNodes().map(({ name }) => name)).toEqual(names);
  } finally {
    console.log(`${title} (${limits.method}): ${report.join(", ")}`);
  }
}

/** Puts a small value through each endpoint, with the default timeout, until `run` has finished. */
async function putDuring(endpoints: readonly string[], run: () => Promise<void>) {
  const result = { count: 0, slowestMs: 0, errors: [] as string[] };
  let isRunning = true;
  const writers = endpoints.map((endpoint, index) =>
    withClient({ endpoints: [endpoint] }, async (client) => {
      while (isRunning) {
        const startMs = performance.now();
        await client.put(`unrelated-${index}`, "x").catch((error: unknown) => result.errors.push(messageOf(error)));
        result.count++;
        result.slowestMs = Math.max(result.slowestMs, performance.now() - startMs);
        await sleep(putIntervalMs);
      }
    }),
  );
  try {
    await run();
  } finally {
    isRunning = false;
    await Promise.all(writers);
  }
  return result;
}
