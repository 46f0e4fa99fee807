import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 27940, promises: 4.6, calls: 1252 },
  "batched get": { bytes: 13420, promises: 5.1, calls: 482 },
  "unary put": { bytes: 34040, promises: 7.4, calls: 1289 },
  "unary get": { bytes: 20190, promises: 8, calls: 516 },
  "lone put": { bytes: 108970, promises: 31.1, calls: 2485 },
  "lone get": { bytes: 47510, promises: 8.1, calls: 964 },
};
