import { readFileSync, readdirSync } from "node:fs";
import { open, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { HostFacts } from "@quorate/client";
import { descriptorsMax } from "../net/descriptors.ts";
import { leastMemory } from "../base/memory-budget.ts";
import { memoryBytes } from "../base/memory-limit.ts";
import type { HostDiagnostics, HostReport } from "@quorate/services/internal";

/** Makes concurrent callers share one measurement. */
export function onceAtATime(host: HostDiagnostics["host"]): HostDiagnostics["host"] {
  let running: Promise<HostReport> | undefined;
  return () => {
    running ??= host().finally(() => {
      running = undefined;
    });
    return running;
  };
}

/** The settings that determine a node's resource needs. */
export interface Needs {
  readonly directory: string;
  readonly valueBytesMax: number;
  readonly hasMachines: boolean;
}

/** The store tolerates a leftover file with this name, in case the process dies before removing it. */
const trialName = "quorate-trial.json.new";
const trialBytes = 4_096;
const syncsMax = 50;
const trialMsMax = 500;

/** Measures the disk and reads this process's limits. Takes up to a second, and never rejects. */
export async function examineHost({ directory, valueBytesMax, hasMachines }: Needs): Promise<HostFacts> {
  const disk = await trySyncs(directory);
  const free = await statfs(directory).then(
    ({ bavail, bsize }) => bavail * bsize,
    () => 0,
  );
  const filesMax = descriptorsMax();
  return {
    directory,
    ...disk,
    freeBytes: free,
    filesOpen: filesOpen(),
    filesMax: Number.isFinite(filesMax) ? filesMax : 0,
    memoryBytes: ownMemory(),
    memoryBytesMax: memoryBytes(),
    memoryBytesNeeded: leastMemory(valueBytesMax, hasMachines),
  };
}

/** Measures small synced appends, which is how the store writes. */
async function trySyncs(directory: string): Promise<Pick<HostFacts, "syncUs" | "syncUsMax" | "problem">> {
  const path = join(directory, trialName);
  try {
    const file = await open(path, "w");
    try {
      const took: number[] = [];
      const beganAt = performance.now();
      while (took.length < syncsMax && performance.now() - beganAt < trialMsMax) {
        const startedAt = performance.now();
        await file.write(new Uint8Array(trialBytes));
        await file.datasync();
        took.push(Math.round((performance.now() - startedAt) * 1_000));
      }
      // The first sync also creates the file, so it is not representative.
      const usual = (took.length > 1 ? took.slice(1) : took).toSorted((a, b) => a - b);
      return { syncUs: usual[Math.floor(usual.length / 2)], syncUsMax: usual.at(-1), problem: "" };
    } finally {
      await file.close();
      await rm(path, { force: true });
    }
  } catch (error) {
    return { syncUs: undefined, syncUsMax: undefined, problem: error instanceof Error ? error.message : String(error) };
  }
}

function filesOpen(): number {
  try {
    return readdirSync("/proc/self/fd").length;
  } catch {
    return 0;
  }
}

/** The resident memory without file mappings, which the kernel can reclaim. */
function ownMemory(): number {
  try {
    const [, kibibytes] = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
    if (kibibytes !== undefined) return Number(kibibytes) * 1_024;
  } catch {
    // Only Linux reports anonymous memory separately.
  }
  return process.memoryUsage.rss();
}
