import { readFileSync, readdirSync } from "node:fs";
import { open, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { HostFacts } from "@quorate/client";
import { descriptorsMax } from "../net/descriptors.ts";
import { leastMemory } from "../base/memory-budget.ts";
import { memoryBytes } from "../base/memory-limit.ts";
import type { HostDiagnostics, HostReport } from "@quorate/services/cluster/host";

/** The same, for whoever asks while others do: the disk is tried once for all of them. */
export function onceAtATime(host: HostDiagnostics["host"]): HostDiagnostics["host"] {
  let running: Promise<HostReport> | undefined;
  return () => {
    running ??= host().finally(() => {
      running = undefined;
    });
    return running;
  };
}

/** What a node is to have room for. */
export interface Needs {
  readonly directory: string;
  readonly valueBytesMax: number;
  readonly hasMachines: boolean;
}

/** A store lets a file of this name lie beside it, should this process end before it is removed. */
const trialName = "quorate-trial.json.new";
const trialBytes = 4_096;
const syncsMax = 50;
const trialMsMax = 500;

/** Looks at the disk and at the limits of this process. Takes up to a second, and never rejects. */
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

/** Writes as a store does: a little at the end of a file, made durable each time. */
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
      // The first one also makes the file.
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

/** Without what is mapped from files, which the system takes back when it needs the room. */
function ownMemory(): number {
  try {
    const [, kibibytes] = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
    if (kibibytes !== undefined) return Number(kibibytes) * 1_024;
  } catch {
    // Only Linux tells it apart.
  }
  return process.memoryUsage.rss();
}
