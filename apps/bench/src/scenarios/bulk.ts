import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, runCommand } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { leaderFirst, pidsOf, type StoreCluster } from "../clusters/cluster.ts";
import { scrapeMetricTotal } from "../clusters/counters.ts";
import { startStore } from "../clusters/start.ts";
import { measureUsage } from "../clusters/usage.ts";
import { etcd } from "../etcd/api.ts";
import { VALUE_BYTES } from "../generators/load.ts";
import { connectGrpc } from "../grpc.ts";
import type { Measurement } from "../samples/sample.ts";
import type { DeployContext, Suite } from "../suite.ts";

/** The steps on one prefix, in order. Each resolves with the number of keys that it reports, or a backup with 1. */
type Steps = Readonly<Record<"import" | "get" | "list" | "backup" | "delete", () => Promise<number>>>;

const value = "x".repeat(VALUE_BYTES);
/** etcdctl cannot import, so etcd gets transactions of this many puts, one at a time. */
const keysPerTransaction = 100;
/** V8 optimizes by count. */
const warmUpKeys = 60_000;

const common = { supports: ["quorate", "etcd"], reusesClusters: true, timing: () => ({ jitWarmUpMs: 1 }) } as const;

/** Imports, reads and deletes the keys of a prefix with each system's command line. */
export function bulkSuite(count: number): Suite {
  return {
    ...common,
    cells: [{ id: `bulk/${count}`, title: `import, list and delete ${count} keys with the command line` }],
    async deploy(context) {
      const { cluster, stepsFor } = await deployCluster(context, count);
      let runs = 0;
      const measureOnce = async () => {
        const { backup: _, ...steps } = await stepsFor(`bulk-${++runs}/`);
        return await measureSteps(cluster, count, { ...steps, collect: () => waitForCollection(cluster, count) });
      };
      return {
        async measure(_, { seed }) {
          if (seed === 0) for (let warm = count; warm < warmUpKeys; warm += count) await measureOnce();
          return await measureOnce();
        },
      };
    },
  };
}

/** It has its own clusters, because etcd's snapshot would include the history of other cells. */
export function backupSuite(count: number): Suite {
  return {
    ...common,
    cells: [{ id: `backup/${count}`, title: `back up ${count} keys with the command line` }],
    async deploy(context) {
      const { cluster, stepsFor } = await deployCluster(context, count);
      const steps = await stepsFor("backup/");
      await steps.import();
      return { measure: () => measureSteps(cluster, count, { backup: steps.backup }) };
    },
  };
}

async function deployCluster({ system, onClose }: DeployContext, count: number) {
  const cluster = await startStore(system, {});
  onClose(() => cluster.close());
  const stepsFor = async (prefix: string): Promise<Steps> => {
    const keys = Array.from({ length: count }, (_, index) => prefix + String(index).padStart(8, "0"));
    const endpoint = (await leaderFirst(cluster))[0]?.endpoint ?? "";
    return system.script === undefined
      ? etcdSteps(endpoint, prefix, keys)
      : quorateSteps(system.script, endpoint, prefix, keys);
  };
  return { cluster, stepsFor };
}

async function measureSteps(
  cluster: StoreCluster,
  count: number,
  steps: Readonly<Record<string, () => Promise<number>>>,
): Promise<Measurement> {
  const metrics: Record<string, number> = {};
  for (const [name, step] of Object.entries(steps)) {
    const { result, seconds, per } = await measureUsage(pidsOf(cluster), undefined, step);
    const expected = name === "get" || name === "backup" ? 1 : count;
    if (result !== expected) throw new Error(`${name} must report ${expected}, got ${result}`);
    metrics[`${name}Ms`] = 1_000 * seconds;
    metrics[`${name}CpuMs`] = per(1_000)["nodeMicros"] ?? 0;
  }
  return { metrics, errors: {} };
}

function quorateSteps(script: string, endpoint: string, prefix: string, keys: readonly string[]): Steps {
  const file = join(createTempDirectory("bulk").path, "keys.jsonl");
  writeFileSync(file, keys.map((key) => `${JSON.stringify({ key, value })}\n`).join(""));
  const run = (...args: string[]) => runCli(process.execPath, [script, ...args, "--endpoints", endpoint]);
  return {
    import: async () => JSON.parse(await run("import", file, "-w", "json")).written,
    get: async () => countEntries(await run("get", keys[0] ?? "")),
    list: async () => countEntries(await run("get", "--prefix", prefix)),
    backup: () => saveBackup((path) => run("backup", "save", path)),
    delete: async () => Number(await run("del", "--prefix", prefix)),
  };
}

function etcdSteps(endpoint: string, prefix: string, keys: readonly string[]): Steps {
  const run = (...args: string[]) => runCli("etcdctl", [...args, "--endpoints", endpoint]);
  const puts = keys.map((key) => ({ request_put: { key: Buffer.from(key), value: Buffer.from(value) } }));
  return {
    async import() {
      using stack = new DisposableStack();
      const connection = stack.adopt(connectGrpc(endpoint), (own) => own.close());
      let written = 0;
      while (written < puts.length) {
        const success = puts.slice(written, written + keysPerTransaction);
        written += (await connection.call(etcd.Txn, { success }, hangMs)).responses.length;
      }
      return written;
    },
    get: async () => countEntries(await run("get", keys[0] ?? "")),
    list: async () => countEntries(await run("get", "--prefix", prefix)),
    backup: () => saveBackup((path) => run("snapshot", "save", path)),
    delete: async () => Number(await run("del", "--prefix", prefix)),
  };
}

async function saveBackup(save: (path: string) => Promise<unknown>): Promise<number> {
  const path = join(createTempDirectory("bulk").path, "backup");
  await save(path);
  return Number(statSync(path).size > 0);
}

async function runCli(program: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(program, args, { timeoutMs: 10 * hangMs });
  if (code !== 0) throw new Error(`${program} ${args.join(" ")} failed: ${stderr}`);
  return stdout;
}

/** Both programs print a key and its value on a line each. */
function countEntries(output: string): number {
  return output.split("\n").filter((line) => line === value).length;
}

/** etcd keeps deleted keys until a compaction, which is not measured. */
async function waitForCollection(cluster: StoreCluster, count: number): Promise<number> {
  if (cluster.system === "etcd") return count;
  const isCollected = async () => (await scrapeMetricTotal(cluster, "quorate_store_tombstones")) === 0 || undefined;
  await eventually("the tombstones to be collected", isCollected, 10 * hangMs);
  return count;
}
