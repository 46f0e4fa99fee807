import { writeFileSync } from "node:fs";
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
import type { Suite } from "../suite.ts";

/** The three steps on one prefix. Each resolves with the number of keys that it reports. */
type Steps = Readonly<Record<"import" | "list" | "delete", () => Promise<number>>>;

const value = "x".repeat(VALUE_BYTES);
/** etcdctl cannot import, so etcd gets transactions of this many puts, one at a time. */
const keysPerTransaction = 100;

/** Imports, lists and deletes the keys of a prefix with each system's command line. */
export function bulkSuite(count: number): Suite {
  return {
    cells: [{ id: `bulk/${count}`, title: `import, list and delete ${count} keys with the command line` }],
    supports: ["quorate", "etcd"],
    reusesClusters: true,
    timing: () => ({ jitWarmUpMs: 1 }),
    async deploy({ system, onClose }) {
      const cluster = await startStore(system, {});
      onClose(() => cluster.close());
      let runs = 0;
      return {
        async measure() {
          const prefix = `bulk-${++runs}/`;
          const keys = Array.from({ length: count }, (_, index) => prefix + String(index).padStart(8, "0"));
          const endpoint = (await leaderFirst(cluster))[0]?.endpoint ?? "";
          const steps =
            system.script === undefined
              ? etcdSteps(endpoint, prefix, keys)
              : quorateSteps(system.script, endpoint, prefix, keys);
          const metrics: Record<string, number> = {};
          for (const [name, step] of Object.entries({ ...steps, collect: () => waitForCollection(cluster, count) })) {
            const { result, seconds, per } = await measureUsage(pidsOf(cluster), undefined, step);
            if (result !== count) throw new Error(`${name} must report ${count} keys, got ${result}`);
            metrics[`${name}Ms`] = 1_000 * seconds;
            metrics[`${name}CpuMs`] = per(1_000)["nodeMicros"] ?? 0;
          }
          return { metrics, errors: {} };
        },
      };
    },
  };
}

function quorateSteps(script: string, endpoint: string, prefix: string, keys: readonly string[]): Steps {
  const file = join(createTempDirectory("bulk").path, "keys.jsonl");
  writeFileSync(file, keys.map((key) => `${JSON.stringify({ key, value })}\n`).join(""));
  const run = (...args: string[]) => runCli(process.execPath, [script, ...args, "--endpoints", endpoint]);
  return {
    import: async () => JSON.parse(await run("import", file, "-w", "json")).written,
    list: async () => countEntries(await run("get", "--prefix", prefix)),
    delete: async () => Number(await run("del", "--prefix", prefix)),
  };
}

function etcdSteps(endpoint: string, prefix: string, keys: readonly string[]): Steps {
  const run = (...args: string[]) => runCli("etcdctl", [...args, "--prefix", prefix, "--endpoints", endpoint]);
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
    list: async () => countEntries(await run("get")),
    delete: async () => Number(await run("del")),
  };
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
