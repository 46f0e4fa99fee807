import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const pendingWorkTest = `${services}/assembly/pending-work.test.ts`;
const keyTtlTest = `${services}/store/leases/key-ttl.test.ts`;

/** Mutants of the alarms and TTLs in the index. */
export const dueTimes: readonly Mutant[] = [
  {
    name: "window-blocked-by-waiting-alarms",
    rule: "R47",
    breaks: "alarms that cannot fire keep their places in the window",
    rewrites: [
      { file: `${services}/store/base/due-queue.ts`, from: "this.#window?.postpone(entry, delayMs);", to: "" },
    ],
    killer: byTest(pendingWorkTest, "block no others"),
  },
  {
    name: "retries-starve-later-work",
    rule: "R47",
    breaks: "a retry that is read from the store runs before all later entries",
    rewrites: [{ file: `${services}/store/base/due-queue.ts`, from: "isRetry ? now : order", to: "order" }],
    killer: byTest(`${services}/store/base/due-queue.test.ts`, "do not starve"),
  },
  {
    name: "backlog-hides-other-machines",
    rule: "R47",
    breaks: "the overdue alarms of one machine keep those of others out of the window",
    rewrites: [{ file: `${services}/store/base/due-queue.ts`, from: "this.#skipBacklogs();", to: "" }],
    killer: byTest(`${services}/actors/alarms/fairness.test.ts`, "exceeds the window"),
  },
  {
    name: "machines-share-one-turn",
    rule: "R47",
    breaks: "an alarm waits for all earlier ones of other machines",
    rewrites: [{ file: `${services}/store/base/due-queue.ts`, from: "groupOf: options.groupOf,", to: "" }],
    killer: byTest(`${services}/actors/alarms/fairness.test.ts`, "fits into the window"),
  },
  {
    name: "large-registers-admitted-by-count",
    rule: "R47",
    breaks: "work on large registers starts without memory for them",
    rewrites: [
      {
        file: `${services}/store/admission/gate.ts`,
        from: "if (bytes <= smallBytes) return await task();",
        to: "return await task();",
      },
    ],
    killer: byTest(`${services}/actors/instances/large-registers.test.ts`, "alarms are due together"),
  },
  {
    name: "alarm-fires-by-older-entry",
    rule: "R47",
    breaks: "an alarm fires at the due time of the one that it replaced",
    rewrites: [{ file: `${services}/actors/alarms/alarm-scheduler.ts`, from: " || alarm.at > order", to: "" }],
    killer: byTest(`${services}/actors/alarms/alarm-scheduler.test.ts`, "newer than its index entry"),
  },
  {
    name: "running-time-of-other-run",
    rule: "R47",
    breaks: "a saved running time is applied to the due times of a later run",
    rewrites: [{ file: `${services}/store/leases/running-time.ts`, from: "savedRuns.includes(run)", to: "true" }],
    killer: byTest(keyTtlTest, "ignores a saved running time"),
  },
  {
    name: "running-time-forgotten",
    rule: "R47",
    breaks: "a restart loses the time since the last write with a TTL",
    rewrites: [{ file: `${services}/store/leases/running-time.ts`, from: "savedRuns.includes(run)", to: "false" }],
    killer: byTest(keyTtlTest, "is not postponed by restarts"),
  },
  {
    name: "upgrade-restarts-ttls",
    rule: "R47",
    breaks: "the first build of the index ignores the saved ages",
    rewrites: [
      {
        file: `${services}/store/leases/ttl-expiry.ts`,
        from: "(leases.leftMs(register, renewal) ?? ttlMs)",
        to: "ttlMs",
      },
    ],
    killer: byTest(keyTtlTest, "continues from an age"),
  },
  {
    name: "leases-not-found-at-start",
    rule: "R47",
    breaks: "a restarted node does not track the leases in its store",
    rewrites: [{ file: `${services}/store/create-store.ts`, from: "? [startupEntry]", to: "? []" }],
    killer: byTest(pendingWorkTest, "the store is not scanned"),
  },
  {
    name: "ready-while-indexing",
    rule: "R47",
    breaks: "a node is ready before it has found its pending work",
    rewrites: [
      {
        file: `${services}/cluster/health/readiness.ts`,
        from: "index.status.isReady",
        to: "true",
      },
    ],
    killer: byTest(pendingWorkTest, "until it has built its index"),
  },
  {
    name: "silent-voter-keeps-rank",
    rule: "R47",
    breaks: "every window of a backlog waits for a dead voter",
    rewrites: [{ file: `${services}/store/leases/lease.ts`, from: "placement.isSilent(store)", to: "false" }],
    killer: byTest(`${services}/store/leases/backlog.test.ts`, "does not wait for a dead voter"),
  },
];
