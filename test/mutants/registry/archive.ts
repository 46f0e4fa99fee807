import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/replica/src/restore/";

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
    killer: byTest(
      "packages/store-level/src/copy.io.test.ts",
      "is discarded on reopen unless its final batch was written",
    ),
  },
  {
    name: "undecided-restored",
    rule: "R25",
    breaks: "a key that a committed transaction still locks is restored with its old value",
    rewrites: [
      {
        file: `${folder}backup-resolver.ts`,
        from: "const { payload, tag } = write ?? stored;",
        to: "const { payload, tag } = stored;",
      },
    ],
    killer: byTest(
      `${folder}backup-resolver.test.ts`,
      "applies a committed transaction's writes and deletes to locked keys, and keeps keys that it only read",
    ),
  },
  {
    name: "stranger-rescued",
    rule: "R25",
    breaks: "a rescue merges the store of a member that was removed",
    rewrites: [
      {
        file: `${folder}survey.ts`,
        from: "const member = findMember(configuration, state.identity.store);",
        to: "const member = findMember(adoptedConfiguration(state) ?? configuration, state.identity.store);",
      },
    ],
    killer: byTest(
      "packages/replica/src/disaster-recovery.test.ts",
      "ignores the store of a removed member, and detects an outdated disk copy from the other members' records",
    ),
  },
  {
    name: "old-fences-restored",
    rule: "R25",
    breaks: "the locks of a restored cluster continue from the fencing tokens in the backup",
    rewrites: [
      {
        file: "packages/services/src/store/locks/fencing-tokens.ts",
        from: "const least = this.#tokenAbove(fence);",
        to: "const least = fence;",
      },
    ],
    killer: byTest(
      "apps/node/src/start/joining/restore.io.test.ts",
      "a restore keeps the backup's keys, and gives locks fencing tokens above all earlier ones",
    ),
  },
];
