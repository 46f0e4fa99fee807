import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const keyTtlTest = `${services}/store/leases/key-ttl.test.ts`;
const expiryTimesTest = `${services}/store/leases/expiry-times.test.ts`;
const keptExpiryTest = `${services}/store/leases/kept-expiry.test.ts`;
const handoverTest = `${services}/store/leases/handover.test.ts`;

/** Mutants of keys whose TTL is stored in their own register. */
export const ttl: readonly Mutant[] = [
  {
    name: "snapshot-revives-missing-key",
    rule: "R80",
    breaks: "at another voter, a key that has expired since its snapshot gets its whole TTL",
    rewrites: [
      { file: `${services}/store/leases/ended-countdowns.ts`, from: "endsAtMs < nowMs + ttlMsMin", to: "false" },
    ],
    killer: byTest(expiryTimesTest, "another voter"),
  },
  {
    name: "snapshot-drops-deleted-key",
    rule: "R80",
    breaks: "a key that was deleted after its snapshot counts as expired if its countdown is forgotten",
    rewrites: [
      {
        file: `${services}/store/leases/expiry-times.ts`,
        from: "[[register, current && (await",
        to: "[[register, current === undefined ? -Infinity : (await",
      },
    ],
    killer: byTest(expiryTimesTest, "after 10,000 other countdowns"),
  },
  {
    name: "snapshot-drops-revoked-key",
    rule: "R80",
    breaks: "a lease that was revoked after a snapshot counts as expired if its countdown is forgotten",
    rewrites: [
      { file: `${services}/store/leases/expiry-times.ts`, from: "countdowns.takenByMs + ttlMsMax", to: "-Infinity" },
    ],
    killer: byTest(expiryTimesTest, "without any record"),
  },
  {
    name: "snapshot-shortens-large-lease",
    rule: "R80",
    breaks: "a lease that is revoked in several steps loses the time that it had left",
    rewrites: [{ file: `${services}/store/leases/expiry.ts`, from: " && countdown.isEnding !== true", to: "" }],
    killer: byTest(expiryTimesTest, "in several steps"),
  },
  {
    name: "snapshot-forgets-ended-countdowns",
    rule: "R80",
    breaks: "a key that is deleted or overwritten after its snapshot loses the time that it had left",
    rewrites: [{ file: `${services}/store/leases/lease.ts`, from: "node.leaseExpiry.ended.keep();", to: "" }],
    killer: byTest(expiryTimesTest, "whatever has happened"),
  },
  {
    name: "ttl-deletes-later-write",
    rule: "R70",
    breaks: "an expired key is deleted without a check of its revision",
    rewrites: [
      {
        file: `${services}/store/leases/delete-expired.ts`,
        from: "current !== undefined && ttlRenewalOf(current) === renewal",
        to: "current !== undefined",
      },
    ],
    killer: byTest(keyTtlTest, "does not delete a newer value that the expiring member has missed"),
  },
  {
    name: "ttl-halved",
    rule: "R70",
    breaks: "a key expires after half of its TTL",
    rewrites: [
      {
        file: `${services}/store/leases/countdown.ts`,
        from: "countdownFromWrite(current, ttlMs)",
        to: "countdownFromWrite(current, ttlMs / 2)",
      },
    ],
    killer: byTest("packages/services/src/store/leases/key-ttl.test.ts", "needs no lease and expires on time"),
  },
  {
    name: "ttl-lost-in-forwarding",
    rule: "R70",
    breaks: "a forwarded put loses its TTL",
    rewrites: [
      { file: `${services}/store/kv/commands.ts`, from: "change && changeWithTtl(change, ttlMs)", to: "change" },
    ],
    killer: byTest(`${services}/store/kv/commands.test.ts`, "keeps its TTL"),
  },
  {
    name: "kept-ttl-restarts",
    rule: "R70",
    breaks: "a conditional write starts the key's TTL again",
    rewrites: [{ file: `${services}/store/kv/ttl.ts`, from: " || !mayNameRenewal", to: " || true" }],
    killer: byTest(keptExpiryTest, "keeps the remaining time"),
  },
  {
    name: "kept-ttl-before-upgrade",
    rule: "R26",
    breaks: "a tag names a renewal while a member may not parse it",
    rewrites: [{ file: `${services}/store/kv/ttl.ts`, from: " || !mayNameRenewal", to: "" }],
    killer: byTest(keptExpiryTest, "below format level 8"),
  },
  {
    name: "commit-precedes-handover",
    rule: "R24",
    breaks: "the old voters leave before the new ones have their countdowns",
    rewrites: [
      {
        file: "packages/replica/src/membership/running-reconfiguration.ts",
        from: "return this.#handover;",
        to: "return undefined;",
      },
    ],
    killer: byTest(handoverTest, "expire on time"),
  },
  {
    name: "handover-asks-only-coordinator",
    rule: "R24",
    breaks: "a new voter does not ask the old voters that have not called it yet",
    rewrites: [{ file: `${services}/store/leases/handover.ts`, from: "if (attempts > 0)", to: "if (false)" }],
    killer: byTest(handoverTest, "has missed its last write"),
  },
  {
    name: "handover-ignores-renewal",
    rule: "R24",
    breaks: "a new voter adopts the remaining time of an earlier write",
    rewrites: [{ file: `${services}/store/leases/ttl-expiry.ts`, from: "due?.renewal === renewal", to: "due" }],
    killer: byTest(handoverTest, "has missed its last write"),
  },
  {
    name: "full-disk-rejects-renewal",
    rule: "R24",
    breaks: "a store that is low on space rejects renewals",
    rewrites: [
      { file: "packages/replica/src/acceptor/disk-space.ts", from: " || haveSamePayload(before, body.value)", to: "" },
    ],
    killer: byTest(`${services}/store/leases/full-disk.test.ts`, "renewals keep"),
  },
  {
    name: "saved-ages-not-scheduled",
    rule: "R70",
    breaks: "the ages that a node saved before a restart are not scheduled",
    rewrites: [
      { file: `${services}/store/leases/expiry.ts`, from: "seen] of this.ages.entries())", to: "seen] of [])" },
    ],
    killer: byTest(keyTtlTest, "is not postponed by restarts"),
  },
  {
    name: "expiry-forgets-next-write",
    rule: "R70",
    breaks: "the response to an expiry cancels the TTL of a later write",
    rewrites: [
      { file: `${services}/store/leases/expiry.ts`, from: "if (this.ages.get(register) !== seen) return;", to: "" },
    ],
    killer: byTest(
      `${services}/store/leases/expiry.test.ts`,
      "a key that is rewritten before its deletion is acknowledged still expires",
    ),
  },
  {
    name: "scan-reports-overwritten-register",
    rule: "R24",
    breaks: "the store scan reports a value after the write that replaced it",
    rewrites: [{ file: "packages/replica/src/indexing/replica-index.ts", from: " && !written.has(key)", to: "" }],
    killer: byTest("packages/replica/src/indexing/replica-index.test.ts", "is written while its page is being read"),
  },
];
