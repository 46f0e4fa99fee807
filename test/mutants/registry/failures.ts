import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const test = `${services}/actors/failures/failures.test.ts`;
const [fire, list, resolve, consume] = [
  "actors/alarms/fire",
  "actors/failures/list",
  "actors/failures/resolve",
  "actors/transitions/consume-work",
].map((name) => `${services}/${name}.ts`) as [string, string, string, string];

/** Mutants of the handling of failed alarms, messages and effects. */
export const failures: readonly Mutant[] = [
  {
    name: "failed-alarm-cleared-first",
    rule: "R35",
    breaks: "a failed alarm is cleared before its failure is stored",
    rewrites: [
      {
        file: fire,
        from: '(output) => output.kind === "applied");',
        to: '(output) => output.kind === "applied" || failureCauseOf(output) !== undefined);',
      },
    ],
    killer: byTest(test, "stays set until its failure is stored"),
  },
  {
    name: "failed-alarm-overtaken",
    rule: "R35",
    breaks: "a later alarm fires while a failed one is still set",
    rewrites: [{ file: fire, from: "if (index > batch.failedIndex)", to: "if (index < 0)" }],
    killer: byTest(test, "does not run again after a later alarm"),
  },
  {
    name: "failure-stored-twice",
    rule: "R35",
    breaks: "a failure is stored for a message that is no longer pending",
    rewrites: [{ file: consume, from: ".length < keys.size", to: ".length < 0" }],
    killer: byTest(test, "is not undone by a late report"),
  },
  {
    name: "retry-ignores-concurrent-retry",
    rule: "R35",
    breaks: "a retry relies on a failure that it read before its transaction",
    rewrites: [{ file: resolve, from: "decodeMatchingFailure(contents.get(register), nonce)", to: "{ work }" }],
    killer: byTest(test, "takes effect once"),
  },
  {
    name: "retry-takes-next-failure",
    rule: "R35",
    breaks: "a repeated retry or discard applies to a later failure of the same alarm",
    rewrites: [{ file: resolve, from: "failure?.nonce === nonce ?", to: "nonce !== undefined ?" }],
    killer: byTest(test, "does not affect the next failure"),
  },
  {
    name: "retry-without-user",
    rule: "R35",
    breaks: "retried work runs without the permissions of any user",
    rewrites: [{ file: resolve, from: "work, code), by })", to: "work, code), by: undefined })" }],
    killer: byTest(test, "keeps the permissions of the user who started it"),
  },
  {
    name: "retry-as-caller",
    rule: "R35",
    breaks: "an administrator's retry delivers a denied message",
    rewrites: [{ file: resolve, from: "takesOver || by === undefined", to: "takesOver || by !== null" }],
    killer: byTest(test, "delivers a denied message only if"),
  },
  {
    name: "failure-passes-to-next-instance",
    rule: "R35",
    breaks: "the failures of a deleted instance stay if its ID is used again at once",
    rewrites: [
      {
        file: "packages/services/src/actors/failures/orphans.ts",
        from: "owner !== undefined &&",
        to: "owner === null &&",
      },
    ],
    killer: byTest("packages/services/src/actors/failures/orphans.test.ts", "used again at once"),
  },
  {
    name: "failures-of-unreadable-instances",
    rule: "R35",
    breaks: "the list of failures includes instances that the user may not read",
    rewrites: [{ file: list, from: ' || !rights.allows("read", location.instance)', to: "" }],
    killer: byTest(test, "neither a page nor its cursor"),
  },
];
