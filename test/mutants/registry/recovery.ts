import { type Mutant, scripted } from "../mutant.ts";

const host = "packages/replica/src/acceptor/acceptor-host.ts";
const wrongDisk = "packages/replica/src/wrong-disk.test.ts";

/** Recovery from broken cluster states. */
export const recovery: readonly Mutant[] = [
  {
    name: "batch-reported-before-voting",
    rule: "R19",
    breaks: "a process on an old copy reports its batches before it may vote, so the intact disk is refused",
    rewrites: [{ file: host, from: "return this.#hasVoted && this.#checkedBy", to: "return this.#checkedBy" }],
    killer: scripted(wrongDisk, "could not detect it"),
  },
  {
    name: "batch-reported-before-check",
    rule: "R19",
    breaks: "a process on an old copy reports its batches to the peer that refuses it, so the intact disk is refused",
    rewrites: [{ file: host, from: " && this.#checkedBy.has(peer as StoreId)", to: "" }],
    killer: scripted(wrongDisk, "outwaited an unreachable witness"),
  },
  {
    name: "batch-never-reported",
    rule: "R19",
    breaks: "a process votes without reporting its batches, so an old copy of its disk serves",
    rewrites: [{ file: host, from: "      this.#hasVoted ||= isAllowed;\n", to: "" }],
    killer: scripted(wrongDisk, "once a clone of it"),
  },
];
