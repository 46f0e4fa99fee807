import { readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import type { Suite } from "../suite.ts";
import { deployStore } from "../workloads/deployment.ts";
import { stockSuite } from "../workloads/stock.ts";
import type { Workload } from "../workloads/workload.ts";

type Totals = Readonly<Record<"bytes" | "promises", number>>;

/** What all nodes together allocate per call. It does not depend on the host. Each suite's cluster is measured once. */
export const allocationSuites: readonly Suite<Workload>[] = stockSuite.cells
  .filter(({ id }) => ["stock/put", "stock/get"].includes(id))
  .map((load) => ({
    cells: [{ ...load, id: load.id.replace("stock/", "allocations/"), title: `heap bytes and promises of ${load.id}` }],
    supports: ["quorate"],
    timing: () => ({ repetitions: 1, jitWarmUpMs: 0, jitWarmUpCalls: 60_000, measureMs: 10_000 }),
    async deploy(context) {
      const folder = createTempDirectory("allocations").path;
      const preload = new URL(`./count-allocations${extname(import.meta.url)}`, import.meta.url);
      const store = await deployStore(context, { preload, env: { QUORATE_BENCH_COUNTS: folder } });
      const pids = store.cluster.nodes.map(({ pid }) => pid);
      const readTotals = (signal: number): Promise<readonly Totals[]> => {
        for (const pid of pids) process.kill(pid, "SIGUSR2");
        return eventually(() => pids.map((pid) => JSON.parse(readFileSync(join(folder, `${pid}-${signal}`), "utf8"))));
      };
      return {
        async measure(cell, run) {
          const runLoad = () => store.measure(cell, { ...run, warmUpMs: 0 });
          if (run.seed === 0) return await runLoad();
          const [start, first, middle] = [await readTotals(1), await runLoad(), await readTotals(2)];
          const [second, end] = [await runLoad(), await readTotals(3)];
          const perCall = (name: keyof Totals, before: typeof start, after: typeof start, { metrics }: typeof first) =>
            after.reduce((sum, totals, at) => sum + totals[name] - (before[at]?.[name] ?? 0), 0) /
            (((metrics["perSecond"] ?? 0) * run.measureMs) / 1_000);
          const allocatedBytes = perCall("bytes", start, middle, first);
          return {
            metrics: { allocatedBytes, promises: perCall("promises", middle, end, second) },
            errors: second.errors,
          };
        },
      };
    },
  }));
