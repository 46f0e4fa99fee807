import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/xstate/src";
const tests = `${folder}/deletion.test.ts`;

/** Mutants of how finished XState instances are deleted. */
export const xstate: readonly Mutant[] = [
  {
    name: "final-state-drops-actions",
    rule: "R34",
    breaks: "a finished XState instance is deleted before its last action has run",
    rewrites: [{ file: `${folder}/deletion.ts`, from: "deletion.actions > 0", to: "deletion.actions > 1" }],
    killer: byTest(tests, "deletion waits for earlier actions"),
  },
  {
    name: "final-state-drops-uncounted-actions",
    rule: "R34",
    breaks: "the deletion of an XState instance cancels the actions that earlier code queued",
    rewrites: [{ file: `${folder}/step.ts`, from: "before.deletion === undefined &&", to: "false &&" }],
    killer: byTest(tests, "queued without the option"),
  },
  {
    name: "late-event-restarts-chart",
    rule: "R34",
    breaks: "an event for a deleted XState instance runs its chart and its effects again",
    rewrites: [{ file: `${folder}/step.ts`, from: "&& act !== undefined", to: "&& false" }],
    killer: byTest(tests, "does not start a deleted instance"),
  },
];
