import type { RepairRate, ReplicaLimits } from "./api/replica.ts";

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/**
 * Limits and timeouts for a replica on a local network, with about 1 GiB of memory and operation deadlines of a few
 * seconds. Spread it to override single values: `{ ...defaultReplicaLimits, roundMs: 250 }`.
 */
export const defaultReplicaLimits: ReplicaLimits = Object.freeze({
  change: Object.freeze({
    probeMs: 5_000,
    reachMs: 10_000,
    graceMs: 2_000,
    retryMs: 500,
    catchUp: "copy",
    // These rates leave the remaining disk and network bandwidth to clients.
    copyKeysPerSecond: 100_000,
    copyBytesPerSecond: 64 * mebibyte,
  }),
  // This fits a 1 KiB application key plus its namespace prefix.
  keyBytesMax: 2 * kibibyte,
  payloadBytesMax: mebibyte,
  frameBytesMax: 4 * mebibyte,
  pageBytesMax: mebibyte,
  pageEntriesMax: 1_000,
  cachedRegistersBytesMax: 48 * mebibyte,
  cachedPromisesBytesMax: 32 * mebibyte,
  pendingOperationsMax: 10_000,
  roundMs: 1_000,
  backoffMinMs: 2,
  backoffMaxMs: 200,
  settleMs: 2_000,
  watchMs: 1_000,
});

/**
 * Ranges are small because reading and hashing them takes event loop time from clients. An urgent pass compares about
 * 20,000 registers per second and uses a third of a core on each of two members. The background pass compares 256 per
 * second, or a million in about an hour.
 */
export const defaultRepairRate: RepairRate = { entriesMax: 512, everyMs: 2_000, hurryMs: 22 };
