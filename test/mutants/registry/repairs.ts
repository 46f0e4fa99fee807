import { type Mutant, byTest } from "../mutant.ts";

const actors = "packages/services/src/actors";
const [historyTests, repairTests] = [`${actors}/repair/history.test.ts`, `${actors}/repair/repair.test.ts`];
const pauseTests = "packages/testing/src/pause.test.ts";
const replayTests = "packages/testing/src/history.test.ts";

/** Mutants of the history and the repairs of an instance. */
export const repairs: readonly Mutant[] = [
  {
    name: "history-with-gap",
    rule: "R40",
    breaks: "a history outlasts a transition that it lacks",
    rewrites: [
      { file: `${actors}/transitions/record-history.ts`, from: "withHistory(next.tag, undefined)", to: "next.tag" },
    ],
    killer: byTest(historyTests, "is dropped by a transition"),
  },
  {
    name: "history-counts-toward-limit",
    rule: "R40",
    breaks: "the size of a history makes a transition fail",
    rewrites: [{ file: `${actors}/transitions/work-limits.ts`, from: "withoutDiagnostics(tag)", to: "tag" }],
    killer: byTest(historyTests, "does not count toward"),
  },
  {
    name: "history-fails-transaction",
    rule: "R40",
    breaks: "the sizes of several histories make a transaction fail",
    rewrites: [{ file: `${actors}/transitions/shed-diagnostics.ts`, from: "reduce(tag)", to: "tag" }],
    killer: byTest(historyTests, "yields to a transaction"),
  },
  {
    name: "digest-of-secret",
    rule: "R40",
    breaks: "a redacted value can be recovered from a digest",
    rewrites: [{ file: `${actors}/history/digests.ts`, from: "isSecret ? null : hash(text)", to: "hash(text)" }],
    killer: byTest(replayTests, "keeps no digest"),
  },
  {
    name: "redact-all-keeps-states",
    rule: "R40",
    breaks: "earlier states show a value although all inputs are redacted",
    rewrites: [
      {
        file: `${actors}/history/redact.ts`,
        from: "if (redact === true) return true;",
        to: "if (redact === true) return false;",
      },
    ],
    killer: byTest(replayTests, "no list shows the value"),
  },
  {
    name: "erased-copy-stays-in-history",
    rule: "R40",
    breaks: "an earlier state shows a redacted value under another name",
    rewrites: [{ file: `${actors}/transitions/record-history.ts`, from: "erasesCopy || ", to: "" }],
    killer: byTest(historyTests, "does not keep a copy"),
  },
  {
    name: "work-is-not-marked",
    rule: "R40",
    breaks: "pending work shows a redacted value under another name",
    rewrites: [{ file: `${actors}/transitions/commit.ts`, from: "valuesToMark(current, writer, result)", to: "[]" }],
    killer: byTest(replayTests, "hides copies"),
  },
  {
    name: "idle-alarm-displaces-history",
    rule: "R40",
    breaks: "an alarm that changes nothing displaces the other entries",
    rewrites: [{ file: `${actors}/history/format.ts`, from: "entry.details.isIdle &&", to: "undefined &&" }],
    killer: byTest(replayTests, "counts the runs of alarms"),
  },
  {
    name: "crash-record-never-expires",
    rule: "R40",
    breaks: "the record of a crash is kept forever",
    rewrites: [{ file: `${actors}/transitions/crash-log.ts`, from: "tag: ttlTag(ttlMs)", to: "tag: undefined" }],
    killer: byTest(replayTests, "deletes them after a day"),
  },
  {
    name: "retry-all-runs-cancelled-effect",
    rule: "R41",
    breaks: "retrying all failures runs a cancelled effect",
    rewrites: [
      { file: "apps/node/src/cli/commands/failures.ts", from: "&& isCancelledEffect(failure)", to: "&& false" },
    ],
    killer: byTest("apps/node/src/integration/instances.io.test.ts", "only if it is named"),
  },
  {
    name: "cancellation-replaces-result",
    rule: "R41",
    breaks: "a cancellation replaces a result that was already accepted",
    rewrites: [{ file: `${actors}/repair/repair.ts`, from: "effect.result !== undefined", to: "false" }],
    killer: byTest(repairTests, "of concurrent cancellations"),
  },
  {
    name: "alarm-fires-during-pause",
    rule: "R41",
    breaks: "a node whose store has missed a pause fires an alarm",
    rewrites: [{ file: `${actors}/transitions/consume-work.ts`, from: "activeWorkOf(tag).alarms", to: "tag.alarms" }],
    killer: byTest(repairTests, "has missed a pause"),
  },
  {
    name: "resume-keeps-alarm-identity",
    rule: "R41",
    breaks: "nodes that have missed a pause never fire the alarm that it held",
    rewrites: [{ file: `${actors}/repair/repair.ts`, from: "alarms: renewed", to: "alarms" }],
    killer: byTest(repairTests, "has missed a pause"),
  },
  {
    name: "listing-trusts-local-store",
    rule: "R41",
    breaks: "an instance is listed for a value that was never chosen",
    rewrites: [{ file: `${actors}/repair/list-instances.ts`, from: "hasCondition(tag, condition)", to: "true" }],
    killer: byTest(repairTests, "lists each paused"),
  },
  {
    name: "call-overtakes-held-alarm",
    rule: "R41",
    breaks: "a paused instance accepts a call after an alarm was due",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/due-alarm.ts",
        from: "{ ...first, isHeld: true }",
        to: "undefined",
      },
    ],
    killer: byTest(pauseTests, "refuses calls until"),
  },
  {
    name: "reused-id-releases-messages",
    rule: "R41",
    breaks: "a new instance releases the messages that a pause holds",
    rewrites: [{ file: "packages/services/src/actors/transitions/tag.ts", from: "heldAt: pausedAt, ", to: "" }],
    killer: byTest(pauseTests, "the old messages stay held"),
  },
];
