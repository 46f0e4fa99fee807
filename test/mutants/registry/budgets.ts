import { type Mutant, byTest } from "../mutant.ts";

/** Mutants of the limits on memory and on health probes. */
export const budgets: readonly Mutant[] = [
  {
    name: "watch-growth-unlimited",
    rule: "R22",
    breaks: "an established watch grows beyond the memory limit",
    rewrites: [{ file: "packages/replica/src/watch/watch-budget.ts", from: "this.enforce();", to: "return;" }],
    killer: byTest("packages/replica/src/watch/watch-budget.test.ts", "ends the largest watch"),
  },
  {
    name: "new-watch-evicts-established",
    rule: "R22",
    breaks: "a new watch displaces an established one",
    rewrites: [{ file: "packages/replica/src/watch/watch-budget.ts", from: 'usage.state !== "starting"', to: "true" }],
    killer: byTest("packages/replica/src/watch/watch-budget.test.ts", "rejects a new watch"),
  },
  {
    name: "watch-batches-unpaced",
    rule: "R22",
    breaks: "all watchers build their batches at once",
    rewrites: [{ file: "packages/replica/src/watch/delivery-pacer.ts", from: "this.#bytes += bytes;", to: "" }],
    killer: byTest("packages/replica/src/watch/watch-budget.test.ts", "separate event loop iterations"),
  },
  {
    name: "waiting-calls-unlimited",
    rule: "R28",
    breaks: "any number of calls may wait",
    rewrites: [
      {
        file: "packages/services/src/api/pipeline.ts",
        from: "if (!operation.blocks) return this",
        to: "if (true) return this",
      },
    ],
    killer: byTest("packages/services/src/api/heap.test.ts", "warns of waiting calls"),
  },
  {
    name: "held-locks-unlimited",
    rule: "R28",
    breaks: "one lease may hold any number of locks",
    rewrites: [{ file: "packages/services/src/store/locks/lock.ts", from: "node.heap.checkLock(register);", to: "" }],
    killer: byTest("packages/services/src/api/heap.test.ts", "limits the held locks"),
  },
  {
    name: "heap-limits-separate",
    rule: "R28",
    breaks: "leases, locks and calls together may exceed the heap",
    rewrites: [{ file: "packages/services/src/store/admission/heap.ts", from: " - otherBytes", to: "" }],
    killer: byTest("packages/services/src/api/heap.test.ts", "limits leases and calls together"),
  },
  {
    name: "lease-limit-local",
    rule: "R28",
    breaks: "an idle voter grants leases that a busy one cannot hold",
    rewrites: [
      { file: "packages/services/src/store/admission/heap.ts", from: ", this.#stored.bytesMaxElsewhere()", to: "" },
    ],
    killer: byTest("packages/services/src/api/heap.test.ts", "another voter lacks the memory"),
  },
  {
    name: "lease-limit-of-witness",
    rule: "R28",
    breaks: "a small witness limits the leases of the voters",
    rewrites: [
      { file: "packages/services/src/cluster/health/condition.ts", from: 'replica().role() === "voter"', to: "true" },
    ],
    killer: byTest("packages/services/src/api/heap.test.ts", "the witness has little memory"),
  },
  {
    name: "workers-without-reserve",
    rule: "R28",
    breaks: "the leases of clients keep workers from claiming effects",
    rewrites: [
      {
        file: "packages/services/src/store/leases/countdown-limit.ts",
        from: "workerLeaseBytesMax",
        to: "leaseBytesMax",
      },
    ],
    killer: byTest("packages/services/src/api/heap.test.ts", "keeps a bounded reserve"),
  },
  {
    name: "limiters-without-reserve",
    rule: "R28",
    breaks: "the leases of clients stop limited effects",
    rewrites: [{ file: "packages/services/src/actors/effects/permits.ts", from: "= 1_024", to: "= 0" }],
    killer: byTest("packages/services/src/api/heap.test.ts", "keeps a bounded reserve"),
  },
  {
    name: "watch-creation-unpaced",
    rule: "R22",
    breaks: "a burst of new watches blocks the event loop",
    rewrites: [{ file: "packages/services/src/api/rpc/watch-stream.ts", from: "this.#stream.pause();", to: "" }],
    killer: byTest("packages/services/src/api/rpc/watch-stream.test.ts", "serves the first watches"),
  },
  {
    name: "takeover-ignores-distance",
    rule: "R47",
    breaks: "distant voters preempt the one that is doing due work",
    rewrites: [{ file: "packages/services/src/store/base/scheduler.ts", from: "taskPhases = 3", to: "taskPhases = 0" }],
    killer: byTest("packages/services/src/store/base/scheduler.test.ts", "takes a task over after"),
  },
  {
    name: "takeover-restarts",
    rule: "R47",
    breaks: "a task that is requested repeatedly is never taken over from a voter that lacks it",
    rewrites: [{ file: "packages/services/src/store/base/scheduler.ts", from: "delayMs <= 0 &&", to: "false &&" }],
    killer: byTest("packages/services/src/store/base/scheduler.test.ts", "scheduled again and again"),
  },
  {
    name: "repair-makes-way-forever",
    rule: "R29",
    breaks: "local transactions interrupt every round of a repair, whose ticket holds back the other nodes",
    rewrites: [
      {
        file: "packages/replica/src/proposer/key-promises.ts",
        from: "operation.needsAllMembers = false",
        to: "operation.needsAllMembers = true",
      },
    ],
    killer: byTest("packages/replica/src/proposer/all-members.test.ts", "once it has made way"),
  },
  {
    name: "probes-not-shared",
    rule: "R38",
    breaks: "every survey makes every member probe every other",
    rewrites: [
      {
        file: "packages/services/src/cluster/health/survey.ts",
        from: "address, timeoutMs, ageMsMax)",
        to: "address, timeoutMs, 0)",
      },
    ],
    killer: byTest("packages/services/src/cluster/health/shared-probes.test.ts", "seven idle members"),
  },
  {
    name: "probe-timeout-reused",
    rule: "G6",
    breaks: "a past timeout is reported as current silence",
    rewrites: [
      { file: "packages/services/src/cluster/health/shared-probes.ts", from: "result && { sentAtMs", to: "{ sentAtMs" },
    ],
    killer: byTest("packages/services/src/cluster/health/shared-probes.test.ts", "reuses neither a timeout"),
  },
  {
    name: "assessment-timeout-fixed",
    rule: "R31",
    breaks: "the probes of a membership change time out on a slow network",
    rewrites: [
      {
        file: "packages/services/src/cluster/health/change-assessor.ts",
        from: "probePhases = 6",
        to: "probePhases = 0",
      },
    ],
    killer: byTest("packages/services/src/cluster/health/change-assessor.test.ts", "allows for the time to connect"),
  },
  {
    name: "delayed-frame-frees-disk",
    rule: "R55",
    breaks: "a delayed frame makes a full disk seem to have space, so a change fills its reserve",
    rewrites: [{ file: "packages/replica/src/peers/peers.ts", from: "durable >= full.durable", to: "true" }],
    killer: byTest("packages/replica/src/peers/peers.test.ts", "then reports space"),
  },
  {
    name: "earlier-process-frees-disk",
    rule: "R55",
    breaks: "a delayed frame from before a restart makes a full disk seem to have space",
    rewrites: [
      {
        file: "packages/replica/src/peers/peers.ts",
        from: "processes.indexOf(process) > processes.indexOf(full.process)",
        to: "process !== full.process",
      },
    ],
    killer: byTest("packages/replica/src/peers/peers.test.ts", "then reports space"),
  },
  {
    name: "batch-loads-all-registers",
    rule: "R47",
    breaks: "a batch of small requests loads any number of large registers",
    rewrites: [
      { file: "packages/replica/src/acceptor/load-registers.ts", from: "bytes > bytesMax &&", to: "false &&" },
    ],
    killer: byTest("packages/replica/src/acceptor/load-registers.test.ts", "a few at a time"),
  },
  {
    name: "locks-unpaced",
    rule: "R47",
    breaks: "a transaction locks all its large values at once",
    rewrites: [{ file: "packages/replica/src/transactions/lock-resolver.ts", from: "this.#bytes += bytes;", to: "" }],
    killer: byTest("packages/replica/src/transactions/lock-resolver.test.ts", "a few at a time"),
  },
  {
    name: "large-values-prepared-together",
    rule: "R47",
    breaks: "every voter loads all values of a transaction that is too large to propose",
    rewrites: [
      {
        file: "packages/replica/src/transactions/proposal-attempt.ts",
        from: "isTooLarge !== false &&",
        to: "false &&",
      },
    ],
    killer: byTest("packages/replica/src/transactions/lock-resolver.test.ts", "a few at a time"),
  },
  {
    name: "lock-pace-fixed",
    rule: "R23",
    breaks: "a transaction that is aborted as too slow keeps its pace",
    rewrites: [{ file: "packages/replica/src/transactions/lock-attempt.ts", from: "2 ** lostCommits", to: "1" }],
    killer: byTest("packages/replica/src/transactions/lock-resolver.test.ts", "aborted as abandoned"),
  },
  {
    name: "large-lease-has-one-timeout",
    rule: "R71",
    breaks: "a lease whose deletion takes longer than a request never ends",
    rewrites: [{ file: "packages/services/src/store/leases/ending.ts", from: "bytes <= partBytesMax", to: "true" }],
    killer: byTest("packages/services/src/store/leases/ending.test.ts", "takes longer than a request"),
  },
  {
    name: "largest-register-forgotten",
    rule: "R47",
    breaks: "a restarted store does not report its large registers",
    rewrites: [{ file: "packages/store-level/src/level-store.ts", from: "files?.largestBlockBytes ?? 0", to: "0" }],
    killer: byTest("packages/store-level/src/open.io.test.ts", "the largest register"),
  },
  {
    name: "slow-renewal-ignored",
    rule: "R24",
    breaks: "a client ignores the response to a renewal after it has sent another",
    rewrites: [
      {
        file: "packages/client/src/operations/overlapping-attempts.ts",
        from: "lateResponse.resolve(result.response);",
        to: "",
      },
    ],
    killer: byTest("test/simulation/slow-renewals.test.ts", "keeps its lease"),
  },
  {
    name: "short-renewal-never-fails-over",
    rule: "R24",
    breaks: "a renewal with little time spends all of it on a hung endpoint",
    rewrites: [
      {
        file: "packages/client/src/operations/overlapping-attempts.ts",
        from: "Math.min(patienceShare * limitMs, remainingShareMax * leftMs)",
        to: "limitMs",
      },
    ],
    killer: byTest("test/simulation/slow-renewals.test.ts", "endpoints hang"),
  },
  {
    name: "slow-revocation-ends-next-grant",
    rule: "R71",
    breaks: "a revocation that outlasts its call deletes a later lease with the same id",
    rewrites: [{ file: "packages/services/src/store/leases/ending.ts", from: "found = step.lease;", to: "" }],
    killer: byTest("packages/services/src/store/leases/ending.test.ts", "before it was granted again"),
  },
];
