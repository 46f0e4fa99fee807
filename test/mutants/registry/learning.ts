import { type Mutant, scripted, simulated } from "../mutant.ts";

const room = "packages/replica/src/learning";
const file = `${room}/follower.ts`;
const finder = `${room}/finder.ts`;
const watcher = `${room}/watcher.ts`;
const host = "packages/replica/src/acceptor/acceptor-host.ts";

/** Watches. */
export const learning: readonly Mutant[] = [
  {
    name: "told-by-one-store",
    rule: "R22",
    breaks: "watchers are told what one member accepted, whether it is chosen or not",
    rewrites: [{ file: finder, from: " || !isQuorum(quorum, open.stores)", to: "" }],
    killer: simulated(400),
  },
  {
    name: "told-by-earlier-members",
    rule: "R22",
    breaks: "what a few members told before the set became smaller counts as chosen",
    rewrites: [{ file: finder, from: "open.ballot.epoch < since || ", to: "" }],
    killer: scripted(`${room}/finder.test.ts`, "is not chosen by the members of a later epoch"),
  },
  {
    name: "looked-before-it-is-told",
    rule: "R22",
    breaks: "a pass looks at members that do not tell yet what they accept",
    rewrites: [{ file, from: "runs && ((store: StoreId) => runs.has(store))", to: "undefined" }],
    killer: scripted(`${room}/follower.test.ts`, "at those members that tell already"),
  },
  {
    name: "untold-ballot-forgotten",
    rule: "R22",
    breaks: "a ballot that no quorum has told is never read",
    rewrites: [{ file: finder, from: "if (dueMs <= now && !isReading)", to: "if (dueMs < 0 && !isReading)" }],
    killer: scripted(`${room}/finder.test.ts`, "read after a moment"),
  },
  {
    name: "doubt-forgotten",
    rule: "R22",
    breaks: "a ballot that one read did not show is taken for one that is never chosen",
    rewrites: [{ file: finder, from: "|| (isInDoubt && isSame));", to: "|| isSame);" }],
    killer: scripted(`${room}/finder.test.ts`, "settled by a round if a read does not show it"),
  },
  {
    name: "hole-overlooked",
    rule: "R22",
    breaks: "what a member told and did not arrive is not missed",
    rewrites: [
      {
        file: `${room}/gap-detector.ts`,
        from: "    this.restart();\n    this.#extend(last);",
        to: "    this.#extend(last);",
      },
    ],
    killer: scripted(`${room}/gap-detector.test.ts`, "if a hole stays open"),
  },
  {
    name: "batch-told-in-part",
    rule: "R22",
    breaks:
      "a member says that it told all of a batch, and tells the rest of it later: whatever of that is lost leaves no hole",
    rewrites: [
      {
        file: host,
        from: "    transaction.settle();\n    for",
        to: "    transaction.settle();\n    transaction.tell();\n    for",
      },
      { file: host, from: "(R22).\n    transaction.tell();\n", to: "(R22).\n" },
    ],
    killer: scripted(`${room}/accept-publisher.test.ts`, "whatever is lost leaves a hole"),
  },
  {
    name: "late-question-obeyed",
    rule: "R22",
    breaks: "a member that hears an earlier question for less tells no more than that",
    rewrites: [{ file: `${room}/accept-publisher.ts`, from: "number < known.number", to: "number < 0" }],
    killer: scripted(`${room}/accept-publisher.test.ts`, "though an earlier question for less arrives late"),
  },
  {
    name: "silence-overlooked",
    rule: "R22",
    breaks: "a member that says nothing any more is taken for one that accepts nothing",
    rewrites: [{ file: `${room}/streams.ts`, from: "now - stream.heardAtMs > silentMs", to: "now < stream.heardAtMs" }],
    killer: scripted(`${room}/streams.test.ts`, "is missed when it falls silent"),
  },
  {
    name: "progress-without-an-echo",
    rule: "R22",
    breaks: "a watcher is told that it has heard everything before the members were asked",
    rewrites: [{ file, from: "marks.size === 0 || (await this.#echo())", to: "true" }],
    killer: scripted(`${room}/follower.test.ts`, "once its members have answered"),
  },
  {
    name: "progress-before-the-reads",
    rule: "R22",
    breaks: "a watcher is told that it has heard everything while something told is still to be read",
    rewrites: [{ file, from: "        await finder.settled((key) => isInRange(key, this.range));\n", to: "" }],
    killer: scripted(`${room}/follower.test.ts`, "once its members have answered"),
  },
  {
    name: "shown-before-it-is-known",
    rule: "R22",
    breaks: "a new watcher is told at once what its node knows, which may be older than what the last one told",
    rewrites: [{ file: watcher, from: "    if (!this.#isOpen) return [];\n", to: "    this.#isOpen = true;\n" }],
    killer: simulated(400),
  },
  {
    name: "created-again-meanwhile",
    rule: "R22",
    breaks: "a key that a pass did not find counts as deleted, though it was created since",
    rewrites: [{ file: `${room}/view.ts`, from: "known.isPresent && known.at > askedAt", to: "known.at < 0" }],
    killer: scripted(`${room}/view.test.ts`, "wants to know again where nothing was found"),
  },
  {
    name: "told-in-a-later-epoch",
    rule: "R22, R2",
    breaks: "a member goes on telling in a configuration that it has left",
    rewrites: [{ file: "packages/replica/src/core.ts", from: "      publisher.forget();\n", to: "" }],
    killer: simulated(400),
  },
  {
    name: "hold-shown-to-watchers",
    rule: "R22, R23",
    breaks: "watchers are told of a key that a transaction holds as if nothing could have happened to it",
    rewrites: [{ file: finder, from: "    if (isHeld(content)) return;\n", to: "" }],
    killer: scripted(`${room}/finder.test.ts`, "is not shown while a transaction holds it"),
  },
];
