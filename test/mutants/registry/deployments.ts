import { type Mutant, byTest } from "../mutant.ts";

const services = "packages/services/src";
const [call, commit, claims, results, resolve] = [
  "actors/transitions/internal-call",
  "actors/transitions/commit",
  "actors/effects/claims",
  "actors/effects/results",
  "actors/failures/resolve",
].map((name) => `${services}/${name}.ts`) as [string, string, string, string, string];
const waiting = `${services}/actors/transitions/waiting.test.ts`;
const alarms = "packages/testing/src/alarms.test.ts";
const unreported = "packages/testing/src/unreported-work.test.ts";
const test = "packages/testing/src/deployment.test.ts";
const selection = `${services}/api/operations/deployment.test.ts`;

/** Mutants of pending work during a deployment of new machine code. */
export const deployments: readonly Mutant[] = [
  {
    name: "replacement-resets-wait",
    rule: "R34",
    breaks: "a replaced effect starts waiting again, so its start timeout never expires",
    rewrites: [
      {
        file: `${services}/actors/transitions/replacement.ts`,
        from: "isSameVersion ? beganAt : effect.at",
        to: "false ? beganAt : effect.at",
      },
    ],
    killer: byTest(unreported, "reaches its start timeout"),
  },
  {
    name: "invalid-work-dropped",
    rule: "R35",
    breaks: "an invalid effect in a committed result is dropped",
    rewrites: [{ file: `${services}/actors/transitions/commit.ts`, from: "[...send, ...invalid]", to: "[...send]" }],
    killer: byTest(unreported, "runs only when it is retried"),
  },
  {
    name: "work-waits-for-newer-state-forever",
    rule: "R30",
    breaks: "work for an instance with newer state never becomes a failure",
    rewrites: [
      {
        file: `${services}/actors/transitions/internal-call.ts`,
        from: "change : failIfOutdated(change)",
        to: "change : change",
      },
    ],
    killer: byTest(unreported, "newer state"),
  },
  {
    name: "newer-work-run-by-older-code",
    rule: "R30",
    breaks: "a node runs work that a higher version of a machine created",
    rewrites: [{ file: call, from: "if (newer !== undefined)", to: "if (false)" }],
    killer: byTest(test, "new version of both machines"),
  },
  {
    name: "sender-version-ignored",
    rule: "R30",
    breaks: "a node with an older version of the sender delivers its message",
    rewrites: [{ file: call, from: "name, stamp.version)", to: "name, 1)" }],
    killer: byTest(test, "new version of the sender"),
  },
  {
    name: "receiver-version-from-node",
    rule: "R30",
    breaks: "a message records the loaded version of its receiver instead of the one that its sender knew",
    rewrites: [{ file: commit, from: "version ?? hostOf(writer)", to: "hostOf(writer)" }],
    killer: byTest(
      test,
      "migrates the input from the version that the sender knew, regardless of the version that the node has loaded",
    ),
  },
  {
    name: "newer-effect-claimed-by-older-worker",
    rule: "R30",
    breaks: "a worker claims an effect that a higher version started",
    rewrites: [{ file: claims, from: ".version <= quota.version", to: ".version > 0" }],
    killer: byTest(test, "worker with an older definition"),
  },
  {
    name: "result-has-version-of-effect",
    rule: "R30",
    breaks: "a stored result loses the version of the worker that produced it",
    rewrites: [{ file: results, from: "{ ...each, code: call.code }", to: "each" }],
    killer: byTest(test, "result of a newer worker until"),
  },
  {
    name: "retry-relabels-version",
    rule: "R30",
    breaks: "a retry marks an input as written for the current version",
    rewrites: [{ file: resolve, from: "version }, inputVersion)", to: "version }, receiver?.version)" }],
    killer: byTest(test, "keeps a message's original version when newer code retries it"),
  },
  {
    name: "waiting-message-takes-locks",
    rule: "R33",
    breaks: "a message that waits for space locks its receiver at every retry",
    rewrites: [{ file: `${services}/actors/messages/deliver.ts`, from: "route.isWaitingForReceiver ?", to: "false ?" }],
    killer: byTest(waiting, "a message"),
  },
  {
    name: "waiting-alarm-writes",
    rule: "R76",
    breaks: "an alarm that waits for space starts a round at every retry",
    rewrites: [{ file: `${services}/actors/alarms/fire.ts`, from: "!node.alarms.isWaiting(register)", to: "true" }],
    killer: byTest(waiting, "an alarm"),
  },
  {
    name: "waiting-result-writes",
    rule: "R34",
    breaks: "a stored result that waits for space starts a round at every retry",
    rewrites: [{ file: results, from: "result.mayHaveWaited === true", to: "false" }],
    killer: byTest(waiting, "the result of an effect"),
  },
  {
    name: "alarm-drifts",
    rule: "R74",
    breaks: "the due time of an alarm is rounded up to 200 ms",
    rewrites: [
      { file: `${services}/actors/alarms/alarm-scheduler.ts`, from: "isPunctual: true", to: "isPunctual: false" },
    ],
    killer: byTest(alarms, "drifts"),
  },
  {
    name: "error-expires-with-rejection",
    rule: "R35",
    breaks: "a rejection makes the failure of an earlier error expire",
    rewrites: [{ file: `${services}/actors/failures/content.ts`, from: " && hadError !== true", to: "" }],
    killer: byTest(
      alarms,
      "expires a day after its last occurrence, and never if any occurrence was an unexpected error",
    ),
  },
  {
    name: "retry-counts-new-origin",
    rule: "R35",
    breaks: "work that was accepted at a limit cannot be retried",
    rewrites: [{ file: resolve, from: "describeAlarmExcess(counted)", to: "describeAlarmExcess(tag)" }],
    killer: byTest(`${services}/actors/failures/limits.test.ts`, "a maximum-size alarm"),
  },
  {
    name: "own-code-before-read",
    rule: "R42",
    breaks: "a voter runs its files before it has read whether they were replaced",
    rewrites: [
      { file: "packages/services/src/actors/deployment/follower.ts", from: "node.code.machines.size > 0", to: "false" },
    ],
    killer: byTest(selection, "never runs files that were replaced"),
  },
  {
    name: "replaced-code-after-partition",
    rule: "R42",
    breaks: "a voter that has missed a deployment runs its old code while it loads",
    rewrites: [
      {
        file: "packages/services/src/actors/deployment/follower.ts",
        from: "if (this.#failedReads > 0)",
        to: "if (false)",
      },
    ],
    killer: byTest(selection, "returns from a partition"),
  },
  {
    name: "ready-without-machines",
    rule: "R42",
    breaks: "a voter that alone cannot run the machines is ready",
    rewrites: [{ file: "packages/services/src/cluster/health/readiness.ts", from: "!isServedElsewhere && ", to: "" }],
    killer: byTest(selection, "is not ready while"),
  },
];
