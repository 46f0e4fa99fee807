import { type Killer, type Mutant, byTest } from "../mutant.ts";

const folder = "packages/replica/src/watch";
const staging = `${folder}/staging.ts`;
const closure = `${folder}/staging.ts`;
const watcher = `${folder}/watcher.ts`;
const client = "packages/client/src/watching";

const byStaging = (test: string): Killer => byTest(`${folder}/staging.test.ts`, test);
const byClient = (test: string): Killer => byTest(`${client}/groups.test.ts`, test);

/** Mutants of the atomic visibility of transactions to watches. */
export const atomicVisibility: readonly Mutant[] = [
  {
    name: "write-not-stamped",
    rule: "R32",
    breaks: "a transaction's writes look like single-key writes to a watch",
    rewrites: [
      { file: "packages/replica/src/operations/operation.ts", from: "...stampOf(envelope, write) }", to: "}" },
    ],
    killer: byTest("packages/replica/src/operations/operation.test.ts", "stamps a transaction's write"),
  },
  {
    name: "published-before-barrier",
    rule: "R32",
    breaks: "a transaction is published by the barrier during which its first write was learned",
    rewrites: [{ file: staging, from: "this.#staged.values(), barrier)", to: "this.#staged.values(), barrier + 1)" }],
    killer: byStaging(
      "publishes a transaction only after a catch-up pass that began after one of its writes was learned",
    ),
  },
  {
    name: "sibling-write-published",
    rule: "R32",
    breaks: "one write of a transaction is published while another waits behind an earlier transaction",
    rewrites: [{ file: closure, from: "siblings.get(transaction) ?? []", to: "[]" }],
    killer: byStaging("follows an incomplete one"),
  },
  {
    name: "published-beside-held-gap",
    rule: "R32",
    breaks: "a transaction is published although missed states of a held key may include it",
    rewrites: [{ file: closure, from: "      if (isGap) holdBackSince(exact, from);\n", to: "" }],
    killer: byStaging("may be among missed states"),
  },
  {
    name: "gap-published-beside-held-write",
    rule: "R32",
    breaks: "missed states are published although they may include a held transaction",
    rewrites: [{ file: closure, from: "isGap || transaction !== undefined", to: "isGap" }],
    killer: byStaging("holds back missed states"),
  },
  {
    name: "collected-stamp-overlooked",
    rule: "R32, R14",
    breaks: "a transaction's deletion counts as a single-key write once its tombstone is garbage-collected",
    rewrites: [{ file: staging, from: "if (deletion === undefined) return false;", to: "return false;" }],
    killer: byStaging("whose stamp was garbage-collected"),
  },
  {
    name: "resumed-group-ended-early",
    rule: "R32",
    breaks: "a resumed watch ends an interrupted group at the next single-key write",
    rewrites: [{ file: watcher, from: "this.#at > 0 && options.rangeLearner.view.hasTransactions", to: "false" }],
    killer: byStaging("completes a transaction's group after a watch is resumed in the middle of it"),
  },
  {
    name: "group-ends-at-hidden-key",
    rule: "R32, R27",
    breaks: "a group never ends if the user may not read its last key",
    rewrites: [
      {
        file: "packages/services/src/store/watch/authorized-watch.ts",
        from: "isHidden ? withoutMore(withheld) : withheld",
        to: "withheld",
      },
    ],
    killer: byTest("apps/node/src/integration/watch-groups.io.test.ts", "the last key that the user may read"),
  },
  {
    name: "failover-ends-group",
    rule: "R32",
    breaks: "a failover ends the group that it interrupts",
    rewrites: [{ file: `${client}/deduplication.ts`, from: " && !this.isRelisting(one)", to: "" }],
    killer: byClient("after a failover"),
  },
  {
    name: "compaction-splits-group",
    rule: "R32",
    breaks: "a slow consumer receives a group's end without a write that compaction moved behind it",
    rewrites: [{ file: `${client}/queue.ts`, from: "unread.some(({ more }) => more)", to: "false" }],
    killer: byClient("queue is compacted"),
  },
  {
    name: "follow-ignores-groups",
    rule: "R32",
    breaks: "follow applies each change by itself",
    rewrites: [{ file: `${client}/followed.ts`, from: "event.more === true || ", to: "" }],
    killer: byClient("before any listener is called"),
  },
  {
    name: "skipped-deletion-lost",
    rule: "R22",
    breaks: "a watch never reports a deletion if a batch ends between two deletions of the key",
    rewrites: [{ file: watcher, from: " || wasCreatedOrDeletedIn(known, this.#prunedAt, before)", to: "" }],
    killer: byTest(`${folder}/skipped-deletion.test.ts`, "if a batch ended after the first deletion"),
  },
];
