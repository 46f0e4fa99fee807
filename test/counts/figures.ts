import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 28080, promises: 4.6, calls: 1269 },
  "batched get": { bytes: 13650, promises: 5.1, calls: 478 },
  "unary put": { bytes: 35610, promises: 7.4, calls: 1306 },
  "unary get": { bytes: 20540, promises: 8, calls: 512 },
  "lone put": { bytes: 110710, promises: 31.1, calls: 2498 },
  "lone get": { bytes: 48320, promises: 8.1, calls: 958 },
};
