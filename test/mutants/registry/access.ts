import { type Mutant, byTest } from "../mutant.ts";

const accessTest = "apps/node/src/integration/access.io.test.ts";

/** Mutants of authentication and authorization. */
export const access: readonly Mutant[] = [
  {
    name: "caller-known-for-ever",
    rule: "R27",
    breaks: "a stream stays authenticated after its user or token is deleted",
    rewrites: [
      {
        file: "packages/services/src/store/auth/caller.ts",
        from: "if (userIndex === this.#seen && this.#known?.isNode !== true) return this.#known;",
        to: "if (this.#seen?.users.isEnabled === true) return this.#known;",
      },
    ],
    killer: byTest(
      accessTest,
      "apply to an open watch, which follows the permissions and ends when its token is revoked",
    ),
  },
  {
    name: "user-cache-never-refreshed",
    rule: "R27",
    breaks: "a partitioned node keeps using its cached users, however stale they are",
    rewrites: [
      {
        file: "packages/services/src/store/auth/access.ts",
        from: "    if (this.#isFresh) return undefined;",
        to: "    if (this.#version >= 0) return undefined;",
      },
    ],
    killer: byTest(
      accessTest,
      "rejects data requests until a quorum confirms the users, but serves its status to cached users",
    ),
  },
  {
    name: "users-change-not-awaited",
    rule: "R27",
    breaks: "a change to the users is acknowledged before the other voters enforce it",
    rewrites: [
      {
        file: "packages/services/src/store/auth/announce-users.ts",
        from: "await askOtherVoters(",
        to: "void askOtherVoters(",
      },
    ],
    killer: byTest(
      "packages/services/src/api/users-change.test.ts",
      "is acknowledged only after a slow voter enforces it",
    ),
  },
  {
    name: "users-announcement-not-retried",
    rule: "R27",
    breaks: "a duplicated announcement ends the wait for a voter before it has reloaded the users",
    rewrites: [
      { file: "packages/services/src/store/auth/announce-users.ts", from: "retries = 2;", to: "retries = 0;" },
    ],
    killer: byTest("packages/services/src/api/users-change.test.ts", "receives the announcement twice"),
  },
  {
    name: "users-read-after-commit",
    rule: "R16",
    breaks: "a committed change to the users is reported as not applied if a later read fails",
    rewrites: [
      {
        file: "packages/services/src/store/auth/update-users.ts",
        from: "node.access.heardOf({ payload: output, version }, startedAt);",
        to: "await node.access.ask(deadline);",
      },
    ],
    killer: byTest("packages/services/src/api/users-change.test.ts", "loses its quorum right after the commit"),
  },
  {
    name: "comparisons-need-no-right",
    rule: "R27",
    breaks: "a transaction may compare keys that its caller cannot read, which leaks their values",
    rewrites: [
      {
        file: "packages/services/src/api/operations/kv.ts",
        from: "...compare.map(",
        to: "...compare.slice(0, 0).map(",
      },
    ],
    killer: byTest(
      accessTest,
      "rejects a whole transaction if one key is forbidden, with the same error whether or not that key exists",
    ),
  },
  {
    name: "list-tells-where-it-ends",
    rule: "R27",
    breaks: "a list scans all keys, including those that its caller may not read",
    rewrites: [
      {
        file: "packages/services/src/store/auth/readable-ranges.ts",
        from: "= coversPrefix(spans, prefix);",
        to: "= spans.length > 0;",
      },
    ],
    killer: byTest(accessTest, "filters a list to the readable keys, without revealing others through page cursors"),
  },
  {
    name: "wait-outlives-right",
    rule: "R27",
    breaks: "a lock waiter or a backup reader is served after its permission was revoked",
    rewrites: [
      {
        file: "packages/services/src/store/auth/context.ts",
        from: "if (caller !== system && !access.isOff) access.check",
        to: "if (caller !== undefined && access.isOff) access.check",
      },
    ],
    killer: byTest(accessTest, "deny a lock to a waiter that lost the permission for it"),
  },
];
