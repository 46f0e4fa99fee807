import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Cluster, createMemoryProbe } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { expect, it } from "vitest";
import { readMemory } from "../../apps/bench/src/clusters/process.ts";
import { sameUrlFlags, withClient, withCluster } from "../cluster/support/cluster-fixture.ts";
import {
  type Burst,
  type Item,
  createItems,
  keyBursts,
  largestLeaseBursts,
  machineBursts,
  otherKeyBursts,
} from "./support/memory/bursts.ts";
import { waitForRepair } from "./support/repair.ts";

// Select a part by its name, as in `npm run rehearse -- memory -t "alarms at 512 MiB with a voter down"`.
// The nodes write several GB to one disk. If it is slow, set `TMPDIR=/dev/shm`.

const names = ["n1", "n2", "n3"];
const machineFlags = ["--machines", join(import.meta.dirname, "support/memory/document.ts")];
const sampleIntervalMs = 20;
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
        it(`${name} at ${sizeMiB} MiB with ${hasVoterDown ? "a voter down" : "all voters"}`, ({ task }) =>
          withCluster({ names, flags, env: createMemoryProbe(sizeMiB).env }, (cluster) =>
            rehearse(cluster, { title: task.name, burst, items, sizeMiB, hasVoterDown }),
          ));
      }
    }
  }
}

interface Part {
  readonly title: string;
  readonly burst: Burst;
  readonly items: readonly Item[];
  readonly sizeMiB: number;
  readonly hasVoterDown: boolean;
}

async function rehearse(cluster: Cluster, { title, burst, items, sizeMiB, hasVoterDown }: Part): Promise<void> {
  const endpoints = cluster.endpoints().slice(0, 2);
  const report: string[] = [];
  const measure = async <Result>(step: string, run: () => Promise<Result>): Promise<Result> => {
    const startMs = performance.now();
    let peakMiB = 0;
    const timer = setInterval(() => (peakMiB = Math.max(peakMiB, readLargestNodeMiB(cluster))), sampleIntervalMs);
    try {
      return await run();
    } finally {
      clearInterval(timer);
      report.push(`${step} ${Math.ceil(peakMiB)} MiB in ${Math.round((performance.now() - startMs) / 1_000)} s`);
      expect.soft(peakMiB, `the peak memory of a node in the ${step}`).toBeLessThanOrEqual(sizeMiB);
    }
  };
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
        await cluster.start("n3", sameUrlFlags(cluster, "n3"));
        await waitForRepair(cluster);
      });
    }
    expect(cluster.runningNodes().map(({ name }) => name)).toEqual(names);
  } finally {
    console.log(`${title}: ${report.join(", ")}`);
  }
}

/** Includes a node's child processes, but not mapped files, which the kernel can reclaim. */
function readLargestNodeMiB(cluster: Cluster): number {
  const sizes = cluster.runningNodes().map(({ pid = 0 }) => {
    try {
      return readMemory([pid], 1).anonymousMiB;
    } catch {
      // The node or one of its children has just exited.
      return 0;
    }
  });
  return Math.max(0, ...sizes);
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
