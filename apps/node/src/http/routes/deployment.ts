import { deployBundle, deploymentStatus, rollBackDeployment } from "@quorate/services/internal";
import { bundleBytesMax } from "@quorate/services/values";
import * as v from "valibot";
import { booleanParameter, stringParameter } from "../query.ts";
import { rawBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, integer, string } from "../schemas.ts";

const machine = v.object({
  name: string(),
  version: integer(),
  fingerprint: string("A hash of the machine's file and the modules that it imports."),
});

const deployment = v.object({
  hash: string("The SHA-256 hash of the bundle."),
  deployedAt: string("The time in ISO 8601."),
  user: v.optional(string()),
  bytes: integer(),
  machines: arrayOf(machine),
});

const options = {
  dryRun: booleanParameter("Load and check the code, but change nothing."),
  skipCheck: booleanParameter("Do not check the code against the stored instances."),
  force: booleanParameter("Accept code that removes a state machine or lowers its version."),
};

const activation = v.object({
  node: string(),
  state: v.picklist(["active", "loading", "failed", "unreachable"]),
  problem: v.optional(string()),
});

const selected = v.object({
  hash: string("The hash of the selected bundle. Empty after a rollback to the files."),
  machines: arrayOf(machine),
  nodes: arrayOf(activation, "The voters. Those that are not active keep trying to load the code."),
});

/** The routes for state machine code. A reload of files has none, because it must reach every node. */
export const deploymentRoutes: readonly Route[] = [
  defineRoute({
    id: "getDeployment",
    summary: "List the state machines that this node runs, with their versions",
    method: "GET",
    path: "/v1/deployment",
    statuses: { 200: "The state machines, sorted by name." },
    result: v.object({
      machines: arrayOf(machine),
      hash: v.optional(string("The hash of the deployed bundle that this node runs.")),
      problem: v.optional(string("Why this node serves no state machines.")),
      deployments: v.optional(arrayOf(deployment, "The kept deployments, newest first. The first is selected.")),
    }),
    operation: deploymentStatus,
    input: () => undefined,
    output: ({ machines, hash, problem, deployments }) => {
      const kept = deployments.map(({ deployedAtMs, ...rest }) => ({
        ...rest,
        deployedAt: new Date(deployedAtMs).toISOString(),
      }));
      return { machines, hash, problem, deployments: kept.length === 0 ? undefined : kept };
    },
  }),
  defineRoute({
    id: "deploy",
    summary: "Deploy a bundle from `quorate machines bundle` to all nodes",
    method: "PUT",
    path: "/v1/deployment",
    query: options,
    body: rawBody,
    bodyLimit: bundleBytesMax,
    statuses: { 200: "The bundle is stored and selected." },
    result: selected,
    errors: ["LOCKED"],
    operation: deployBundle,
    input: ({ query, body }) => ({ ...query, bundle: body }),
    output: (result) => result,
  }),
  defineRoute({
    id: "rollBackDeployment",
    summary: "Remove the selected deployment, and select the previous one",
    method: "POST",
    path: "/v1/deployment/rollback",
    query: {
      ...options,
      toFiles: booleanParameter("Remove all deployments, so that each node runs its own files."),
      ifHash: stringParameter("Fail unless the hash of the selected deployment starts with these 12 or more digits."),
    },
    statuses: { 200: "The previous code is selected." },
    result: selected,
    errors: ["NAME_NOT_FOUND", "REVISION_MISMATCH", "LOCKED"],
    operation: rollBackDeployment,
    input: ({ query }) => query,
    output: (result) => result,
  }),
];
