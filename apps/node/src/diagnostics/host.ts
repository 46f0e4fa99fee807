import { readdirSync } from "node:fs";
import { open, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { HostFacts } from "@quorate/client";
import { messageOf, withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { fileDescriptorLimit } from "../net/descriptors.ts";
import { minimumMemoryBytes } from "@quorate/services/plan";
import { processMemoryBytes } from "../base/memory-limit.ts";
import { tryOrUndefined, tryReadFile } from "../base/try.ts";

/** Makes concurrent callers share one measurement. */
export function coalesceConcurrentCalls<Result>(measure: () => Promise<Result>): () => Promise<Result> {
  let running: Promise<Result> | undefined;
  return () => {
    running ??= measure().finally(() => {
      running = undefined;
    });
    return running;
  };
}

/** The settings that determine a node's resource needs. */
export interface ResourceSettings {
  readonly directory: string;
  readonly valueBytesMax: number;
  readonly hasMachines: boolean;
}

/** The store tolerates a leftover file with this name, in case the process dies before removing it. */
const probeFileName = "quorate-trial.json.new";
const probeBytes = 4_096;
const syncsMax = 50;
const probeMsMax = 500;
const diskTimeoutMs = 1_500;

type DiskFacts = Pick<HostFacts, "syncUs" | "syncUsMax" | "problem" | "freeBytes">;

/** Returns {@link examineHost} for a running node. On a hung disk it times out, and blocks only one thread. */
export function createHostExaminer(settings: ResourceSettings): () => Promise<HostFacts> {
  const measure = coalesceConcurrentCalls(() => measureDisk(settings.directory));
  const problem = `the test write did not complete within ${diskTimeoutMs / 1_000}s`;
  const timedOut = (): DiskFacts => ({ syncUs: undefined, syncUsMax: undefined, problem, freeBytes: 0 });
  return async () => describeHost(settings, await withTimeout(systemClock, diskTimeoutMs, measure(), timedOut));
}

/** Measures the disk and reads this process's limits. Takes up to a second, and never rejects. */
export async function examineHost(settings: ResourceSettings): Promise<HostFacts> {
  return describeHost(settings, await measureDisk(settings.directory));
}

async function measureDisk(directory: string): Promise<DiskFacts> {
  const disk = await measureSyncLatency(directory);
  const space = await statfs(directory).catch(() => undefined);
  return { ...disk, freeBytes: space === undefined ? 0 : space.bavail * space.bsize };
}

function describeHost({ directory, valueBytesMax, hasMachines }: ResourceSettings, disk: DiskFacts): HostFacts {
  const filesMax = fileDescriptorLimit();
  return {
    directory,
    ...disk,
    filesOpen: tryOrUndefined(() => readdirSync("/proc/self/fd").length) ?? 0,
    filesMax: Number.isFinite(filesMax) ? filesMax : 0,
    memoryBytes: anonymousMemoryBytes(),
    memoryBytesMax: processMemoryBytes(),
    memoryBytesNeeded: minimumMemoryBytes(valueBytesMax, hasMachines),
  };
}

/** Measures small synced appends, which is how the store writes. */
async function measureSyncLatency(directory: string): Promise<Pick<HostFacts, "syncUs" | "syncUsMax" | "problem">> {
  const path = join(directory, probeFileName);
  try {
    const file = await open(path, "w");
    try {
      const latenciesUs: number[] = [];
      const beganAt = performance.now();
      while (latenciesUs.length < syncsMax && performance.now() - beganAt < probeMsMax) {
        const startedAt = performance.now();
        await file.write(new Uint8Array(probeBytes));
        await file.datasync();
        latenciesUs.push(Math.round((performance.now() - startedAt) * 1_000));
      }
      // The first sync also creates the file, so it is not representative.
      const sorted = (latenciesUs.length > 1 ? latenciesUs.slice(1) : latenciesUs).toSorted((a, b) => a - b);
      return { syncUs: sorted[Math.floor(sorted.length / 2)], syncUsMax: sorted.at(-1), problem: "" };
    } finally {
      await file.close();
      await rm(path, { force: true });
    }
  } catch (error) {
    return { syncUs: undefined, syncUsMax: undefined, problem: messageOf(error) };
  }
}

/** The resident memory without file mappings, which the kernel can reclaim. */
function anonymousMemoryBytes(): number {
  // Only Linux reports anonymous memory separately.
  const [, kibibytes] = /^RssAnon:\s+(\d+) kB$/m.exec(tryReadFile("/proc/self/status") ?? "") ?? [];
  return kibibytes === undefined ? process.memoryUsage.rss() : Number(kibibytes) * 1_024;
}
