import { startQuorate } from "../clusters/quorate.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { LoadReport } from "../generators/load.ts";
import type { Sample } from "../samples/sample.ts";
import type { Cell } from "../workloads/cell.ts";
import { loadMetrics } from "../workloads/contenders.ts";

/** The name of the witness cell. */
export const witnessId = "witness";

/** The names of the two layouts in the results. */
export const layouts = { voters: "quorate, 3 voters", witness: "quorate, 2 voters and a witness" } as const;

const VALUE_BYTES = 128;
const IN_FLIGHT = 256;
const KEYS = 10_000;

/** Measures puts with three voters, and with two voters and a witness. Both clusters run throughout, and alternate. */
export function witnessCell(): Cell {
  return {
    id: witnessId,
    title: `puts with and without a witness, ${IN_FLIGHT} in flight, ${VALUE_BYTES} B`,
    async run({ repetitions, jitWarmUpMs, warmUpMs, measureMs, note }) {
      const started: { close(): Promise<void> }[] = [];
      try {
        const generators = new Map<string, Generator>();
        for (const contender of Object.values(layouts)) {
          const cluster = await startQuorate({ members: 3, hasWitness: contender === layouts.witness });
          started.push(cluster);
          const endpoints = cluster.nodes.slice(0, 2).map(({ endpoint }) => endpoint);
          const generator = await startGenerator([{ kind: "session", endpoints }]);
          started.push(generator);
          generators.set(contender, generator);
          await put(generator, { seed: 0, warmUpMs: jitWarmUpMs, measureMs });
        }
        const samples: Sample[] = [];
        for (let repetition = 1; repetition <= repetitions; repetition++) {
          for (const [contender, generator] of generators) {
            const report = await put(generator, { seed: repetition, warmUpMs, measureMs });
            const sample = { contender, repetition, metrics: loadMetrics(report), errors: report.errors };
            note(sample);
            samples.push(sample);
          }
        }
        return samples;
      } finally {
        for (const each of started.toReversed()) await each.close();
      }
    },
  };
}

async function put(
  generator: Generator,
  run: { readonly seed: number; readonly warmUpMs: number; readonly measureMs: number },
): Promise<LoadReport> {
  const [report] = await generator.run({
    operation: "put",
    pace: { kind: "closed", inFlight: IN_FLIGHT },
    keys: { prefix: "witness", count: KEYS },
    valueBytes: VALUE_BYTES,
    ...run,
  });
  if (report === undefined) throw new Error("the load generator returned no result");
  return report;
}
