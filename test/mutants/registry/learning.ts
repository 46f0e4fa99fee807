import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const folder = "packages/replica/src/watch";
const file = `${folder}/range-learner.ts`;
const finder = `${folder}/commit-detector.ts`;
const watcher = `${folder}/watcher.ts`;
const host = "packages/replica/src/acceptor/acceptor-host.ts";

/** Mutants of watches and of the learner that serves them. */
export const learning: readonly Mutant[] = [
  {
    name: "payload-read-only-through-cache",
    rule: "R22",
    breaks: "watchers read evicted payloads forever, because each read evicts the others",
    rewrites: [
      { file: "packages/replica/src/watch/learner.ts", from: "payload = payloadOf((await", to: "void ((await" },
    ],
    killer: byTest("packages/replica/src/watch/evicted-payloads.test.ts", "evict each other"),
  },
  {
    name: "watch-trusts-one-acceptance",
    rule: "R22",
    breaks: "watchers receive a value that one member accepted, even if it is not chosen",
    rewrites: [{ file: finder, from: " || !isQuorum(quorum, unresolved.stores)", to: "" }],
    killer: bySimulator(),
  },
  {
    name: "watch-ignores-old-repair",
    rule: "R22",
    breaks: "watchers miss a value from before the last membership change that repair copies after their scan",
    rewrites: [
      {
        file: finder,
        from: "if (ballot.epoch > currentConfiguration",
        to: "if (ballot.epoch !== currentConfiguration",
      },
    ],
    killer: byTest(`${folder}/commit-detector.test.ts`, "confirms a value with a read"),
  },
  {
    name: "watch-counts-old-minority",
    rule: "R22",
    breaks: "acceptances reported by a minority before the cluster shrank count as chosen",
    rewrites: [{ file: finder, from: "unresolved.ballot.epoch < since || ", to: "" }],
    killer: byTest(
      `${folder}/commit-detector.test.ts`,
      "does not count reports from before a membership change toward a quorum",
    ),
  },
  {
    name: "scan-before-subscription",
    rule: "R22",
    breaks: "a pass scans members that are not yet reporting their acceptances",
    rewrites: [{ file, from: "runs && ((store: StoreId) => runs.has(store))", to: "undefined" }],
    killer: byTest(`${folder}/range-learner.test.ts`, "scans only the members that have acknowledged the subscription"),
  },
  {
    name: "read-before-subscription",
    rule: "R22",
    breaks: "a watch of one key relies on a member that is not yet reporting its acceptances",
    rewrites: [{ file, from: "    if (!stores.every((store) => runs.has(store))) return false;\n", to: "" }],
    killer: byTest(
      `${folder}/range-learner.test.ts`,
      "scans if a member responded to the read before it acknowledged the subscription",
    ),
  },
  {
    name: "unconfirmed-ballot-never-read",
    rule: "R22",
    breaks: "a ballot that no quorum has reported is never read",
    rewrites: [{ file: finder, from: "if (dueMs <= now && !isReading)", to: "if (dueMs < 0 && !isReading)" }],
    killer: byTest(
      `${folder}/commit-detector.test.ts`,
      "reads the key after a timeout if the local store lacks the reported value",
    ),
  },
  {
    name: "doubt-forgotten",
    rule: "R22",
    breaks: "a ballot missing from one read is assumed never to be chosen",
    rewrites: [{ file: finder, from: "|| (isInDoubt && isSame));", to: "|| isSame);" }],
    killer: byTest(
      `${folder}/commit-detector.test.ts`,
      "runs a round if a read does not return the reported ballot, which could still be chosen",
    ),
  },
  {
    name: "hole-overlooked",
    rule: "R22",
    breaks: "a lost notification from a member goes undetected",
    rewrites: [
      {
        file: `${folder}/gap-detector.ts`,
        from: "    this.restart();\n    this.#extend(last);",
        to: "    this.#extend(last);",
      },
    ],
    killer: byTest(
      `${folder}/gap-detector.test.ts`,
      "starts a new notification sequence if a gap is not filled in time",
    ),
  },
  {
    name: "partial-batch-reported-complete",
    rule: "R22",
    breaks:
      "a member reports a batch as complete before sending all its notifications, so losing the rest leaves no gap",
    rewrites: [
      {
        file: host,
        from: "    pending.applyToCache();\n    batchIndexer",
        to: "    pending.applyToCache();\n    pending.runDurableCallbacks();\n    batchIndexer",
      },
      { file: host, from: "(R22).\n    pending.runDurableCallbacks();\n", to: "(R22).\n" },
    ],
    killer: byTest(
      `${folder}/accept-publisher.test.ts`,
      "covers at least one batch with every non-empty notification, so that a lost one leaves a gap",
    ),
  },
  {
    name: "late-question-obeyed",
    rule: "R22",
    breaks: "a late subscription request for a smaller range narrows a member's notifications",
    rewrites: [{ file: `${folder}/accept-publisher.ts`, from: "number < known.number", to: "number < 0" }],
    killer: byTest(
      `${folder}/accept-publisher.test.ts`,
      "keeps the wider key range if an older subscription request for a narrower one arrives late",
    ),
  },
  {
    name: "silence-overlooked",
    rule: "R22",
    breaks: "an unresponsive member is assumed to accept nothing",
    rewrites: [
      {
        file: `${folder}/streams.ts`,
        from: "now - stream.receivedAtMs > streamTimeoutMs",
        to: "now < stream.receivedAtMs",
      },
    ],
    killer: byTest(
      `${folder}/streams.test.ts`,
      "end a member's notification sequence when it times out, and start a new one at its next response",
    ),
  },
  {
    name: "progress-without-an-echo",
    rule: "R22",
    breaks: "a watcher is reported as up to date before the members were asked",
    rewrites: [{ file, from: "? await this.#waitForCoverAcknowledgement() :", to: "? true :" }],
    killer: byTest(
      `${folder}/range-learner.test.ts`,
      "grants a progress request once the members have responded and their reports are resolved",
    ),
  },
  {
    name: "progress-before-the-reads",
    rule: "R22",
    breaks: "a watcher is reported as up to date while a reported change has not been read yet",
    rewrites: [
      {
        file,
        from: "        await commitDetector.waitUntilLearned((key) => isInRange(key, this.range), !isCovered);\n",
        to: "",
      },
    ],
    killer: byTest(
      `${folder}/range-learner.test.ts`,
      "grants a progress request once the members have responded and their reports are resolved",
    ),
  },
  {
    name: "shown-before-it-is-known",
    rule: "R22",
    breaks: "a resumed watch immediately receives its node's state, which may be older than that of the previous node",
    rewrites: [{ file: watcher, from: "    if (!this.#isOpen) return [];\n", to: "    this.#isOpen = true;\n" }],
    killer: byTest("packages/replica/src/watch/watcher.test.ts", "delivers nothing until the view has caught up"),
  },
  {
    name: "created-again-meanwhile",
    rule: "R22",
    breaks: "a key that a pass did not find counts as deleted, though it was created since",
    rewrites: [
      { file: `${folder}/view.ts`, from: "known.isPresent && learnedAt(known) > requestedAt", to: "known.at < 0" },
    ],
    killer: byTest(
      `${folder}/view.test.ts`,
      "requires another read if a key was found absent by a request older than its last change",
    ),
  },
  {
    name: "notification-after-epoch-change",
    rule: "R22, R2",
    breaks: "a member keeps sending notifications for a configuration that it has left",
    rewrites: [{ file: "packages/replica/src/core.ts", from: "      publisher.dropSubscriptions();\n", to: "" }],
    killer: byTest("packages/replica/src/watch/accept-publisher.test.ts", "stops notifying a subscriber"),
  },
  {
    name: "hold-shown-to-watchers",
    rule: "R22, R23",
    breaks: "a locked key counts as up to date, although its transaction may have committed",
    rewrites: [
      {
        file: finder,
        from: "if (lockOwner === undefined) this.#resolveKey(",
        to: "if (true) this.#resolveKey(",
      },
    ],
    killer: byTest(
      `${folder}/commit-detector.test.ts`,
      "keeps a caller waiting while the key is locked, because the transaction may have committed",
    ),
  },
];
