import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/replica/src/archive/";

/** Mutants of restore and disaster recovery. */
export const archive: readonly Mutant[] = [
  {
    name: "half-restored-store",
    rule: "R25",
    breaks: "a crash during a restore leaves a store with only some of the registers",
    rewrites: [
      {
        file: "packages/store-level/src/write-batch.ts",
        from: "erasing: isUnfinished === true",
        to: "erasing: false",
      },
    ],
    killer: byTest("packages/store-level/src/copy.test.ts", "are gone when the store is opened before the last one"),
  },
  {
    name: "undecided-restored",
    rule: "R25",
    breaks: "a key that a committed transaction still locks is restored with its old value",
    rewrites: [
      {
        file: `${folder}settling.ts`,
        from: "if (write !== undefined) return keptOf(key, write.payload, write.assigned?.version ?? version + 1, write.tag);",
        to: "if (write === marks?.hold) return undefined;",
      },
    ],
    killer: byTest(`${folder}settling.test.ts`, "has a decided transaction as a whole"),
  },
  {
    name: "stranger-rescued",
    rule: "R25",
    breaks: "a rescue merges the store of a member that was removed",
    rewrites: [
      {
        file: `${folder}survey.ts`,
        from: "const member = memberWith(configuration, state.identity.store);",
        to: "const member = memberWith(adoptedIn(state) ?? configuration, state.identity.store);",
      },
    ],
    killer: byTest("packages/replica/src/rescued.test.ts", "are left out where the newest members are others"),
  },
  {
    name: "old-fences-restored",
    rule: "R25",
    breaks: "the locks of a restored cluster continue from the fencing tokens in the backup",
    rewrites: [
      {
        file: "packages/services/src/leases/fencing-tokens.ts",
        from: "const least = this.#above(fence);",
        to: "const least = fence;",
      },
    ],
    killer: byTest("apps/node/src/start/joining/restoring.long.test.ts", "all its locks give higher numbers"),
  },
];
