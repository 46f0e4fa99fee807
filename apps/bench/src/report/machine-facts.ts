import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { cpus, loadavg, release, totalmem } from "node:os";
import type { Tools } from "../workloads/cell.ts";

/** The environment in which the results were measured. */
export interface MachineFacts extends Tools {
  readonly processor: string;
  readonly cores: number;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly node: string;
  readonly quorate: string;
  readonly commit: string;
  readonly startedAt: string;
  /** The one-minute load average before the run. */
  readonly loadBefore: number;
}

export function readMachineFacts(tools: Tools): MachineFacts {
  const processors = cpus();
  const manifest = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as {
    readonly version: string;
  };
  return {
    processor: processors[0]?.model ?? "unknown",
    cores: processors.length,
    memoryGiB: Math.round(totalmem() / 1024 ** 3),
    kernel: release(),
    node: process.versions.node,
    quorate: manifest.version,
    commit: firstOutputLine("git", ["-C", import.meta.dirname, "describe", "--always", "--dirty"]) ?? "unknown",
    ...tools,
    startedAt: new Date().toISOString(),
    loadBefore: loadavg()[0] ?? 0,
  };
}

/** The versions of the external programs; undefined for one that is not installed. */
export function findTools(): Tools {
  return { etcd: firstOutputLine("etcd", ["--version"]), h2load: firstOutputLine("h2load", ["--version"]) };
}

const COMMAND_TIMEOUT_MS = 5_000;

/** The first line that a command prints; undefined if it fails. */
export function firstOutputLine(command: string, args: readonly string[]): string | undefined {
  try {
    const output = execFileSync(command, args, {
      encoding: "utf8",
      timeout: COMMAND_TIMEOUT_MS,
      stdio: ["ignore", "pipe", "ignore"],
    });
    return output.split("\n", 1)[0]?.trim();
  } catch {
    return undefined;
  }
}
