import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const session = `${services}/store/txn/forwarding-session.ts`;
const routerTest = `${services}/store/txn/router.test.ts`;
const authTest = `${services}/api/forwarded-auth.test.ts`;

/** Mutants of transaction forwarding to the coordinator, and of retries that reserve their keys. */
export const relay: readonly Mutant[] = [
  {
    name: "relayed-result-not-stored",
    rule: "R17",
    breaks: "the coordinator does not store a result in the session, so the sender applies the transaction again",
    rewrites: [
      { file: session, from: "if (result === undefined) return resolution;", to: "if (true) return resolution;" },
    ],
    killer: byTest(routerTest, "returns its result if the response is lost"),
  },
  {
    name: "relay-slot-left-open",
    rule: "R17",
    breaks: "a sender takes over without closing the slot, so a delayed request is applied too",
    rewrites: [
      {
        file: session,
        from: 'kind: "write", payload: encodeWithSlotResult(session, slot, null), tag,',
        to: 'kind: "keep",',
      },
    ],
    killer: byTest(routerTest, "is not applied again when its request arrives after the takeover"),
  },
  {
    name: "relay-floor-ignored",
    rule: "R17",
    breaks: "a slot that was dropped from the session counts as open",
    rewrites: [{ file: session, from: "slot.number >= session[0] && ", to: "" }],
    killer: byTest(routerTest, "is not applied again after its entry was dropped from the sender's session register"),
  },
  {
    name: "expired-session-accepts",
    rule: "R17",
    breaks: "a session that has expired counts as empty",
    rewrites: [
      {
        file: session,
        from: "decodeSession(contents.get(slot.register));",
        to: "decodeSession(contents.get(slot.register)) ?? [0];",
      },
    ],
    killer: byTest(routerTest, "is not applied again after its session has expired"),
  },
  {
    name: "relayed-duplicate-served",
    rule: "R16",
    breaks: "a duplicated frame runs a transaction again after its comparison failed",
    rewrites: [
      {
        file: "packages/replica/src/forwarding/peer-channel.ts",
        from: " && body.sequence > (this.#highest.get(from.process) ?? 0)",
        to: "",
      },
    ],
    killer: byTest(routerTest, "does not succeed through a duplicate frame"),
  },
  {
    name: "failed-takeover-called-not-applied",
    rule: "R16",
    breaks: "a sender that cannot close the slot runs the transaction itself, and reports that run's outcome",
    rewrites: [
      {
        file: `${services}/store/txn/router.ts`,
        from: '?.output ?? "unknown"',
        to: '?.output ?? "not-applied"',
      },
    ],
    killer: byTest(routerTest, "has an unknown outcome if its sender is partitioned after sending it"),
  },
  {
    name: "relayed-without-user",
    rule: "R27",
    breaks: "a forwarded transition schedules its alarms without a user",
    rewrites: [{ file: `${services}/store/txn/txn.ts`, from: "actor: node.caller.actor,", to: "" }],
    killer: byTest(authTest, "an alarm that a forwarded transition sets records the user"),
  },
  {
    name: "retry-never-reserves",
    rule: "R23",
    breaks: "a transaction function that keeps conflicting reserves nothing, and starves",
    rewrites: [
      {
        file: "packages/client/src/transactions/retry.ts",
        from: "sender.beginRetry();",
        to: "",
      },
    ],
    killer: byTest(
      "test/simulation/contention.test.ts",
      "a slow transaction on all keys commits while fast transactions keep writing them",
    ),
  },
  {
    name: "reader-delays-writers",
    rule: "R39",
    breaks: "read permission on a key is enough to delay its writers on all nodes",
    rewrites: [
      { file: `${services}/store/txn/txn.ts`, from: 'allows("write", register)', to: 'allows("read", register)' },
    ],
    killer: byTest(authTest, "a retry with read permission"),
  },
  {
    name: "revision-of-earlier-group",
    rule: "R23",
    breaks: "a transaction records the revisions of a group commit that it has left",
    rewrites: [
      { file: "packages/replica/src/transactions/pending-transaction.ts", from: "this.usesRevisions = true;", to: "" },
    ],
    killer: byTest("packages/replica/src/transactions/group.test.ts", "tells a transform the revision of its write"),
  },
  {
    name: "lease-put-relayed-to-older-node",
    rule: "R26, R27",
    breaks: "a coordinator that cannot check the owner of a lease runs a forwarded put",
    rewrites: [
      {
        file: `${services}/store/txn/forwarding-messages.ts`,
        from: "[leasesMarker, ...header.machines]",
        to: "header.machines",
      },
    ],
    killer: byTest(`${services}/api/routed-operations.test.ts`, "is declined by a coordinator"),
  },
  {
    name: "one-key-transaction-never-relayed",
    rule: "R23",
    breaks: "contended transactions on one key run where they arrive, and conflict instead of committing in groups",
    rewrites: [
      {
        file: `${services}/store/txn/txn.ts`,
        from: "return await node.router.route(",
        to: "if (registers.length === 1) return await runHere();\n  return await node.router.route(",
      },
    ],
    killer: byTest("packages/services/src/store/txn/router.test.ts", "sends contended transactions on a single key"),
  },
  {
    name: "removed-voter-forwards",
    rule: "R16",
    breaks: "a removed voter keeps forwarding transactions",
    rewrites: [{ file: `${services}/store/txn/router.ts`, from: 'replica.role() !== "voter"', to: "false" }],
    killer: byTest(routerTest, "forwards no transaction after its removal"),
  },
  {
    name: "leaving-sender-skips-takeover",
    rule: "R16",
    breaks: "a draining or removed sender cannot determine the outcome of a forwarded transaction",
    rewrites: [{ file: "packages/replica/src/open-replica.ts", from: "if (!isAdmitted) ", to: "" }],
    killer: byTest(routerTest, "because it drains"),
  },
  {
    name: "erase-interrupts-operations",
    rule: "R16",
    breaks: "a removed voter erases its store while its operations are in progress",
    rewrites: [
      {
        file: "packages/replica/src/open-replica.ts",
        from: "await this.#waitForOperations(clock.now() + 2 * limits.change.graceMs);",
        to: "",
      },
    ],
    killer: byTest(routerTest, "because it is removed and erases its store"),
  },
  {
    name: "running-transactions-counted-together",
    rule: "R39",
    breaks: "the transactions of a register are counted together, whichever member runs them",
    rewrites: [
      {
        file: `${services}/store/txn/running-transactions.ts`,
        from: "other === store ? undefined : ",
        to: "",
      },
    ],
    killer: byTest(`${services}/store/txn/running-transactions.test.ts`, "does not wait for those at its own member"),
  },
  {
    name: "resent-retry-keeps-first-age",
    rule: "R39",
    breaks: "a retry that is sent to another node queues behind younger ones",
    rewrites: [{ file: "packages/client/src/operations/runner.ts", from: " + Math.floor(elapsedMs)", to: "" }],
    killer: byTest("packages/client/src/transactions/transaction.io.test.ts", "reports its current age"),
  },
];
