import type { Cell } from "../workloads/cell.ts";
import { formatSize } from "../workloads/throughput.ts";
import { BATCHES, measureBatchRate, measureSyncRate } from "./disk-rates.ts";
import { measureEchoRates } from "./echo-rates.ts";

/** The names under which the throughput limit of each component appears in the results. */
export const limits = {
  unary: "limit: unary echo",
  plain: "limit: unary echo, h2load",
  stream: "limit: stream echo",
  sync: "limit: fdatasync",
  batch: (size: number): string => `limit: LevelDB batches of ${size}`,
} as const;

const MEASURE_MS = 800;

/** Measures the components that every system builds on (gRPC, LevelDB, fsync) with values of this size. */
export function limitsCell(valueBytes: number): Cell {
  return {
    id: `limits/${formatSize(valueBytes).replace(" ", "")}`,
    title: `component limits of this machine, ${formatSize(valueBytes)}`,
    async run({ repetitions, tools, record }) {
      const recordRate = (repetition: number, contender: string, perSecond: number): void => {
        record({ contender, repetition, metrics: { perSecond }, errors: {} });
      };
      for (let repetition = 1; repetition <= repetitions; repetition++) {
        const { unary, plain, stream } = await measureEchoRates(valueBytes, MEASURE_MS, tools.h2load !== undefined);
        recordRate(repetition, limits.unary, unary);
        if (plain !== undefined) recordRate(repetition, limits.plain, plain);
        recordRate(repetition, limits.stream, stream);
        for (const size of BATCHES) {
          recordRate(repetition, limits.batch(size), await measureBatchRate(size, valueBytes, MEASURE_MS));
        }
        recordRate(repetition, limits.sync, await measureSyncRate(valueBytes, MEASURE_MS));
      }
    },
  };
}
