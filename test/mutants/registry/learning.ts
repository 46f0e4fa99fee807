import { type Mutant, byTest, bySimulator } from "../mutant.ts";

const folder = "packages/replica/src/learning";
const file = `${folder}/follower.ts`;
const finder = `${folder}/finder.ts`;
const watcher = `${folder}/watcher.ts`;
const host = "packages/replica/src/acceptor/acceptor-host.ts";

/** Mutants of watches and of the learner that serves them. */
export const learning: readonly Mutant[] = [
  {
    name: "told-by-one-store",
    rule: "R22",
    breaks: "watchers receive a value that one member accepted, even if it is not chosen",
    rewrites: [{ file: finder, from: " || !isQuorum(quorum, open.stores)", to: "" }],
    killer: bySimulator(400),
  },
  {
    name: "told-by-earlier-members",
    rule: "R22",
    breaks: "acceptances reported by a minority before the cluster shrank count as chosen",
    rewrites: [{ file: finder, from: "open.ballot.epoch < since || ", to: "" }],
    killer: byTest(`${folder}/finder.test.ts`, "is not chosen by the members of a later epoch"),
  },
  {
    name: "looked-before-it-is-told",
    rule: "R22",
    breaks: "a pass scans members that are not yet reporting their acceptances",
    rewrites: [{ file, from: "runs && ((store: StoreId) => runs.has(store))", to: "undefined" }],
    killer: byTest(`${folder}/follower.test.ts`, "at those members that tell already"),
  },
  {
    name: "untold-ballot-forgotten",
    rule: "R22",
    breaks: "a ballot that no quorum has reported is never read",
    rewrites: [{ file: finder, from: "if (dueMs <= now && !isReading)", to: "if (dueMs < 0 && !isReading)" }],
    killer: byTest(`${folder}/finder.test.ts`, "read after a moment"),
  },
  {
    name: "doubt-forgotten",
    rule: "R22",
    breaks: "a ballot missing from one read is assumed never to be chosen",
    rewrites: [{ file: finder, from: "|| (isInDoubt && isSame));", to: "|| isSame);" }],
    killer: byTest(`${folder}/finder.test.ts`, "settled by a round if a read does not show it"),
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
    killer: byTest(`${folder}/gap-detector.test.ts`, "if a hole stays open"),
  },
  {
    name: "batch-told-in-part",
    rule: "R22",
    breaks:
      "a member reports a batch as complete before sending all its notifications, so losing the rest leaves no gap",
    rewrites: [
      {
        file: host,
        from: "    transaction.settle();\n    for",
        to: "    transaction.settle();\n    transaction.tell();\n    for",
      },
      { file: host, from: "(R22).\n    transaction.tell();\n", to: "(R22).\n" },
    ],
    killer: byTest(`${folder}/accept-publisher.test.ts`, "whatever is lost leaves a hole"),
  },
  {
    name: "late-question-obeyed",
    rule: "R22",
    breaks: "a late subscription request for a smaller range narrows a member's notifications",
    rewrites: [{ file: `${folder}/accept-publisher.ts`, from: "number < known.number", to: "number < 0" }],
    killer: byTest(`${folder}/accept-publisher.test.ts`, "though an earlier question for less arrives late"),
  },
  {
    name: "silence-overlooked",
    rule: "R22",
    breaks: "an unresponsive member is assumed to accept nothing",
    rewrites: [
      { file: `${folder}/streams.ts`, from: "now - stream.heardAtMs > silentMs", to: "now < stream.heardAtMs" },
    ],
    killer: byTest(`${folder}/streams.test.ts`, "is missed when it falls silent"),
  },
  {
    name: "progress-without-an-echo",
    rule: "R22",
    breaks: "a watcher is reported as up to date before the members were asked",
    rewrites: [{ file, from: "? await this.#echo() :", to: "? true :" }],
    killer: byTest(`${folder}/follower.test.ts`, "once its members have answered"),
  },
  {
    name: "progress-before-the-reads",
    rule: "R22",
    breaks: "a watcher is reported as up to date while a reported change has not been read yet",
    rewrites: [
      { file, from: "        await finder.settled((key) => isInRange(key, this.range), !isCovered);\n", to: "" },
    ],
    killer: byTest(`${folder}/follower.test.ts`, "once its members have answered"),
  },
  {
    name: "shown-before-it-is-known",
    rule: "R22",
    breaks: "a resumed watch immediately receives its node's state, which may be older than that of the previous node",
    rewrites: [{ file: watcher, from: "    if (!this.#isOpen) return [];\n", to: "    this.#isOpen = true;\n" }],
    killer: bySimulator(400),
  },
  {
    name: "created-again-meanwhile",
    rule: "R22",
    breaks: "a key that a pass did not find counts as deleted, though it was created since",
    rewrites: [
      { file: `${folder}/view.ts`, from: "known.isPresent && learnedAt(known) > askedAt", to: "known.at < 0" },
    ],
    killer: byTest(`${folder}/view.test.ts`, "wants to know again where nothing was found"),
  },
  {
    name: "told-in-a-later-epoch",
    rule: "R22, R2",
    breaks: "a member keeps sending notifications for a configuration that it has left",
    rewrites: [{ file: "packages/replica/src/core.ts", from: "      publisher.forget();\n", to: "" }],
    killer: bySimulator(400),
  },
  {
    name: "hold-shown-to-watchers",
    rule: "R22, R23",
    breaks: "a locked key counts as up to date, although its transaction may have committed",
    rewrites: [
      {
        file: finder,
        from: "if (holder === undefined) this.#close(key, open);",
        to: "if (true) this.#close(key, open);",
      },
    ],
    killer: byTest(`${folder}/finder.test.ts`, "is not settled while a transaction has locked it"),
  },
];
