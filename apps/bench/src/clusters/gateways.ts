import type { ChildProcess } from "node:child_process";
import { withTimeout } from "@quorate/harness/wait";
import { killAndWait, spawnChild } from "./cleanup.ts";
import type { ClusterOptions, StoreCluster, StoreNode } from "./cluster.ts";
import { startQuorate } from "./quorate.ts";

const TIMEOUT_MS = 30_000;

/** Starts a quorate cluster with an etcd gateway beside each node. The endpoints are those of the gateways. */
export async function startGateways(script: string, options: ClusterOptions): Promise<StoreCluster> {
  const cluster = await startQuorate({ ...options, machine: "none" });
  const children: ChildProcess[] = [];
  const nodes: StoreNode[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(children.map(killAndWait));
    await cluster.close();
  };
  try {
    for (const node of cluster.nodes) {
      const flags = ["--name", node.name, "--endpoints", node.endpoint, "--listen-client-urls", "http://127.0.0.1:0"];
      const child = spawnChild(process.execPath, [script, ...flags, "--log-level", "error"], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      children.push(child);
      nodes.push({ ...node, endpoint: await withTimeout("a gateway to become ready", TIMEOUT_MS, readUrl(child)) });
    }
  } catch (error) {
    await close();
    throw error;
  }
  const gatewayPids = children.flatMap(({ pid }) => pid ?? []);
  return {
    system: "quorate",
    nodes,
    gatewayPids,
    leader: () => findWriter(nodes),
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function readUrl({ stdout }: ChildProcess): Promise<string> {
  for await (const line of stdout ?? []) return String(line).replace("quorate-etcd is ready at", "").trim();
  throw new Error("a gateway exited before it was ready");
}

async function findWriter(nodes: readonly StoreNode[]): Promise<StoreNode> {
  for (const node of nodes) {
    const response = await fetch(`${node.endpoint}/metrics`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (/^etcd_server_is_leader 1$/m.test(await response.text())) return node;
  }
  throw new Error("no gateway has written the log");
}
