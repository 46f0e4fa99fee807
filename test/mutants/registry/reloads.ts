import { type Mutant, byTest } from "../mutant.ts";

const test = "packages/testing/src/reload.test.ts";
const deploymentTest = "packages/services/src/api/operations/deployment.test.ts";
const code = "packages/services/src/actors/transitions/machine-code.ts";

/** Mutants of how running nodes replace their state machine code. */
export const reloads: readonly Mutant[] = [
  {
    name: "reload-activates-mixed-code",
    rule: "R30",
    breaks: "a reload activates code that differs between nodes",
    rewrites: [{ file: "packages/client/src/deployment.ts", from: "groups.length <= 1", to: "groups.length >= 0" }],
    killer: byTest(test, "changes no node if one has other code"),
  },
  {
    name: "reload-fails-calls",
    rule: "R30",
    breaks: "a call fails at a node that has staged the version of its instance but not yet activated it",
    rewrites: [{ file: code, from: "await waitAmong<void>(", to: "void waitAmong<void>(" }],
    killer: byTest(test, "wait for the activation"),
  },
  {
    name: "reload-relabels-message",
    rule: "R30",
    breaks: "a transition that outlasts a reload records the receiver's new version in its messages",
    rewrites: [{ file: code, from: "() => this.#active === machines", to: "() => true" }],
    killer: byTest(test, "does not change the version of the messages"),
  },
  {
    name: "starting-node-runs-its-files",
    rule: "R42",
    breaks: "a node runs its own files before it has loaded the deployed code",
    rewrites: [{ file: code, from: "if (this.withheld !== undefined) return;", to: "" }],
    killer: byTest(deploymentTest, "runs neither calls nor pending work"),
  },
  {
    name: "deployment-overwrites-another",
    rule: "R42",
    breaks: "a deployment replaces a higher version that was committed during its check",
    rewrites: [
      {
        file: "packages/services/src/actors/deployment/store.ts",
        from: "JSON.stringify(current) === JSON.stringify(before)",
        to: "true",
      },
    ],
    killer: byTest(deploymentTest, "fails if another one commits first"),
  },
];
