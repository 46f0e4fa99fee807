import { type Mutant, byTest } from "../mutant.ts";

const runnerTest = "apps/node/src/sandbox/runner.long.test.ts";
const suspects = "apps/node/src/sandbox/quarantine.ts";

/** Mutants of how a node runs the code of machines. */
export const machines: readonly Mutant[] = [
  {
    name: "other-code-applies",
    rule: "R30",
    breaks: "a forwarded transition runs on any local machine of the same name, even if its code differs",
    rewrites: [
      {
        file: "packages/services/src/transitions/commands.ts",
        from: "machine?.fingerprint === fingerprint ?",
        to: "machine !== undefined && fingerprint !== undefined ?",
      },
    ],
    killer: byTest("packages/services/src/assembly/commands.test.ts", "where the machine of that name has other code"),
  },
  {
    name: "first-one-is-guilty",
    rule: "R30",
    breaks: "when a machine process is killed, the first job sent to it is blamed",
    rewrites: [{ file: "apps/node/src/sandbox/job-queue.ts", from: ": all[index];", to: ": all[0];" }],
    killer: byTest(runnerTest, "finds what never ends among others"),
  },
  {
    name: "unproven-code-travels",
    rule: "R30",
    breaks: "a transition that has never finished locally is forwarded to other nodes",
    rewrites: [{ file: suspects, from: "return this.#proven.has(`${machine}/${transition}`) &&", to: "return" }],
    killer: byTest(runnerTest, "asks other nodes only for what has ended here"),
  },
  {
    name: "endless-again-and-again",
    rule: "R30",
    breaks: "every call of a non-terminating transition runs until it is killed",
    rewrites: [
      {
        file: suspects,
        from: "if (this.#barred.size === 0) return false;",
        to: "if (this.#barred.size >= 0) return false;",
      },
    ],
    killer: byTest(runnerTest, "tries no more of its kind"),
  },
  {
    name: "one-bad-input-bars-all",
    rule: "R30",
    breaks: "a transition is rejected for all inputs after failing to terminate on one",
    rewrites: [
      { file: suspects, from: "if (!this.#proven.has(name)) return name;", to: 'if (name !== "") return name;' },
    ],
    killer: byTest("apps/node/src/sandbox/quarantine.test.ts", "is refused to nobody else"),
  },
  {
    name: "made-for-another-state",
    rule: "R30",
    breaks: "a transition's result for one state overwrites a different state",
    rewrites: [
      {
        file: "packages/services/src/transitions/evaluation.ts",
        from: "(this.#made.isFinal || isSame(this.#made, content))",
        to: "(this.#made.isFinal || content !== undefined)",
      },
    ],
    killer: byTest("packages/services/src/transitions/evaluation.test.ts", "is recomputed for any other"),
  },
  {
    name: "held-up-round-goes-on",
    rule: "R30",
    breaks: "a round that waited long for a transition reuses its old promises",
    rewrites: [
      {
        file: "packages/replica/src/proposer/key-rounds.ts",
        from: "resolve(!isLate);",
        to: "resolve(true);",
      },
    ],
    killer: byTest(
      "packages/replica/src/operations/unready.test.ts",
      "what promised its round was collected meanwhile",
    ),
  },
  {
    name: "any-length-is-told",
    rule: "R30",
    breaks: "the voting thread accepts strings of any length from the machine process",
    rewrites: [
      {
        file: "apps/node/src/sandbox/child.ts",
        from: "if (length <= textLengthMax) return run;",
        to: "if (length >= 0) return run;",
      },
    ],
    killer: byTest(runnerTest, "keeps a text to itself"),
  },
  {
    name: "mistake-taken-for-a-refusal",
    rule: "R30",
    breaks: "a runtime error in a transition is reported as a rejection by the machine",
    rewrites: [
      {
        file: "packages/machine/src/refusal.ts",
        from: "return isMistake(thrown) ? { ...rejection, isMistake: true } : rejection;",
        to: "return rejection;",
      },
    ],
    killer: byTest(
      "packages/machine/src/transition.test.ts",
      "tells a refusal, which the machine means, from a mistake",
    ),
  },
];
