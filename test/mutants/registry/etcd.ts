import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const source = "apps/etcd/src";
const largeEntryTests = `${source}/log/large-entries.test.ts`;
const logTests = `${source}/log/replicated-log.test.ts`;
const authTests = `${source}/gateway/auth.test.ts`;
const recoveryTests = `${source}/gateway/recovery.test.ts`;
const forceTests = `${source}/member/force-new-cluster.io.test.ts`;
const gatewayTests = `${source}/gateway/gateway.test.ts`;

/** Mutants of the etcd gateway. */
export const etcd: readonly Mutant[] = [
  {
    name: "etcd-position-overwritten",
    rule: "E1",
    breaks: "a gateway overwrites the entry that another wrote at the same position",
    rewrites: [
      {
        file: "packages/log/src/ring.ts",
        from: "if (slot.stage >= stage) return slot;",
        to: "if (slot.stage > stage) return slot;",
      },
    ],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-lost-race-ignored",
    rule: "E1",
    breaks: "a gateway applies its own entry although another won the position",
    rewrites: [{ file: `${source}/log/storage.ts`, from: "stored === slot ? entry", to: "true ? entry" }],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-delayed-batch-written-again",
    rule: "E2",
    breaks: "the writer does not look for a forwarded batch in the entries since it was sent",
    rewrites: [{ file: `${source}/log/sequencer.ts`, from: "batchIds.includes(batch.id)", to: "false" }],
    killer: byTest(logTests, "is not applied again"),
  },
  {
    name: "etcd-skipped-batch-written-again",
    rule: "E2",
    breaks: "a gateway retries a batch that may be in the entries that it skipped",
    rewrites: [{ file: `${source}/log/replicated-log.ts`, from: "proposals.dropInDoubt()", to: "{}" }],
    killer: byTest(logTests, "trimmed before it is confirmed"),
  },
  {
    name: "etcd-forwarded-batch-not-applied",
    rule: "E2",
    breaks: "a forwarded batch without a response is reported as not applied",
    rewrites: [
      {
        file: `${source}/log/sequencer.ts`,
        from: "response?.isDeclined === true",
        to: "response?.isDeclined !== false",
      },
    ],
    killer: byTest(logTests, "forwarded write without a response"),
  },
  {
    name: "etcd-writer-reads-locally",
    rule: "E3",
    breaks: "the gateway that wrote last serves reads without finding the end of the log",
    rewrites: [{ file: `${source}/gateway/kv.ts`, from: "!request.serializable", to: "!replica.status.isWriter" }],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-watch-starts-stale",
    rule: "E3",
    breaks: "a watch starts at the gateway's local revision",
    rewrites: [
      { file: `${source}/gateway/watch-stream.ts`, from: "request.cancelRequest ? undefined", to: "true ? undefined" },
    ],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-trim-ahead-of-checkpoint",
    rule: "E4",
    breaks: "entries are discarded before a checkpoint covers them",
    rewrites: [
      {
        file: `${source}/log/checkpointer.ts`,
        from: "storage.trim(manifest.position,",
        to: "storage.trim(state.position,",
      },
    ],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-sweep-drops-needed-tombstone",
    rule: "E4",
    breaks: "a sweep drops a deletion that was compacted after the sweep began",
    rewrites: [
      {
        file: `${source}/store/state.ts`,
        from: "kv.modRevision >= compactedAtStart",
        to: "kv.modRevision >= this.compactRevision",
      },
    ],
    killer: byTest(`${source}/store/restore.test.ts`, "keeps a tombstone"),
  },
  {
    name: "etcd-sweep-pauses-without-bound",
    rule: "E4",
    breaks: "a loading gateway pauses a sweep however large the checkpoint grows",
    rewrites: [{ file: `${source}/log/checkpointer.ts`, from: " && !this.#exceeds(urgentRatio)", to: "" }],
    killer: byTest(logTests, "grow without bound"),
  },
  {
    name: "etcd-sweep-slower-than-writes",
    rule: "E4",
    breaks: "a sweep ignores the writes that arrive while it reads",
    rewrites: [{ file: `${source}/log/checkpointer.ts`, from: "this.#lastSavedBytes))", to: "state.unsavedBytes))" }],
    killer: byTest(logTests, "outpaces the writes"),
  },
  {
    name: "etcd-read-reuses-earlier-end",
    rule: "E3",
    breaks: "a search relies on an empty position that was read before it started",
    rewrites: [{ file: `${source}/log/reader.ts`, from: "this.#found.roundTrip > earlier", to: "earlier > 0" }],
    killer: byTest(logTests, "the entries of a burst"),
  },
  {
    name: "etcd-read-skips-large-entries",
    rule: "E3",
    breaks: "a read is answered once it has found the end of the log, before the large entries are applied",
    rewrites: [{ file: `${source}/log/reader.ts`, from: "await this.#applyThrough(end);", to: "" }],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-no-reload-after-sweep",
    rule: "E4",
    breaks: "a gateway that lags behind a sweep keeps its state",
    rewrites: [
      {
        file: `${source}/log/reader.ts`,
        from: "this.#state.position < manifest.sweptThrough",
        to: "this.#state.position === 0",
      },
    ],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-expiry-ignores-renewal",
    rule: "E5",
    breaks: "an expiry ends a lease that was renewed after it was proposed",
    rewrites: [{ file: `${source}/store/execute.ts`, from: "?.renewedAt === renewedAt", to: " !== undefined" }],
    killer: byTest(`${source}/store/store.test.ts`, "expires a lease only if it has not been renewed"),
  },
  {
    name: "etcd-outage-expires-leases",
    rule: "E5",
    breaks: "leases expire as soon as an outage ends",
    rewrites: [{ file: `${source}/gateway/lease-expiry.ts`, from: "now - this.#checkedAt < outageMsMin", to: "true" }],
    killer: byTest(gatewayTests, "can be renewed after"),
  },
  {
    name: "etcd-expiry-ignores-permit",
    rule: "E5",
    breaks: "a lease that was renewed on full disks expires as soon as there is space",
    rewrites: [{ file: `${source}/gateway/expiry-permit.ts`, from: "renewedAt > seen.position", to: "true" }],
    killer: byTest(`${source}/gateway/full-disk.test.ts`, "lasts a whole TTL"),
  },
  {
    name: "etcd-renews-due-lease-without-log",
    rule: "E5",
    breaks: "a gateway acknowledges a renewal on full disks although the expiry may be on its way",
    rewrites: [{ file: `${source}/gateway/leases.ts`, from: "!expiry.isSurelyLive(lease)", to: "false" }],
    killer: byTest(`${source}/gateway/full-disk.test.ts`, "may be due elsewhere"),
  },
  {
    name: "etcd-restore-continues-revisions",
    rule: "E6",
    breaks: "a restored namespace continues at the revision of its backup",
    rewrites: [
      {
        file: `${source}/gateway/open-log.ts`,
        from: "restoredRevision(Math.max(last, marker?.revision ?? 0), Date.now(), marker !== undefined)",
        to: "0",
      },
    ],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-restore-follows-original",
    rule: "E6",
    breaks: "a gateway of a restored cluster exchanges entries with one of the original",
    rewrites: [
      { file: `${source}/gateway/open-log.ts`, from: "!tag.equals(request.subarray(0, tag.length))", to: "false" },
    ],
    killer: byTest(gatewayTests, "a restore reuses no revision"),
  },
  {
    name: "etcd-new-command-in-old-format",
    rule: "E7",
    breaks: "an entry with users is marked as format 1, whose readers ignore users",
    rewrites: [{ file: `${source}/log/format.ts`, from: "? 2 : 1", to: "? 1 : 1" }],
    killer: byTest(authTests, "keeps format 1 until"),
  },
  {
    name: "etcd-write-not-authorized",
    rule: "E8",
    breaks: "a command is applied without its permission",
    rewrites: [{ file: `${source}/store/execute.ts`, from: "if (state.auth.isEnabled)", to: "if (false)" }],
    killer: bySimulator("etcd"),
  },
  {
    name: "etcd-nested-txn-not-authorized",
    rule: "E8",
    breaks: "a nested transaction needs no permission",
    rewrites: [{ file: `${source}/store/permissions.ts`, from: "else if (op.requestTxn)", to: "else if (false)" }],
    killer: byTest(authTests, "denies"),
  },
  {
    name: "etcd-revoked-token-applied",
    rule: "E8",
    breaks: "a lagging gateway writes with a revoked token",
    rewrites: [{ file: `${source}/store/permissions.ts`, from: "auth.isRevoked(caller)", to: "false" }],
    killer: byTest(authTests, "revokes a token"),
  },
  {
    name: "etcd-watch-outlasts-permission",
    rule: "E8",
    breaks: "a watch delivers events after its permission was revoked",
    rewrites: [
      { file: `${source}/gateway/watch-stream.ts`, from: "this.#access.checkDelivery(watcher)", to: "undefined" },
    ],
    killer: byTest(authTests, "ends a watch"),
  },
  {
    name: "etcd-any-client-forwards",
    rule: "E8",
    breaks: "a client can read and write the log as a gateway",
    rewrites: [{ file: `${source}/log/replicated-log.ts`, from: "!isSameSecret(to, this.#self.id)", to: "false" }],
    killer: byTest(authTests, "serves no peer request"),
  },
  {
    name: "etcd-cancelled-lock-releases-retry",
    rule: "E9",
    breaks: "a cancelled call deletes the key with which its retry holds the lock",
    rewrites: [
      { file: `${source}/gateway/election/acquire.ts`, from: "!mayHaveWaited(replica.store, name, own)", to: "true" },
    ],
    killer: byTest(`${source}/gateway/locks.test.ts`, "keeps the lock of a retry"),
  },
  {
    name: "etcd-late-attempt-releases-lock",
    rule: "E9",
    breaks: "an attempt that was written after its retry deletes the holder's key",
    rewrites: [
      { file: `${source}/gateway/election/acquire.ts`, from: "await reclaim(parts, place, claim, context);", to: ";" },
    ],
    killer: byTest(`${source}/gateway/locks.test.ts`, "an attempt that was written later"),
  },
  {
    name: "etcd-rescue-takes-hole-for-end",
    rule: "E10",
    breaks: "the entries after a hole stay in the ring, and replace later writes",
    rewrites: [
      { file: `${source}/log/recovery/survey.ts`, from: "if (!entries.has(position)) return false;", to: ";" },
    ],
    killer: byTest(recoveryTests, "after a hole"),
  },
  {
    name: "etcd-rescue-not-repaired",
    rule: "E10",
    breaks: "a rescued log is opened as it is",
    rewrites: [{ file: `${source}/gateway/recovery.ts`, from: "marker?.clusterId === clusterId", to: "true" }],
    killer: bySimulator("etcd-rescue"),
  },
  {
    name: "etcd-rescue-keeps-stale-registers",
    rule: "E10",
    breaks: "registers that missed a lap of the ring block writes and checkpoints",
    rewrites: [
      {
        file: `${source}/log/recovery/repair.ts`,
        from: "!hasHoleInCheckpoint(repaired)",
        to: "!isDamaged",
      },
    ],
    killer: byTest(recoveryTests, "a hole within the checkpoint"),
  },
  {
    name: "etcd-rescue-trusts-stale-manifest",
    rule: "E10",
    breaks: "a manifest is kept although the entries name a later checkpoint",
    rewrites: [{ file: `${source}/log/recovery/survey.ts`, from: "checkpointEnd > manifest.position", to: "false" }],
    killer: byTest(recoveryTests, "a missing manifest"),
  },
  {
    name: "etcd-rescue-uses-swept-prefix",
    rule: "E10",
    breaks: "the first segments of a swept checkpoint count as an earlier state",
    rewrites: [{ file: `${source}/log/recovery/plan.ts`, from: "start.position >= sweptAtOf(manifest)", to: "true" }],
    killer: byTest(recoveryTests, "a part of a swept checkpoint"),
  },
  {
    name: "etcd-rescue-skips-missing-segment",
    rule: "E10",
    breaks: "the segments after a missing one are loaded",
    rewrites: [
      {
        file: `${source}/log/recovery/plan.ts`,
        from: "if (missing === -1) return { steps: later,",
        to: "return { steps: later.filter(({ key }) => storedSegments.has(key)),",
      },
    ],
    killer: bySimulator("etcd-rescue"),
  },
  {
    name: "etcd-rescue-keeps-orphaned-keys",
    rule: "E10",
    breaks: "a key whose lease was lost never expires",
    rewrites: [{ file: `${source}/store/repair-partial.ts`, from: "!state.leases.has(id)", to: "false" }],
    killer: byTest("apps/etcd/src/store/restore.test.ts", "whose lease is missing from a partial state"),
  },
  {
    name: "etcd-rescue-applies-lost-entry",
    rule: "E10",
    breaks: "an entry that was not chosen is applied",
    rewrites: [{ file: `${source}/log/recovery/survey.ts`, from: "filter(hasLost)", to: "slice(0, 0)" }],
    killer: byTest(recoveryTests, "was not chosen"),
  },
  {
    name: "etcd-rescue-repaired-twice",
    rule: "E10",
    breaks: "a slow repair replaces the checkpoint of a log that is in use again",
    rewrites: [
      {
        file: `${source}/log/recovery/repair.ts`,
        from: "writeManifest(manifest, survey.expected)",
        to: "writeManifest(manifest, (await storage.readManifest()).expected)",
      },
    ],
    killer: byTest(recoveryTests, "is stalled"),
  },
  {
    name: "etcd-rescue-drops-authentication",
    rule: "E10",
    breaks: "a rescue returns to a state without authentication, without consent",
    rewrites: [
      {
        file: `${source}/gateway/recovery.ts`,
        from: "await showsAuthentication(storage, survey, exact.position)",
        to: "false",
      },
    ],
    killer: byTest(recoveryTests, "refuses to lose the authentication"),
  },
  {
    name: "etcd-forced-at-every-start",
    rule: "E11",
    breaks: "--force-new-cluster leaves its cluster again at a restart",
    rewrites: [{ file: `${source}/member/force-new-cluster.ts`, from: "if (existsSync(marker))", to: "if (false)" }],
    killer: byTest(forceTests, "exactly once"),
  },
  {
    name: "etcd-forced-beside-quorum",
    rule: "E11",
    breaks: "--force-new-cluster splits a cluster that has a quorum",
    rewrites: [{ file: `${source}/member/force-new-cluster.ts`, from: "serving !== undefined", to: "false" }],
    killer: byTest(forceTests, "another member has a quorum"),
  },
  {
    name: "etcd-turn-ends-early",
    rule: "E12",
    breaks: "the writer pauses for less time than a distant gateway needs to take over",
    rewrites: [
      {
        file: `${source}/log/turns.ts`,
        from: "this.#awaitWithdrawal(request, deadline)",
        to: "sleep(timers, pauseMs)",
      },
    ],
    killer: byTest(logTests, "can take over from a busy writer"),
  },
  {
    name: "etcd-turn-is-stolen",
    rule: "E12",
    breaks: "a third gateway takes over from a writer that is pausing",
    rewrites: [{ file: `${source}/log/turns.ts`, from: "if (!isWriter)", to: "if (false)" }],
    killer: byTest(logTests, "do not starve a distant one"),
  },
  {
    name: "etcd-turn-is-replaced",
    rule: "E12",
    breaks: "near gateways keep replacing a distant one's request for a turn",
    rewrites: [{ file: `${source}/log/turns.ts`, from: ">= seniorityMs", to: "< 0" }],
    killer: byTest(logTests, "does not replace a newer request"),
  },
  {
    name: "etcd-busy-writer-is-replaced",
    rule: "E13",
    breaks: "a gateway takes over from a writer that is sending a large entry",
    rewrites: [{ file: `${source}/log/peer-client.ts`, from: "isBusy === true || mayBeOnItsWay", to: "mayBeOnItsWay" }],
    killer: byTest(largeEntryTests, "waits for a writer that is sending"),
  },
  {
    name: "etcd-stalled-writer-is-kept",
    rule: "E13",
    breaks: "a writer whose large entry makes no progress keeps the other gateways waiting",
    rewrites: [{ file: `${source}/log/transfers.ts`, from: "<= silenceMsMax", to: ">= 0" }],
    killer: byTest(largeEntryTests, "a busy writer that loses its quorum"),
  },
  {
    name: "etcd-lost-batch-is-awaited",
    rule: "E13",
    breaks: "a gateway waits for a busy writer that has not received its batch",
    rewrites: [{ file: `${source}/log/replicated-log.ts`, from: "this.#proposals.hasForwarded(batchId)", to: "true" }],
    killer: byTest(largeEntryTests, "whose request was lost"),
  },
  {
    name: "etcd-entry-in-flight-read",
    rule: "E13",
    breaks: "a gateway that waits for a busy writer reads the entry that is on its way, which fetches it again",
    rewrites: [{ file: `${source}/log/replicated-log.ts`, from: "isBusy && !sequencer.isWriter", to: "false" }],
    killer: byTest(largeEntryTests, "without reading the entry that a busy writer is sending"),
  },
  {
    name: "etcd-returning-writer-trusts-its-ring",
    rule: "E1",
    breaks: "a gateway that becomes the writer again needs three rounds per entry",
    rewrites: [{ file: `${source}/log/checkpointer.ts`, from: "this.#storage.forgetOwnEntries();", to: "" }],
    killer: byTest(logTests, "needs one call per entry"),
  },
];
