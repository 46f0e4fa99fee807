import type { Metrics } from "../samples/sample.ts";
import type { Cell, Suite } from "../suite.ts";
import { SizedCluster } from "./sized-cluster.ts";
import { steps } from "./steps.ts";

/** The sizes of the catalog. Each is compared with a tenth of itself. */
export const growthSizes: readonly number[] = [100_000, 1_000_000];

/** Measures each step once, on one cluster of this size and one of a tenth. `size` must be a multiple of 100. */
export function growthSuite(size: number): Suite<Cell & { readonly step: string }> {
  return {
    cells: Object.entries(steps).map(([step, { title }]) => ({ id: `growth/${size}/${step}`, title, step })),
    supports: ["quorate"],
    variants: ["tenth", "whole"],
    timing: () => ({ repetitions: 1, slices: 1, jitWarmUpMs: 0 }),
    async deploy(context) {
      const cluster = await SizedCluster.start(context);
      const done = new Set<string>();
      const run = async (name: string): Promise<Metrics> => {
        const step = steps[name];
        if (step === undefined) throw new Error(`no step is named ${name}`);
        for (const needed of step.needs ?? []) if (!done.has(needed)) await run(needed);
        done.add(name);
        return await step.run(cluster, context.variant === "tenth" ? size / 10 : size);
      };
      return { measure: async ({ step }) => ({ metrics: await run(step), errors: {} }) };
    },
  };
}
