import { setTimeout as sleep } from "node:timers/promises";
import { pidsOf } from "../clusters/cluster.ts";
import { readMemory } from "../clusters/process.ts";
import type { Suite } from "../suite.ts";
import { deployStore } from "../workloads/deployment.ts";
import { stockPuts } from "../workloads/stock.ts";

/** Shows whether nodes return memory after a burst. The warm-up is the burst, and the measurement is the idle time. */
export const memorySuite: Suite = {
  cells: [{ id: "stock/memory", title: "resident memory at startup, after puts of 3,000 keys, and when idle again" }],
  supports: ["quorate", "etcd", "gateway"],
  timing: ({ jitWarmUpMs }, isQuick) => ({
    repetitions: 1,
    jitWarmUpMs: 0,
    warmUpMs: jitWarmUpMs,
    measureMs: isQuick ? 5_000 : 120_000,
  }),
  async deploy(context) {
    const store = await deployStore(context);
    const readMiB = (): number => readMemory(pidsOf(store.cluster), store.cluster.nodes.length).residentMiB;
    const startupMiB = readMiB();
    return {
      async measure(_cell, { warmUpMs, measureMs, seed }) {
        const { errors } = await store.measure(stockPuts, { warmUpMs: 0, measureMs: warmUpMs, seed });
        const loadedMiB = readMiB();
        await sleep(measureMs);
        return { metrics: { startupMiB, loadedMiB, idleMiB: readMiB() }, errors };
      },
    };
  },
};
