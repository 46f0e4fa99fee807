import { cpus, loadavg, release, totalmem } from "node:os";
import { goEnv } from "../generators/stock.ts";
import { firstOutputLine } from "../output-line.ts";

/** The versions of the optional programs; undefined for one that is not installed. */
export interface Tools {
  readonly etcd: string | undefined;
  /** The Go that builds the example. Also undefined if `protoc` is missing. */
  readonly exampleGo?: string | undefined;
  /** Also undefined if the sources of grpc-go are missing. */
  readonly go: string | undefined;
}

/** The environment in which the results were measured. */
export interface MachineFacts extends Tools {
  readonly processor: string;
  readonly cores: number;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly node: string;
  readonly startedAt: string;
  /** The one-minute load average before the run. */
  readonly loadBefore: number;
}

export function readMachineFacts(): MachineFacts {
  const processors = cpus();
  const hasGrpc = firstOutputLine("go", ["list", "google.golang.org/grpc"], goEnv) !== undefined;
  return {
    processor: processors[0]?.model ?? "unknown",
    cores: processors.length,
    memoryGiB: Math.round(totalmem() / 1024 ** 3),
    kernel: release(),
    node: process.versions.node,
    etcd: firstOutputLine("etcd", ["--version"]),
    go: hasGrpc ? firstOutputLine("go", ["version"]) : undefined,
    exampleGo: firstOutputLine("protoc", ["--version"]) && firstOutputLine("go-with-grpc", ["version"]),
    startedAt: new Date().toISOString(),
    loadBefore: loadavg()[0] ?? 0,
  };
}
