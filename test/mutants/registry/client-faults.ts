import { type Mutant, bySimulator } from "../mutant.ts";

/** Defects with large data, distance or deployments that the general client simulation must find. */
export const clientFaults: readonly Mutant[] = [
  {
    name: "deployment-misreads-message",
    rule: "R30",
    breaks: "during a deployment, older code delivers a message of newer code and drops its new field",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/internal-call.ts",
        from: "if (newer !== undefined)",
        to: "if (false)",
      },
    ],
    killer: bySimulator("deployments"),
  },
  {
    name: "large-lease-never-ends",
    rule: "R71",
    breaks: "the deletion of a lease's keys must fit into one value, so a lease with many long keys keeps its lock",
    rewrites: [
      {
        file: "packages/replica/src/transactions/resolution.ts",
        from: "recordBytes > recordBytesMax",
        to: "(resolution.freesSpace === true ? 3 * recordBytes > bounds.payloadBytesMax : recordBytes > recordBytesMax)",
      },
    ],
    killer: bySimulator("large-leases"),
  },
  {
    name: "large-transaction-followed-in-parts",
    rule: "R32",
    breaks: "a transaction with many long keys is not stamped, so follow shows it one key at a time",
    rewrites: [
      {
        file: "packages/replica/src/transactions/group.ts",
        from: "const needsLocks = ",
        to: "const needsLocks = this.#keysBytes > keysBytesMax || ",
      },
      {
        file: "packages/replica/src/transactions/lock-attempt.ts",
        from: "=> draft.writeOf(key);",
        to: "=> [draft.writeOf(key)].map((write) => write && { payload: write.payload, tag: write.tag })[0];",
      },
    ],
    killer: bySimulator("large-transactions"),
  },
];
