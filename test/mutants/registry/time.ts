import { type Mutant, byTest } from "../mutant.ts";

const keeperTest = "packages/services/src/store/leases/expiry.test.ts";
const handlersTest = "apps/node/src/grpc/leases.io.test.ts";

/** Mutants of leases, locks, alarms and the clocks that they depend on. */
export const time: readonly Mutant[] = [
  {
    name: "ended-by-age",
    rule: "R24",
    breaks: "a renewed lease expires at the time computed from its first revision",
    rewrites: [
      {
        file: "packages/services/src/store/leases/expiry.ts",
        from: "else if (this.ages.get(register)?.renewal !== countdown.renewal) this.#startCountdown(register, countdown);",
        to: "else if (this.ages.get(register) === undefined) this.#startCountdown(register, countdown);",
      },
    ],
    killer: byTest(keeperTest, "a lease expires only after this node has observed the same revision for the full TTL"),
  },
  {
    name: "renewal-overlooked",
    rule: "R24",
    breaks: "a lease expires without a check of its revision",
    rewrites: [
      {
        file: "packages/services/src/store/leases/lease.ts",
        from: "(current) => renewalOf(current) === renewal",
        to: "() => true",
      },
    ],
    killer: byTest(handlersTest, "is not expired by a node that read it before a renewal"),
  },
  {
    name: "lease-timed-from-response",
    rule: "R24",
    breaks: "a holder measures its lease from the response to a renewal instead of from the request",
    rewrites: [
      {
        file: "packages/client/src/leases/lease.ts",
        from: "if (!this.isExpired) this.sentAt = sentAt;",
        to: "if (!this.isExpired) this.sentAt = { ...sentAt, ...currentTimestamp(this.runner.platform) };",
      },
    ],
    killer: byTest(
      "packages/client/src/leases/lease.test.ts",
      "for 7/8 of the TTL after the last successful renewal was sent",
    ),
  },
  {
    name: "sleep-not-noticed",
    rule: "R24",
    breaks: "a holder measures its lease only by the monotonic clock, which stops while the machine sleeps",
    rewrites: [
      {
        file: "packages/client/src/leases/lease.ts",
        from: "return Math.max(platform.now() - monotonicMs, platform.wall() - wallMs);",
        to: "return Math.max(platform.now() - monotonicMs, 0 * wallMs);",
      },
    ],
    killer: byTest(
      "packages/client/src/leases/lease.test.ts",
      "is lost as soon as either the wall clock or the monotonic clock passes its expiry",
    ),
  },
  {
    name: "fencing-tokens-restart",
    rule: "R72",
    breaks: "fencing tokens restart at 1 when the lock is free",
    rewrites: [
      {
        file: "packages/services/src/store/locks/queue.ts",
        from: "hadPlace ? { ...lock, places }",
        to: "hadPlace ? { ...lock, fence: places.length === 0 ? 0 : lock.fence, places }",
      },
    ],
    killer: byTest(handlersTest, "in arrival order, with increasing fencing tokens"),
  },
  {
    name: "kept-key-deleted",
    rule: "R71",
    breaks: "lease expiry deletes a key that was overwritten without the lease",
    rewrites: [
      {
        file: "packages/services/src/store/leases/ending.ts",
        from: "if (contents.get(each)?.tag === id) writes.set(each, undefined);",
        to: "if (contents.get(each)?.tag !== undefined || id !== undefined) writes.set(each, undefined);",
      },
    ],
    killer: byTest(handlersTest, "deletes its keys when revoked, except those overwritten without the lease"),
  },
  {
    name: "one-clock-decides",
    rule: "R74",
    breaks: "an alarm is considered due by the local clock alone",
    rewrites: [
      {
        file: "packages/replica/src/peers/wall-clocks.ts",
        from: "return this.#clusterTime(majorityTime);",
        to: "return this.#clock.wall?.() ?? this.#clusterTime(majorityTime);",
      },
    ],
    killer: byTest(
      "packages/replica/src/peers/wall-clocks.test.ts",
      "the cluster time is the time that a majority of the members' clocks has reached",
    ),
  },
  {
    name: "newcomer-guesses",
    rule: "R74",
    breaks: "a node that has just started picks one of two clocks, although a peer knows all three",
    rewrites: [
      {
        file: "packages/replica/src/peers/wall-clocks.ts",
        from: "if (isUnsure && this.#agreed !== undefined)",
        to: "if (!isUnsure && this.#agreed !== undefined)",
      },
    ],
    killer: byTest(
      "packages/replica/src/peers/wall-clocks.test.ts",
      "a restarted node adopts the cluster time from a member that knows all clocks",
    ),
  },
  {
    name: "set-by-the-earlier-clock",
    rule: "R74",
    breaks: "an alarm is set by the earlier of two differing clocks, and fires early by the other",
    rewrites: [
      {
        file: "packages/services/src/store/base/cluster-time.ts",
        from: "replica().timeAtMost();",
        to: "replica().time();",
      },
    ],
    killer: byTest(
      "packages/services/src/actors/instances/execute.test.ts",
      "a transition's `now` is the upper bound of the cluster time, so that its alarms never fire early",
    ),
  },
  {
    name: "ended-half-way",
    rule: "R24",
    breaks: "a lease expires after half of its TTL",
    rewrites: [
      {
        file: "packages/services/src/store/leases/expiry.ts",
        from: "this.#tasks.set(register, atMs + ttlMs - this.#clock.now(), atMs + ttlMs);",
        to: "this.#tasks.set(register, atMs + ttlMs / 2 - this.#clock.now(), atMs + ttlMs);",
      },
    ],
    killer: byTest("packages/services/src/store/leases/faults.test.ts", "one holder at a time"),
  },
  {
    name: "alarm-rung-again",
    rule: "R75",
    breaks: "an alarm is mistaken for one that was set later under the same name",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/consume-work.ts",
        from: "return alarm !== undefined && isSameAlarm(alarm, expected) ?",
        to: "return alarm !== undefined && expected !== undefined ?",
      },
    ],
    killer: byTest(
      "packages/services/src/actors/alarms/fire.test.ts",
      "an alarm fires once even if several nodes fire it concurrently",
    ),
  },
  {
    name: "dead-request-releases",
    rule: "R73",
    breaks: "a failed lock request removes a queue entry that its retry has claimed",
    rewrites: [
      {
        file: "packages/services/src/store/locks/queue.ts",
        from: "if (remaining.length === 0) return",
        to: "if (remaining.length >= 0) return",
      },
    ],
    killer: byTest("packages/services/src/store/leases/faults.test.ts", "one holder at a time"),
  },
  {
    name: "timeout-releases-holder",
    rule: "R73",
    breaks: "a lock request that times out removes its queue entry although that entry has become the holder",
    rewrites: [
      {
        file: "packages/services/src/store/locks/queue.ts",
        from: "isFinal && place !== lock.places[0]",
        to: "isFinal",
      },
    ],
    killer: byTest("apps/node/src/integration/lock-waiters.io.test.ts", "when it timed out just before its turn"),
  },
  {
    name: "half-close-unnoticed",
    rule: "R73",
    breaks: "a REST waiter stays queued after its client has closed the connection",
    rewrites: [
      {
        file: "apps/node/src/http/adapter.ts",
        from: 'socket.once("end", () => end.abort()).once',
        to: "socket.once",
      },
    ],
    killer: byTest(
      "apps/node/src/integration/lock-waiters.io.test.ts",
      "closes its connection is removed from the queue",
    ),
  },
  {
    name: "regrant-revives-lock",
    rule: "R73",
    breaks: "a lock queue entry is valid for any lease with the same id",
    rewrites: [
      {
        file: "packages/services/src/store/leases/content.ts",
        from: "entry.grant === grant;",
        to: "grant !== undefined;",
      },
    ],
    killer: byTest("packages/services/src/store/leases/faults.test.ts", "does not revive its lock"),
  },
  {
    name: "attach-renews",
    rule: "R24",
    breaks: "attaching a key restarts the TTL of a lease",
    rewrites: [
      {
        file: "packages/services/src/store/leases/content.ts",
        from: "renewal?.version === current.version ?",
        to: "renewal?.version === -1 ?",
      },
    ],
    killer: byTest("apps/node/src/integration/lease-ages.io.test.ts", "only a keep-alive renews"),
  },
  {
    name: "renewal-after-attach-missed",
    rule: "R24",
    breaks: "a keep-alive after a key was attached does not count",
    rewrites: [
      {
        file: "packages/services/src/store/leases/content.ts",
        from: "renewal?.version === current.version ?",
        to: "renewal !== undefined ?",
      },
    ],
    killer: byTest("apps/node/src/integration/lease-ages.io.test.ts", "only a keep-alive renews"),
  },
  {
    name: "restart-renews",
    rule: "R24",
    breaks: "a restart counts every TTL from zero",
    rewrites: [
      {
        file: "packages/services/src/store/leases/ages.ts",
        from: "atMs: nowMs - (lastMs - atMs)",
        to: "atMs: nowMs",
      },
    ],
    killer: byTest(
      "apps/node/src/integration/lease-ages.io.test.ts",
      "the time since a lease's last renewal accumulates across restarts, and is reset by a renewal",
    ),
  },
  {
    name: "age-of-earlier-renewal",
    rule: "R24",
    breaks: "a renewal inherits the age of the one before it",
    rewrites: [
      {
        file: "packages/services/src/store/leases/ages.ts",
        from: "known?.renewal === renewal ?",
        to: "known !== undefined ?",
      },
    ],
    killer: byTest(
      "apps/node/src/integration/lease-ages.io.test.ts",
      "the time since a lease's last renewal accumulates across restarts, and is reset by a renewal",
    ),
  },
  {
    name: "transition-overtakes-alarm",
    rule: "R76",
    breaks: "a transition runs although an alarm of its instance is due",
    rewrites: [
      {
        file: "packages/services/src/actors/instances/execute.ts",
        from: "const dueBy = dueByOf(register);",
        to: "const dueBy = undefined;",
      },
    ],
    killer: byTest("packages/services/src/actors/alarms/faults.test.ts", "fire before the next transition"),
  },
  {
    name: "forwarded-overtakes-alarm",
    rule: "R76",
    breaks: "a forwarded transition runs although an alarm is due",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/commands.ts",
        from: "unlessAlarmDue(change, dueBy ?? undefined)",
        to: "unlessAlarmDue(change, undefined)",
      },
    ],
    killer: byTest("packages/services/src/actors/alarms/catch-up.test.ts", "a forwarded transition"),
  },
  {
    name: "transaction-overtakes-alarm",
    rule: "R76",
    breaks: "a transaction runs although an alarm is due",
    rewrites: [
      {
        file: "packages/services/src/actors/alarms/catch-up.ts",
        from: "if (due.size > 0) throw",
        to: "if (due.size < 0) throw",
      },
    ],
    killer: byTest("packages/services/src/actors/alarms/faults.test.ts", "fire before the next transition"),
  },
  {
    name: "unchosen-alarm-fires",
    rule: "R75",
    breaks: "an alarm is identified by its operation alone, whichever attempt set it",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/tag.ts",
        from: '["set", "at", "transition", "input", "by"]',
        to: '["set"]',
      },
    ],
    killer: byTest(
      "packages/services/src/actors/alarms/fire.test.ts",
      "an alarm from a proposal that was not chosen neither fires nor clears the chosen alarm",
    ),
  },
  {
    name: "lease-of-another-user",
    rule: "R27",
    breaks: "any user who knows the id of a lease may use it",
    rewrites: [
      {
        file: "packages/services/src/store/leases/permissions.ts",
        from: "return owner === undefined || !isRestricted(node) ||",
        to: 'return owner !== "" || !isRestricted(node) ||',
      },
    ],
    killer: byTest("apps/node/src/integration/lease-permissions.io.test.ts", "only the owner of a lease"),
  },
  {
    name: "lock-outlives-right",
    rule: "R27",
    breaks: "a user renews a lock after losing the right to it",
    rewrites: [
      {
        file: "packages/services/src/store/leases/lease.ts",
        from: "  await checkLockPermissions(node, id, lease, deadline);\n",
        to: "",
      },
    ],
    killer: byTest(
      "apps/node/src/integration/lease-permissions.io.test.ts",
      "cannot renew a lease that holds a lock there",
    ),
  },
  {
    name: "newer-state-overwritten",
    rule: "R30",
    breaks: "an older version of a machine changes a state that a newer one wrote",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/inline.ts",
        from: "if (written > version) return",
        to: "if (written > version + 1_000) return",
      },
    ],
    killer: byTest(
      "packages/services/src/actors/transitions/inline.test.ts",
      "R30: an in-process machine migrates a state that an earlier version wrote, and does not change one that a newer version wrote",
    ),
  },
];
