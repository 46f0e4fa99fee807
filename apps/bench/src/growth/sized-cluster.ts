import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Client } from "@quorate/client";
import { type Cluster, createMemoryProbe, type MemoryProbe, readDirectoryMiB, startCluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { importClient } from "../client-module.ts";
import { toStoreNode } from "../clusters/cluster.ts";
import { scrapeMetricTotal } from "../clusters/counters.ts";
import { readMemory, totalCpuSeconds, totalWrittenBytes } from "../clusters/process.ts";
import type { Metrics } from "../samples/sample.ts";
import type { DeployContext } from "../suite.ts";

export const limitMiB = 512;
export const voters: readonly string[] = ["n1", "n2", "n3"];
const memorySampleMs = 100;

/** Three voters that are sized for {@link limitMiB}, and what they use. */
export class SizedCluster {
  readonly client: Client;
  readonly nodes: Cluster;
  readonly #probe: MemoryProbe;

  private constructor(nodes: Cluster, probe: MemoryProbe, client: Client) {
    this.nodes = nodes;
    this.#probe = probe;
    this.client = client;
  }

  static async start({ system, onClose }: DeployContext): Promise<SizedCluster> {
    const file = fileURLToPath(new URL(`../machines/backlog${extname(import.meta.url)}`, import.meta.url));
    const [flags, probe] = [["--machines", file, "--log-level", "warn"], createMemoryProbe(limitMiB)];
    const nodes = await startCluster({ names: voters, flags, env: probe.env, script: system.script });
    onClose(() => nodes.close());
    const { connect } = await importClient(system.clientModule);
    const client = connect({ endpoints: nodes.endpoints().slice(0, 1), discovery: false, timeoutMs: hangMs });
    onClose(() => client.close());
    return new SizedCluster(nodes, probe, client);
  }

  /** Starts stopped voters at their addresses. */
  async resume(names: readonly string[]): Promise<void> {
    const { nodes } = this;
    await Promise.all(
      names.map((name) => nodes.start(name, ["--listen-url", nodes.node(name).info.grpcUrl], { settle: false })),
    );
  }

  /** The sum of a metric over the running nodes. */
  readMetric(name: string): Promise<number> {
    const nodes = this.nodes.runningNodes().map((node) => toStoreNode(node, node.info.grpcUrl, node.info.httpUrl));
    return scrapeMetricTotal({ nodes }, name);
  }

  /** Runs a task of `count` operations. Memory and disk space are those of the largest node. Rejects if a node ends. */
  async measure(count: number, task: () => Promise<unknown>): Promise<Metrics> {
    const nodes = this.nodes.runningNodes();
    const pids = nodes.map(({ pid = 0 }) => pid);
    const peaks = { peakResidentMiB: 0, peakAnonymousMiB: 0 };
    const sample = (): void => {
      for (const { pid = 0 } of nodes.filter((node) => node.running())) {
        const { residentMiB, anonymousMiB } = readMemory([pid], 1);
        peaks.peakResidentMiB = Math.max(peaks.peakResidentMiB, residentMiB);
        peaks.peakAnonymousMiB = Math.max(peaks.peakAnonymousMiB, anonymousMiB);
      }
    };
    const [cpuSeconds, writtenBytes] = [totalCpuSeconds(pids), totalWrittenBytes(pids)];
    const timer = setInterval(sample, memorySampleMs);
    const [result] = await Promise.allSettled([task()]);
    clearInterval(timer);
    if (nodes.some((node) => !node.running())) throw new Error(`a node ended\n${this.nodes.logs()}`);
    if (result.status === "rejected") throw result.reason;
    sample();
    return {
      nodeMicros: (1_000_000 * (totalCpuSeconds(pids) - cpuSeconds)) / count,
      writtenBytes: (totalWrittenBytes(pids) - writtenBytes) / pids.length / count,
      ...peaks,
      heapMiB: Math.max(...(await Promise.all(pids.map((pid) => this.#probe.readHeapMiB(pid))))),
      diskMiB: Math.max(...nodes.map(({ name }) => readDirectoryMiB(join(this.nodes.directory, name)))),
    };
  }
}
