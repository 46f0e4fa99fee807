import { type Mutant, byTest } from "../mutant.ts";

const deleter = "packages/services/src/store/leases/delete-expired.ts";
const deleterTests = "packages/services/src/store/leases/delete-expired.test.ts";

/** Mutants of the transaction that deletes several expired registers. */
export const batchedExpiry: readonly Mutant[] = [
  {
    name: "batch-deletes-rewritten-key",
    rule: "R70",
    breaks: "a batch deletes a key that was written again after its countdown began",
    rewrites: [{ file: deleter, from: "return ttlRenewalOf(current) === renewal;", to: "return true;" }],
    killer: byTest(deleterTests, "only if they are as the countdown saw them"),
  },
  {
    name: "batch-deletes-renewed-lease",
    rule: "R24",
    breaks: "a batch deletes a lease that was renewed after its countdown began",
    rewrites: [{ file: deleter, from: "renewalOf(current, lease) === renewal && ", to: "" }],
    killer: byTest(deleterTests, "only if they are as the countdown saw them"),
  },
  {
    name: "batch-orphans-attached-key",
    rule: "R71",
    breaks: "a batch deletes a lease without a key that was attached after its countdown began",
    rewrites: [{ file: deleter, from: " && isSelfContained(lease)", to: "" }],
    killer: byTest(deleterTests, "only if they are as the countdown saw them"),
  },
];
