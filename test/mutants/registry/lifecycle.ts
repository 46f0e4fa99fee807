import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const commit = `${services}/actors/transitions/commit.ts`;
const commitTest = `${services}/actors/transitions/commit.test.ts`;
const lifecycleTest = `${services}/actors/instances/lifecycle.test.ts`;

/** Mutants of how the pending work of an instance is stored, and survives deletion and restore. */
export const lifecycle: readonly Mutant[] = [
  {
    name: "work-ids-from-moment",
    rule: "R33",
    breaks: "a replayed transition context produces the same message keys and effect ids",
    rewrites: [{ file: commit, from: "randomId(hostOf(writer).random, 16)", to: "operationIdOf(writer.step)" }],
    killer: byTest(
      commitTest,
      "gets unique message keys and effect ids when a client replays the same time and seed, even after a deletion",
    ),
  },
  {
    name: "unbounded-outbox",
    rule: "R33",
    breaks: "only the messages of one transition count towards the limit of the outbox",
    rewrites: [{ file: commit, from: "describeAddedWorkExcess(tag,", to: "describeAddedWorkExcess(added," }],
    killer: byTest(commitTest, "holds 1,000 messages, and then rejects as overloaded only transitions that add more"),
  },
  {
    name: "client-calls-internal",
    rule: "R27",
    breaks: "a client can call an internal transition",
    rewrites: [
      {
        file: `${services}/actors/instances/execute.ts`,
        from: "machine.internal?.includes(transition) === true",
        to: "false",
      },
    ],
    killer: byTest(
      lifecycleTest,
      "a client's call of an internal transition is rejected, and the error does not list it among the known transitions",
    ),
  },
  {
    name: "delete-drops-outbox",
    rule: "R33",
    breaks: "a client's delete discards the undelivered messages of the instance",
    rewrites: [
      {
        file: `${services}/actors/instances/delete-state.ts`,
        from: "deletionWrite(parseTag(current.tag))",
        to: "deletionWrite({})",
      },
    ],
    killer: byTest(lifecycleTest, "keeps messages until they are delivered"),
  },
  {
    name: "transaction-drops-outbox",
    rule: "R33",
    breaks: "a delete in a transaction discards the undelivered messages of the instance",
    rewrites: [
      {
        file: `${services}/actors/steps/instance-steps.ts`,
        from: "deletionWrite(parseTag(current.tag))",
        to: "deletionWrite({})",
      },
    ],
    killer: byTest(lifecycleTest, "keeps messages until they are delivered"),
  },
  {
    name: "deleted-instance-compares",
    rule: "R23",
    breaks: "a comparison finds a deleted instance while its messages are undelivered",
    rewrites: [
      {
        file: `${services}/store/txn/planning.ts`,
        from: "holds(node.instanceSteps.visible(register, current))",
        to: "holds(current)",
      },
    ],
    killer: byTest(lifecycleTest, "is absent for comparisons"),
  },
  {
    name: "deleted-instance-watched",
    rule: "R22",
    breaks: "a watch reports a deleted instance while its messages are undelivered",
    rewrites: [
      {
        file: `${services}/actors/watches/watch-instances.ts`,
        from: "isAbsent: isStateless",
        to: "isAbsent: () => false",
      },
    ],
    killer: byTest(lifecycleTest, "reports a deletion once"),
  },
  {
    name: "repeat-overtaken-by-absence",
    rule: "R22",
    breaks: "a late response that reports a key as absent overrides a later write that caused no event",
    rewrites: [{ file: "packages/replica/src/watch/view.ts", from: "Math.max(at, repeatedAt)", to: "at" }],
    killer: byTest(
      "packages/replica/src/watch/view.test.ts",
      "reports no change for repeated content, but still rejects an older result that the key is absent",
    ),
  },
  {
    name: "restore-drops-outbox",
    rule: "R25",
    breaks: "restoring one instance discards its undelivered messages",
    rewrites: [
      {
        file: `${services}/actors/instances/put-state.ts`,
        from: "mergePendingWork(inheritedTag(stored), restored)",
        to: "restored",
      },
    ],
    killer: byTest(`${services}/actors/instances/put-state.test.ts`, "keeps the undelivered messages"),
  },
  {
    name: "restore-forges-message",
    rule: "R27",
    breaks: "a user restores a message to an instance that the user does not administer",
    rewrites: [{ file: `${services}/actors/instances/put-state.ts`, from: "if (wanted.length > 0)", to: "if (false)" }],
    killer: byTest(
      "apps/node/src/integration/access.io.test.ts",
      "limit restored messages to instances that the user administers, and attribute them to that user",
    ),
  },
];
