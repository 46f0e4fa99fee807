import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 24160, promises: 4.5, calls: 1234 },
  "batched get": { bytes: 11430, promises: 5.1, calls: 449 },
  "unary put": { bytes: 32740, promises: 7.4, calls: 1301 },
  "unary get": { bytes: 19990, promises: 8, calls: 509 },
  "lone put": { bytes: 108130, promises: 31.1, calls: 2497 },
  "lone get": { bytes: 46180, promises: 8.1, calls: 956 },
  "lone transaction of 3 puts": { bytes: 307650, promises: 134.1, calls: 7478 },
  "lone transaction of 40 puts": { bytes: 1250650, promises: 135.2, calls: 55779 },
  "leased put": { bytes: 52550, promises: 13.7, calls: 2079 },
  "lone leased put": { bytes: 299730, promises: 113.2, calls: 7012 },
  "listed key": { bytes: 4420, promises: 0.4, calls: 94 },
};
