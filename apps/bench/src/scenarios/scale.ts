import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import type { StoreCluster } from "../clusters/cluster.ts";
import { type Memory, readMemoryUsage } from "../clusters/process.ts";
import { startQuorate } from "../clusters/quorate.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { Sample } from "../samples/sample.ts";
import { endpointsOf } from "../workloads/testbed.ts";
import { type Cell, type Context, recordInterleaved, VALUE_BYTES } from "../workloads/cell.ts";
import { preload, measurePuts } from "./puts.ts";

/** The key counts to compare with {@link BASE}. */
export const keyCounts: readonly number[] = [100_000, 1_000_000, 10_000_000];

/** The key count of the baseline cluster. */
const BASE = 10_000;

export function scaleCellId(keys: number): string {
  return `scale/${keys}`;
}

/** The contender name for a key count. */
export function labelForKeyCount(keys: number): string {
  return `quorate, ${keys} keys`;
}

const MEMBERS = 3;
/** The most disk space per key: value, envelope and key, doubled during a LevelDB compaction. */
const DISK_BYTES_PER_KEY = 2 * (VALUE_BYTES + 256);

interface Prepared {
  readonly count: number;
  readonly cluster: StoreCluster;
  readonly generator: Generator;
  readonly fillPerSecond: number;
}

/** Measures put throughput and node memory, alternating between a cluster with `count` keys and the baseline. */
export function scaleCell(count: number): Cell {
  return {
    id: scaleCellId(count),
    title: `${count} vs ${BASE} keys of ${VALUE_BYTES} B: put throughput and node memory`,
    async run(context) {
      requireDiskSpace(count, context.log);
      const prepared: Prepared[] = [];
      try {
        for (const each of [BASE, count]) prepared.push(await startPreloadedCluster(each, context.log));
        await recordInterleaved(context, prepared, (one, repetition) => measureSample(one, repetition, context));
      } finally {
        await Promise.all(prepared.flatMap(({ cluster, generator }) => [generator.close(), cluster.close()]));
      }
    },
  };
}

async function startPreloadedCluster(count: number, log: (line: string) => void): Promise<Prepared> {
  const cluster = await startQuorate({ members: MEMBERS });
  let generator: Generator | undefined;
  try {
    generator = await startGenerator([{ kind: "session", endpoints: endpointsOf(cluster) }]);
    const { operations, seconds } = await preload(generator, { prefix: "scale", count }, log);
    return { count, cluster, generator, fillPerSecond: operations / seconds };
  } catch (error) {
    await generator?.close();
    await cluster.close();
    throw error;
  }
}

async function measureSample(
  { count, cluster, generator, fillPerSecond }: Prepared,
  repetition: number,
  { warmUpMs, measureMs }: Context,
): Promise<Sample> {
  const keys = { prefix: "scale", count };
  const { metrics, errors } = await measurePuts(generator, { keys, seed: repetition, warmUpMs, measureMs });
  const memory = await Promise.all(cluster.nodes.map(({ pid }) => readMemoryUsage(pid)));
  const all = { ...metrics, fillPerSecond, ...peakMemory(memory) };
  return { contender: labelForKeyCount(count), repetition, metrics: all, errors };
}

/** The largest resident memory of any node, with and without file mappings. */
function peakMemory(memory: readonly Memory[]): { readonly residentMiB: number; readonly ownMiB: number } {
  const residentMiB = Math.max(...memory.map((one) => one.residentMiB));
  return { residentMiB, ownMiB: Math.max(...memory.map((one) => one.residentMiB - one.mappedMiB)) };
}

/** Throws unless the temporary directory has space for `count` keys on every node. */
function requireDiskSpace(count: number, log: (line: string) => void): void {
  const needed = count * DISK_BYTES_PER_KEY * MEMBERS;
  const { bavail, bsize } = statfsSync(tmpdir());
  const [wanted, free] = [needed, bavail * bsize].map((bytes) => `${(bytes / 1024 ** 3).toFixed(1)} GiB`);
  if (bavail * bsize < needed) {
    throw new Error(
      `${count} keys may need ${wanted} in ${tmpdir()}, but only ${free} are free; set TMPDIR to a larger disk`,
    );
  }
  log(`${count} keys may need ${wanted} in ${tmpdir()}; ${free} are free`);
}
