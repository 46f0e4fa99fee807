import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 24110, promises: 4.5, calls: 1234 },
  "batched get": { bytes: 11330, promises: 5.1, calls: 449 },
  "unary put": { bytes: 33010, promises: 7.4, calls: 1301 },
  "unary get": { bytes: 20190, promises: 8, calls: 509 },
  "lone put": { bytes: 108990, promises: 31.1, calls: 2497 },
  "lone get": { bytes: 47530, promises: 8.1, calls: 956 },
  "lone transaction of 3 puts": { bytes: 312110, promises: 134.1, calls: 7478 },
  "lone transaction of 40 puts": { bytes: 1277000, promises: 135.2, calls: 55780 },
  "leased put": { bytes: 53060, promises: 13.7, calls: 2085 },
  "lone leased put": { bytes: 302450, promises: 114.3, calls: 7012 },
  "listed key": { bytes: 0, promises: 0, calls: 0 },
};
