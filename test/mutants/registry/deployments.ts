import { type Mutant, scripted } from "../mutant.ts";

const services = "packages/services/src";
const [call, commit, poll, results, resolve] = [
  "transitions/internal-call",
  "transitions/commit",
  "effects/poll",
  "effects/results",
  "failures/resolve",
].map((name) => `${services}/${name}.ts`) as [string, string, string, string, string];
const test = "packages/testing/src/deployment.test.ts";

/** Pending work during a deployment of new machine code. */
export const deployments: readonly Mutant[] = [
  {
    name: "newer-work-run-by-older-code",
    rule: "R30",
    breaks: "a node runs work that a higher version of a machine created",
    rewrites: [{ file: call, from: "if (newer !== undefined)", to: "if (false)" }],
    killer: scripted(test, "new version of both machines"),
  },
  {
    name: "sender-version-ignored",
    rule: "R30",
    breaks: "a node with an older version of the sender delivers its message",
    rewrites: [{ file: call, from: "name, stamp.version)", to: "name, 1)" }],
    killer: scripted(test, "new version of the sender"),
  },
  {
    name: "receiver-version-from-node",
    rule: "R30",
    breaks: "a message records the loaded version of its receiver instead of the one that its sender knew",
    rewrites: [{ file: commit, from: "version ?? hostOf(writer)", to: "hostOf(writer)" }],
    killer: scripted(test, "version that its sender knew"),
  },
  {
    name: "newer-effect-claimed-by-older-worker",
    rule: "R30",
    breaks: "a worker claims an effect that a higher version started",
    rewrites: [{ file: poll, from: ".version <= share.version", to: ".version > 0" }],
    killer: scripted(test, "worker with an older definition"),
  },
  {
    name: "result-has-version-of-effect",
    rule: "R30",
    breaks: "a stored result loses the version of the worker that produced it",
    rewrites: [{ file: results, from: "{ ...each, code: call.code }", to: "each" }],
    killer: scripted(test, "result of a newer worker until"),
  },
  {
    name: "retry-relabels-version",
    rule: "R30",
    breaks: "a retry marks an input as written for the current version",
    rewrites: [{ file: resolve, from: "version }, inputVersion)", to: "version }, receiver?.version)" }],
    killer: scripted(test, "keeps its version when newer code retries"),
  },
];
