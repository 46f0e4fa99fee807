import {
  type Cgroup,
  type ManagedProcess,
  type ProcessOptions,
  createMemoryCgroup,
  createMemoryProbe,
} from "@quorate/harness";
import { expect } from "vitest";
import { readMemory } from "../../../../apps/bench/src/clusters/process.ts";

const sampleIntervalMs = 20;

/** Gives each server its own memory limit: a cgroup where one may be created, or else a limit that it only reads. */
export class MemoryLimits implements Disposable {
  readonly sizeMiB: number;
  readonly #cgroups: Map<string, Cgroup | undefined> = new Map();

  constructor(sizeMiB: number) {
    this.sizeMiB = sizeMiB;
  }

  get method(): string {
    const [cgroup] = this.#cgroups.values();
    return cgroup === undefined ? "no cgroup; the kernel enforces nothing" : `cgroup v${cgroup.version}`;
  }

  settingsOf(name: string): Pick<ProcessOptions, "by"> & { readonly env?: Readonly<Record<string, string>> } {
    const cgroup = this.#cgroups.getOrInsertComputed(name, () => createMemoryCgroup(this.sizeMiB));
    return cgroup === undefined ? { env: createMemoryProbe(this.sizeMiB).env } : { by: cgroup.by };
  }

  /** Runs a step, and reports the peak of each server. Fails the test if one exceeds its limit, or loses a process to it. */
  async check<Result>(
    listServers: () => readonly ManagedProcess[],
    run: () => Promise<Result>,
    report: (peaks: string) => unknown,
  ): Promise<Result> {
    const [startMs, peaks] = [performance.now(), new Map<string, number>()];
    const sample = (): void => {
      for (const { name, pid = 0 } of listServers()) peaks.set(name, Math.max(peaks.get(name) ?? 0, readMiB(pid)));
    };
    const timer = setInterval(sample, sampleIntervalMs);
    try {
      return await run();
    } finally {
      clearInterval(timer);
      sample();
      report(`${[...peaks.values()].join("/")} MiB in ${Math.round((performance.now() - startMs) / 1_000)} s`);
      expect.soft(Math.max(...peaks.values()), "the peak memory of a server").toBeLessThanOrEqual(this.sizeMiB);
      const killed = [...this.#cgroups].filter(([, cgroup]) => countKills(cgroup) > 0).map(([name]) => name);
      expect.soft(killed, "the servers in which the kernel killed a process").toEqual([]);
    }
  }

  [Symbol.dispose](): void {
    for (const cgroup of this.#cgroups.values()) cgroup?.[Symbol.dispose]();
  }
}

function countKills(cgroup: Cgroup | undefined): number {
  return cgroup?.read(cgroup.version === 1 ? "memory.oom_control" : "memory.events", "oom_kill") ?? 0;
}

/** Includes child processes, but not cached and mapped files, which the kernel reclaims. */
function readMiB(pid: number): number {
  try {
    return Math.ceil(readMemory([pid], 1).anonymousMiB);
  } catch {
    // The server or one of its children has just exited.
    return 0;
  }
}
