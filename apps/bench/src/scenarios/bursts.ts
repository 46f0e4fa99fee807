import { setTimeout as sleep } from "node:timers/promises";
import type { Suite } from "../suite.ts";
import { deployStore } from "../workloads/deployment.ts";
import { stockSuite } from "../workloads/stock.ts";
import type { Workload } from "../workloads/workload.ts";

const burstMs = 2_000;
/** Long enough for V8 to collect the garbage of an idle heap. */
const idleMs = 8_000;

/** The cost of calls that follow an idle period. */
export const burstSuite: Suite<Workload> = {
  cells: stockSuite.cells
    .filter(({ id }) => ["stock/put", "stock/get", "stock/get-1"].includes(id))
    .map((cell) => ({ ...cell, id: cell.id.replace("stock/", "burst/"), title: `like ${cell.id}, in bursts` })),
  supports: stockSuite.supports,
  // The result varies by several percent from one cluster to the next, so the repetitions must not share one.
  timing: () => ({ slices: 3, jitWarmUpCalls: 0, warmUpMs: 0, measureMs: burstMs }),
  async deploy(context) {
    const store = await deployStore(context);
    let idleSinceMs = 0;
    return {
      async measure(cell, run) {
        const isWarmUp = run.seed === 0;
        if (!isWarmUp) await sleep(Math.max(0, idleSinceMs + idleMs - performance.now()));
        const measured = await store.measure(cell, run);
        idleSinceMs = performance.now();
        return measured;
      },
    };
  },
};
