import type { WorkloadName } from "./workloads.ts";

/** What three nodes together spend on one operation. */
export type Counts = Readonly<Record<"bytes" | "promises" | "calls", number>>;

/** After a change that lowers a count, paste the rows that `node test/counts/main.ts` prints. */
export const figures: Readonly<Record<WorkloadName, Counts>> = {
  "batched put": { bytes: 35270, promises: 13.6, calls: 1445 },
  "batched get": { bytes: 15850, promises: 7.1, calls: 509 },
  "unary put": { bytes: 43450, promises: 16.4, calls: 1468 },
  "unary get": { bytes: 23910, promises: 10, calls: 528 },
  "lone put": { bytes: 114830, promises: 40.1, calls: 2609 },
  "lone get": { bytes: 48750, promises: 10.1, calls: 947 },
};
