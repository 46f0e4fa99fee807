import { setTimeout as sleep } from "node:timers/promises";
import { hangMs } from "@quorate/harness/wait";
import { fnv1a } from "@quorate/primitives";
import { importClient } from "../client-module.ts";
import type { StoreCluster } from "../clusters/cluster.ts";
import { scrapeMetricTotal } from "../clusters/counters.ts";
import type { Suite } from "../suite.ts";
import type { System } from "../systems.ts";
import { type Environment, deployStore } from "../workloads/deployment.ts";
import { defineWorkload, type Workload } from "../workloads/workload.ts";

/** A load that depends on the storage engine. */
type StorageCell = Workload & { readonly hasBackup: boolean };

const session = { client: "session", through: "the first node" } as const;
const smallPuts = { ...session, operation: "put", callers: 256, keys: 10_000, prefix: "small" } as const;
const largePuts = { ...smallPuts, callers: 16, keys: 500, prefix: "large", valueBytes: 100_000 } as const;
const gets = { ...session, operation: "get", callers: 256, keys: 60_000, prefix: "fetched" } as const;
const lists = { ...session, operation: "all", callers: 1, keys: 10_000, prefix: "listed", lastMs: hangMs } as const;
const background = { perSecond: 500, valueBytes: 128 };

/** The register cache then has 8 MiB: about 9,000 keys, or fewer once lists use a part of it. */
const readMemoryLimitMiB = 160;
const pageDelayMs = 1_000;
/** A backup is replaced after this many pages, well before the node has sent the last one and released its snapshot. */
const backupPagesMax = 30;

/** Puts with default settings, and reads of more data than the nodes cache. Each also runs during a slow backup. */
export const storageSuites: readonly Suite<StorageCell>[] = [
  defineSuite({}, [
    defineWorkload("storage/put", "puts", smallPuts),
    defineWorkload("storage/put-large", "puts of 100 kB", largePuts),
  ]),
  defineSuite({ memoryLimitMiB: readMemoryLimitMiB }, [
    defineWorkload("storage/get", "uncached gets", gets),
    defineWorkload("storage/get-writes", "90% uncached gets and 10% puts", { ...gets, operation: "mixed" }),
    defineWorkload("storage/list", "uncached lists of 10,000 keys", lists),
    defineWorkload("storage/list-writes", "uncached lists of 10,000 keys beside puts", { ...lists, background }),
  ]),
];

function defineSuite(environment: Environment, workloads: readonly Workload[]): Suite<StorageCell> {
  const withBackup = (cell: Workload): StorageCell => ({
    ...cell,
    id: `${cell.id}-backup`,
    title: `like ${cell.id}, during a slow backup`,
    hasBackup: true,
  });
  return {
    // A backup stays open from one measurement to the next, so the cells that have one come last.
    cells: [...workloads.map((cell) => ({ ...cell, hasBackup: false })), ...workloads.map(withBackup)],
    supports: ["quorate"],
    reusesClusters: true,
    timing: ({ repetitions }) => ({
      repetitions: Math.min(repetitions, 4),
      jitWarmUpMs: 0,
      warmUpMs: 300,
      // A list takes half a second, so a shorter measurement would hold only two or three.
      measureMs: 5_000,
    }),
    async deploy(context) {
      const store = await deployStore(context, environment);
      const warmUp = (cell: Workload) => store.measure(cell, { warmUpMs: 0, measureMs: 2_000, seed: 0 });
      // This also writes all keys, without which a backup would fit in its buffers and release its snapshot at once.
      for (const cell of workloads) await warmUp(cell);
      let backup: SlowBackup | undefined;
      context.onClose(() => backup?.close());
      return {
        async measure(cell, run) {
          if (cell.hasBackup && (backup?.countPages() ?? Infinity) >= backupPagesMax) {
            await backup?.close();
            backup = await startSlowBackup(context.system, store.cluster);
            // A new backup fills its buffers at full speed.
            await warmUp(cell);
          }
          // The previous cell must not have cached the keys that this one draws.
          const measured = await store.measure(cell, { ...run, seed: run.seed + fnv1a(cell.id) });
          const snapshots = await scrapeMetricTotal(store.cluster, "quorate_backup_snapshots");
          if (snapshots > 0 !== cell.hasBackup) throw new Error(`${cell.id} ended with ${snapshots} open snapshots`);
          return measured;
        },
      };
    },
  };
}

type SlowBackup = Awaited<ReturnType<typeof startSlowBackup>>;

async function startSlowBackup(system: System, { nodes }: StoreCluster) {
  const { connect } = await importClient(system.clientModule);
  const client = connect({ endpoints: nodes.slice(0, 1).map(({ endpoint }) => endpoint), timeoutMs: hangMs });
  const { entries } = await client.backup();
  let [pages, isClosed] = [0, false];
  const reading = (async () => {
    for await (const _ of entries) {
      pages++;
      await sleep(pageDelayMs);
      if (isClosed) return;
    }
  })();
  // `close` reports the failure.
  reading.catch(() => undefined);
  return {
    countPages: () => pages,
    /** Rejects if the backup has failed. */
    async close() {
      isClosed = true;
      await reading.finally(() => client.close());
    },
  };
}
