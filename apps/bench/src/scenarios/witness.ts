import { startQuorate } from "../clusters/quorate.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import { type Cell, VALUE_BYTES } from "../workloads/cell.ts";
import { IN_FLIGHT, measurePuts } from "./puts.ts";

/** The name of the witness cell. */
export const witnessId = "witness";

/** The names of the two layouts in the results. */
export const layouts = { voters: "quorate, 3 voters", witness: "quorate, 2 voters and a witness" } as const;

const KEYS = { prefix: "witness", count: 10_000 };

/** Measures puts with three voters, and with two voters and a witness. Both clusters run throughout, and alternate. */
export function witnessCell(): Cell {
  return {
    id: witnessId,
    title: `puts with and without a witness, ${IN_FLIGHT} in flight, ${VALUE_BYTES} B`,
    async run({ repetitions, jitWarmUpMs, warmUpMs, measureMs, record }) {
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
          await measurePuts(generator, { keys: KEYS, seed: 0, warmUpMs: jitWarmUpMs, measureMs });
        }
        for (let repetition = 1; repetition <= repetitions; repetition++) {
          for (const [contender, generator] of generators) {
            const measured = await measurePuts(generator, { keys: KEYS, seed: repetition, warmUpMs, measureMs });
            record({ contender, repetition, ...measured });
          }
        }
      } finally {
        for (const each of started.toReversed()) await each.close();
      }
    },
  };
}
