import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/replica/src/transactions/";
const file = `${folder}lock-free-reader.ts`;
const tests = `${folder}lock-free-reader.test.ts`;
const txn = "packages/services/src/store/txn/txn.ts";
const comparisons = "packages/services/src/store/txn/failed-comparison.test.ts";

/** Mutants of reads and failed comparisons that take no locks. */
export const lockFreeReads: readonly Mutant[] = [
  {
    name: "reserved-keys-read-twice",
    rule: "R39",
    breaks: "an atomic read of contended keys waits for three turns",
    rewrites: [{ file, from: "if (this.#options.isContended(keys))", to: "if (false)" }],
    killer: byTest(tests, "does not read keys again that another node has reserved"),
  },
  {
    name: "group-serves-late-read",
    rule: "R23",
    breaks: "a group serves a read that arrived after its commit was sent",
    rewrites: [{ file, from: ".filter((group) => !group.isCommitSent)", to: "" }],
    killer: byTest(tests, "sees a write that overtook a transaction whose commit was already sent"),
  },
  {
    name: "read-behind-sent-commit",
    rule: "R23",
    breaks: "a read returns the value behind a lock although the lock's group has committed",
    rewrites: [{ file, from: "if (!group.isCommitSent) return", to: "return" }],
    killer: byTest(tests, "does not read the old values of keys that a committed transaction still has locked"),
  },
  {
    name: "keys-read-once",
    rule: "R23",
    breaks: "a single read of each key is treated as an atomic read of all keys",
    rewrites: [{ file, from: "keys.every(isConfirmed)", to: "keys.some(isConfirmed)" }],
    killer: byTest(tests, "gives up if a transaction commits between"),
  },
  {
    name: "passed-comparison-not-applied",
    rule: "R23",
    breaks: "a comparison that fails only on a lagging local store is acknowledged without its writes",
    rewrites: [{ file, from: " && isWanted?.(contents) !== false", to: "" }],
    killer: byTest(comparisons, "succeeds instead if the comparison failed only on a lagging local store"),
  },
  {
    name: "failure-branch-not-applied",
    rule: "R23",
    breaks: "a failed comparison skips the locks although its failure branch writes",
    rewrites: [{ file: txn, from: " || failure.some(({ mayChange }) => mayChange)", to: "" }],
    killer: byTest(comparisons, "applies the writes of its failure branch"),
  },
  {
    name: "failed-comparison-not-recorded",
    rule: "R16",
    breaks: "a failed comparison is not stored under its idempotency key, so a duplicate can succeed",
    rewrites: [{ file: txn, from: " || recordsFailure", to: "" }],
    killer: byTest(comparisons, "is stored under its idempotency key"),
  },
  {
    name: "own-write-read-twice",
    rule: "R39",
    breaks: "a failed comparison reads the keys twice after a single-key write of its node",
    rewrites: [{ file, from: "currentIgnoringLock(this.#options.chosenValueOf(key))?.revision ?? ", to: "" }],
    killer: byTest(tests, "reads keys only once if this node wrote them last"),
  },
];
