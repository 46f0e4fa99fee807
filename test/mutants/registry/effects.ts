import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/services/src/actors/effects";
const xstate = "packages/xstate/src";
const [results, poll] = [`${folder}/results.ts`, `${folder}/poll.ts`];
const [resultTests, pollTests] = [`${folder}/results.test.ts`, `${folder}/poll.test.ts`];

/** Mutants of how effects are claimed and their results applied. */
export const effects: readonly Mutant[] = [
  {
    name: "effect-replaced-by-default",
    rule: "R34",
    breaks: "an effect cancels the pending ones with its name",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/replacement.ts",
        from: 'changes[name]?.ifPending === "replace"',
        to: "Object.hasOwn(changes, name)",
      },
    ],
    killer: byTest("packages/testing/src/effect-defaults.test.ts", "all run, one at a time"),
  },
  {
    name: "effect-result-applied-twice",
    rule: "R34",
    breaks: "a result runs its transition without checking, in the same change, that the effect is pending",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/consume-work.ts",
        from: "effect.id === id) !== true) return undefined;",
        to: "effect.id === id) !== true) return tag;",
      },
    ],
    killer: byTest(resultTests, "is applied once"),
  },
  {
    name: "effect-result-of-superseded-attempt",
    rule: "R34",
    breaks: "a result runs its transition although the effect has changed since it was read",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/consume-work.ts",
        from: "remaining.length < effects.length",
        to: "remaining.length <= effects.length",
      },
    ],
    killer: byTest("packages/services/src/actors/transitions/consume-work.test.ts", "superseded attempt"),
  },
  {
    name: "effect-result-before-alarm",
    rule: "R34",
    breaks: "the result of an effect overtakes a due alarm",
    rewrites: [
      { file: results, from: "unlessAlarmDue(change, dueBy(register),", to: "unlessAlarmDue(change, undefined," },
    ],
    killer: byTest(resultTests, "is processed after a due alarm, which may cancel the effect"),
  },
  {
    name: "waiting-result-not-stored",
    rule: "R34",
    breaks: "a result that cannot be applied yet is not stored, so its handler runs again",
    rewrites: [
      { file: results, from: "isAccepted = await applyOrStoreResult(", to: "isAccepted = await applyResult(" },
    ],
    killer: byTest(`${folder}/stored-result.test.ts`, "does not repeat the handler"),
  },
  {
    name: "stale-attempt-fails-effect",
    rule: "R34",
    breaks: "the error of an attempt that has timed out ends the next attempt",
    rewrites: [{ file: results, from: "each.claim === claim", to: "each.claim !== undefined" }],
    killer: byTest(resultTests, "cannot end a later attempt"),
  },
  {
    name: "effect-queue-overtaken",
    rule: "R34",
    breaks: "an effect is claimed while an earlier one in its queue is pending",
    rewrites: [{ file: `${folder}/attempts.ts`, from: "isFirst && claim === undefined", to: "claim === undefined" }],
    killer: byTest(pollTests, "one at a time and in order"),
  },
  {
    name: "effect-cancelled-by-unchosen-value",
    rule: "R34",
    breaks: "a poll reports a cancellation that only the local store shows",
    rewrites: [{ file: poll, from: "all.some((each) => each.claim === claim)", to: "all.length < 0" }],
    killer: byTest(pollTests, "a value that was not chosen"),
  },
  {
    name: "missed-effect-not-announced",
    rule: "R34",
    breaks: "a worker never gets an effect whose write its node has missed",
    rewrites: [{ file: `${folder}/effect-index.ts`, from: "if (waiting.length > 0)", to: "if (waiting.length < 0)" }],
    killer: byTest(
      pollTests,
      "returns an effect whose write the polled node has missed|reports a cancellation whose write the polled node has missed",
    ),
  },
  {
    name: "lost-claim-uses-attempt",
    rule: "R34",
    breaks: "a claim whose response was lost counts as an attempt",
    rewrites: [{ file: `${folder}/attempts.ts`, from: "attempt: effect.attempt - 1", to: "attempt: effect.attempt" }],
    killer: byTest(pollTests, "whose response was lost"),
  },
  {
    name: "dead-worker-keeps-claim",
    rule: "R34",
    breaks: "the claim of a worker whose lease has expired lasts until its timeout",
    rewrites: [{ file: results, from: "(await isWorkerAlive(node, worker, deadline))", to: "deadline > 0" }],
    killer: byTest(pollTests, "ends it within seconds"),
  },
  {
    name: "caller-forges-effect-result",
    rule: "R34",
    breaks: "a user who may only run transitions reports the result of an effect",
    rewrites: [
      {
        file: "packages/services/src/api/operations/effects.ts",
        from: 'instanceRule("write", (request) => instanceWriteCost(request, request.outputJson',
        to: 'instanceRule("execute", (request) => instanceWriteCost(request, request.outputJson',
      },
    ],
    killer: byTest(
      pollTests,
      "a user with only execute permission can neither poll nor report the result of an effect",
    ),
  },
  {
    name: "suspect-effects-share-worker",
    rule: "R34",
    breaks: "an effect that crashes workers shares its last attempt with the effects that were claimed with it",
    rewrites: [{ file: `${folder}/poll.ts`, from: "hasSuspect ? [] : queuesForPoll", to: "queuesForPoll" }],
    killer: byTest(
      pollTests,
      "gives a worker at most one effect that is suspected of crashing workers, alongside other effects",
    ),
  },
  {
    name: "unstorable-output-calls-on-error",
    rule: "R34",
    breaks: "a handler that succeeded with an output that cannot be stored reaches onError",
    rewrites: [
      { file: results, from: "isPermanent && code === invalidOutputCode", to: "false && code === invalidOutputCode" },
    ],
    killer: byTest(resultTests, "does not reach onError"),
  },
  {
    name: "unstorable-output-rejected",
    rule: "R34",
    breaks: "an output that cannot be stored is rejected, so its attempt times out and the handler runs again",
    rewrites: [{ file: `${folder}/output.ts`, from: "value = unstorableOutput(error);", to: "throw error;" }],
    killer: byTest(resultTests, "if its output cannot be stored"),
  },
  {
    name: "edited-delay-loses-timer",
    rule: "R30",
    breaks: "the timer of an XState delay that was edited fires an event that no state handles",
    rewrites: [{ file: `${xstate}/delays.ts`, from: "{ type: entry.current.type }", to: "{ type: alarm }" }],
    killer: byTest(`${xstate}/edits.test.ts`, "a timer survives"),
  },
  {
    name: "removed-invoke-drops-result",
    rule: "R30",
    breaks: "the result of an XState promise whose invoke was removed is dropped without a failure",
    rewrites: [
      { file: `${xstate}/system.ts`, from: '    this.#requireRunningActor(sessionId, "the result");\n', to: "" },
    ],
    killer: byTest(`${xstate}/edits.test.ts`, "the result of a removed invoke"),
  },
  {
    name: "inline-code-found-by-position",
    rule: "R30",
    breaks: "a pending inline action runs the function that now has its position",
    rewrites: [{ file: `${xstate}/handlers.ts`, from: "inline.find(code) ??", to: "code.type ??" }],
    killer: byTest(`${xstate}/inline.test.ts`, "runs its own function"),
  },
  {
    name: "worker-sees-forbidden-effect",
    rule: "R27",
    breaks: "a worker receives the effects of instances that it may not write",
    rewrites: [{ file: `${folder}/ready-queues.ts`, from: ' && rights.allows("write", offer.register)', to: "" }],
    killer: byTest(pollTests, "sees only the instances"),
  },
  {
    name: "known-effect-never-offered",
    rule: "R34",
    breaks: "a node ignores the announcement of an effect that it knows, but that its queues lack",
    rewrites: [{ file: `${folder}/announcements.ts`, from: "effects.offerAgain(register, topic);", to: ";" }],
    killer: byTest(pollTests, "but that its queues lack"),
  },
];
