import { type Mutant, byTest } from "../mutant.ts";

const runnerTest = "apps/node/src/sandbox/runner.io.test.ts";
const suspects = "apps/node/src/sandbox/quarantine.ts";

/** Mutants of how a node runs the code of machines. */
export const machines: readonly Mutant[] = [
  {
    name: "other-code-applies",
    rule: "R30",
    breaks: "a forwarded transition runs on any local machine of the same name, even if its code differs",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/commands.ts",
        from: "machine?.fingerprint === fingerprint ?",
        to: "machine !== undefined && fingerprint !== undefined ?",
      },
    ],
    killer: byTest(
      "packages/services/src/assembly/commands.test.ts",
      "is declined by a node that has a different version of its state machine",
    ),
  },
  {
    name: "first-job-blamed",
    rule: "R30",
    breaks: "when a machine process is killed, the first job sent to it is blamed",
    rewrites: [{ file: "apps/node/src/sandbox/job-queue.ts", from: ": all[index];", to: ": all[0];" }],
    killer: byTest(
      "apps/node/src/sandbox/job-queue.test.ts",
      "fails only the job that was running when a limit was exceeded",
    ),
  },
  {
    name: "slow-jobs-fill-the-process",
    rule: "R30",
    breaks: "the whole backlog of a slow transition is sent to the machine process, ahead of all later jobs",
    rewrites: [{ file: "apps/node/src/sandbox/job-costs.ts", from: "const turnMs = 20;", to: "const turnMs = 1e9;" }],
    killer: byTest("apps/node/src/sandbox/job-queue.test.ts", "lets a job pass a backlog"),
  },
  {
    name: "unproven-code-travels",
    rule: "R30",
    breaks: "a transition that has never finished locally is forwarded to other nodes",
    rewrites: [{ file: suspects, from: "return this.#completed.get(machine).has(transition) &&", to: "return" }],
    killer: byTest(runnerTest, "allows forwarding a transition only after it has completed locally"),
  },
  {
    name: "endless-again-and-again",
    rule: "R30",
    breaks: "every call of a non-terminating transition runs until it is killed",
    rewrites: [
      {
        file: suspects,
        from: "if (this.#blocked.size === 0) return false;",
        to: "if (this.#blocked.size >= 0) return false;",
      },
    ],
    killer: byTest(
      runnerTest,
      "kills an endless transition without failing the others in its batch, and blocks it for a while",
    ),
  },
  {
    name: "one-bad-input-bars-all",
    rule: "R30",
    breaks: "a transition is rejected for all inputs after failing to terminate on one",
    rewrites: [
      {
        file: suspects,
        from: "if (!this.#completed.get(machine).has(transition)) return name;",
        to: 'if (name !== "") return name;',
      },
    ],
    killer: byTest(
      "apps/node/src/sandbox/quarantine.test.ts",
      "is blocked only for the same input and state if it has completed before",
    ),
  },
  {
    name: "made-for-another-state",
    rule: "R30",
    breaks: "a transition's result for one state overwrites a different state",
    rewrites: [
      {
        file: "packages/services/src/actors/transitions/evaluation.ts",
        from: "(this.#cached.isFinal || isSameContent(this.#cached, content))",
        to: "(this.#cached.isFinal || content !== undefined)",
      },
    ],
    killer: byTest(
      "packages/services/src/actors/transitions/evaluation.test.ts",
      "has its result reused only for the state that it was computed from",
    ),
  },
  {
    name: "delayed-round-reuses-promises",
    rule: "R30",
    breaks: "a round that waited long for a transition reuses its old promises",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: "resolve(!isLate);",
        to: "resolve(true);",
      },
    ],
    killer: byTest(
      "packages/replica/src/operations/pending-decision.test.ts",
      "is applied after a long wait, even if its round's promise was garbage-collected meanwhile",
    ),
  },
  {
    name: "string-length-unchecked",
    rule: "R30",
    breaks: "the voting thread accepts strings of any length from the machine process",
    rewrites: [
      {
        file: "apps/node/src/sandbox/child.ts",
        from: "if (length <= textLengthMax) return run;",
        to: "if (length >= 0) return run;",
      },
    ],
    killer: byTest(runnerTest, "rejects an output above the length limit without sending it to the node"),
  },
  {
    name: "mistake-taken-for-a-refusal",
    rule: "R30",
    breaks: "a runtime error in a transition is reported as a rejection by the machine",
    rewrites: [
      {
        file: "packages/machine/src/rejection.ts",
        from: "return isBugError(thrown) ? { ...rejection, isMistake: true } : rejection;",
        to: "return rejection;",
      },
    ],
    killer: byTest(
      "packages/machine/src/transition.test.ts",
      "distinguishes a deliberate rejection from a bug in the machine's code",
    ),
  },
];
