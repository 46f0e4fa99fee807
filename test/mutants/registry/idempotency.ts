import { type Mutant, byTest } from "../mutant.ts";

const record = "packages/services/src/store/idempotency/record.ts";
const recordTest = "apps/node/src/integration/idempotency.io.test.ts";
const retentionTest = "packages/services/src/store/idempotency/retention.test.ts";

/** Mutants of requests with an idempotency key. */
export const idempotency: readonly Mutant[] = [
  {
    name: "rejection-unrecorded",
    rule: "R16",
    breaks: "a rejected request leaves its idempotency key unused",
    rewrites: [{ file: record, from: "writes: recordWrites(contents, { rejection })", to: "writes: new Map()" }],
    killer: byTest(recordTest, "stays rejected on a retry, even if it would now succeed"),
  },
  {
    name: "record-of-any-user",
    rule: "R27",
    breaks: "a user gets the result that another user's idempotency key recorded",
    rewrites: [{ file: record, from: "(record.user ?? user) === user", to: "true" }],
    killer: byTest("apps/node/src/grpc/idempotency-client.io.test.ts", "are scoped to the user"),
  },
  {
    name: "idempotency-collision-unrecorded",
    rule: "R16",
    breaks: "a user's own record is missed once the first user's record has expired",
    rewrites: [{ file: record, from: "{ ...first, successor: marker }", to: "first" }],
    killer: byTest(retentionTest, "R16: users who use the same idempotency key have independent retention periods"),
  },
  {
    name: "collision-marker-overwritten",
    rule: "R16",
    breaks: "a record that replaces the collision marker hides the records of other users",
    rewrites: [{ file: record, from: "{ ...record, successor: marker }", to: "record" }],
    killer: byTest(
      "apps/node/src/grpc/idempotency-client.io.test.ts",
      "still deduplicate for the second user after an unauthenticated request has used the same key",
    ),
  },
  {
    name: "collision-extends-retention",
    rule: "R27",
    breaks: "a user keeps another user's idempotency key in use by reusing it",
    rewrites: [
      {
        file: record,
        from: "encodeWithoutRenewal(sharedContent, { ...first, successor: marker })",
        to: "encodeContent({ ...first, successor: marker })",
      },
    ],
    killer: byTest(retentionTest, "R16: users who use the same idempotency key have independent retention periods"),
  },
  {
    name: "embedded-key-unscoped",
    rule: "R27",
    breaks: "the idempotency keys of a program that embeds a node count for every user",
    rewrites: [
      { file: "packages/services/src/store/idempotency/idempotency.ts", from: "caller === system || ", to: "" },
    ],
    killer: byTest(
      "apps/node/src/grpc/idempotency-client.io.test.ts",
      "have a separate scope for programs that embed a node",
    ),
  },
  {
    name: "embedded-attach-unchecked",
    rule: "R27",
    breaks: "a program that embeds a node attaches a key to the lease of a user who may not write the key",
    rewrites: [
      {
        file: "packages/services/src/store/leases/permissions.ts",
        from: "!node.access.userIndex.users.isEnabled ||",
        to: "ownerFor(node) === undefined ||",
      },
    ],
    killer: byTest(
      "packages/services/src/store/leases/permissions.test.ts",
      "can attach to a user's lease only keys that the user may write, while authentication is enabled",
    ),
  },
  {
    name: "expiry-drops-condition",
    rule: "R70",
    breaks: "a put with a TTL or lease ignores its condition",
    rewrites: [
      {
        file: "packages/services/src/store/leases/put.ts",
        from: "condition?.holds(current?.revision) === false",
        to: "condition === null",
      },
    ],
    killer: byTest(
      "packages/services/src/store/writes/write.test.ts",
      "fails without affecting the other puts of its batch, and does not attach its key",
    ),
  },
  {
    name: "transaction-drops-lease",
    rule: "R71",
    breaks: "a transaction writes a key without recording it in its lease, so the key never expires",
    rewrites: [{ file: "packages/services/src/store/txn/txn.ts", from: "  leases.addTo(writes);\n", to: "" }],
    killer: byTest("packages/services/src/store/txn/txn-expiring-put.test.ts", "attaches several keys to one lease"),
  },
  {
    name: "last-attempt-decides",
    rule: "R16",
    breaks: "the client reports the outcome of its last attempt, although an earlier one got no response",
    rewrites: [
      { file: "packages/client/src/operations/sent-attempts.ts", from: "this.isInDoubt ||=", to: "this.isInDoubt =" },
    ],
    killer: byTest("packages/client/src/operations/idempotency.io.test.ts", "then an unrecorded rejection"),
  },
];
