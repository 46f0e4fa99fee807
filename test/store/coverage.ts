import { faultNames } from "./faults.ts";

/** What a range of seeds must reach to be a meaningful test. */
export const situations = [
  "tables in three levels",
  "several tables in one sorted level",
  "compaction under a snapshot",
  "compaction beside a write",
  "snapshot read after a compaction",
  "snapshot read to its end",
  "clean reopen",
  "crash while idle",
  "erase",
  "bit flips while closed",
  "damage reported",
  "manifest write fails",
  "unacknowledged change kept",
  "unacknowledged change dropped",
  ...faultNames,
] as const;

export type Situation = (typeof situations)[number];
