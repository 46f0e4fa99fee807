import { type Mutant, byTest } from "../mutant.ts";

const transactions = "packages/replica/src/transactions";
const leases = "packages/services/src/store/leases";
const endingTest = `${leases}/ending.test.ts`;

/** Mutants of operations at the documented size limits. */
export const limits: readonly Mutant[] = [
  {
    name: "request-elements-not-counted",
    rule: "R28",
    breaks: "a request is decoded before its elements are counted, so one wide request exhausts the heap",
    rewrites: [{ file: "protos/src/codec.ts", from: "reader.countElement();", to: "" }],
    killer: byTest("protos/src/request-elements.test.ts", "is rejected before the rest is read"),
  },
  {
    name: "keys-count-as-values",
    rule: "R71",
    breaks: "the keys of a transaction count against the value limit, so a lease with many long keys never ends",
    rewrites: [
      {
        file: `${transactions}/resolution.ts`,
        from: "recordBytes > recordBytesMax",
        to: "3 * recordBytes > bounds.payloadBytesMax",
      },
    ],
    killer: byTest(endingTest, "deletes 1000 keys"),
  },
  {
    name: "large-transaction-unstamped",
    rule: "R32",
    breaks: "a watch shows a transaction with many long keys one key at a time",
    rewrites: [
      {
        file: `${transactions}/group.ts`,
        from: "const needsLocks = ",
        to: "const needsLocks = this.#keysBytes > keysBytesMax || ",
      },
      {
        file: `${transactions}/lock-attempt.ts`,
        from: "=> draft.writeOf(key);",
        to: "=> [draft.writeOf(key)].map((write) => write && { payload: write.payload, tag: write.tag })[0];",
      },
    ],
    killer: byTest(endingTest, "deletes 600 keys"),
  },
  {
    name: "ending-lease-renewed",
    rule: "R71",
    breaks: "a lease is renewed after some of its keys have been deleted",
    rewrites: [{ file: `${leases}/lease.ts`, from: "if (lease.isEnding === true || (", to: "if ((" }],
    killer: byTest(endingTest, "keeps its lock until its last key is gone"),
  },
  {
    name: "lease-ends-before-its-keys",
    rule: "R71",
    breaks: "a lease with large values frees its locks with its first transaction",
    rewrites: [
      { file: `${leases}/ending.ts`, from: "if (remaining.length === 0) {", to: "if (remaining.length >= 0) {" },
    ],
    killer: byTest(endingTest, "can be revoked while the disks are full"),
  },
];
