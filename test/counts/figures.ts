import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 28010, promises: 4.6, calls: 1275 },
  "batched get": { bytes: 13420, promises: 5.1, calls: 482 },
  "unary put": { bytes: 34750, promises: 7.4, calls: 1312 },
  "unary get": { bytes: 20220, promises: 8, calls: 516 },
  "lone put": { bytes: 109050, promises: 31.1, calls: 2504 },
  "lone get": { bytes: 47630, promises: 8.1, calls: 962 },
};
