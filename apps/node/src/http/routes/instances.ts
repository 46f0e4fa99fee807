import { instanceOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { countParameter, nonEmptyParameter, stringParameter } from "../query.ts";
import { defineJsonBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, integer, next, revision, string, version, withDescription } from "../schemas.ts";
import { formatPendingWork, input, parseOptionalJson, pendingWorkFields, state } from "./instance-fields.ts";

const status = withDescription(
  v.picklist(["absent", "live", "finished"]),
  "A live instance has a stored state, and a finished one only a final result.",
);

const listedInstance = v.object({
  machine: string(),
  id: string(),
  effect: v.optional(string("The name of the first retrying effect.")),
  error: v.optional(string("The error of that effect, or of the first failure.")),
  cause: v.optional(string("The innermost cause of that error.")),
  at: v.optional(string("The time of the next attempt, of the failure or of the pause, in ISO 8601.")),
});

const historyEntry = v.looseObject({
  sequence: integer("Counts the entries of the instance from 1, including those that are no longer kept."),
  atMs: withDescription(v.number(), "The time in milliseconds since the Unix epoch."),
  cause: v.picklist(["user", "alarm", "message", "effect", "repair"]),
  transition: string("The name of the transition or repair."),
  source: v.optional(string("The name of the alarm or effect, or the sender of the message.")),
  user: v.optional(string("The user with whose permissions it ran.")),
  input,
  omitted: v.optional(withDescription(v.picklist(["redacted", "too-large"]), "Why the input is incomplete.")),
  version: integer("The version of the machine."),
  fingerprint: string("The start of the code's fingerprint."),
  work: arrayOf(
    v.object({
      kind: v.picklist(["alarm", "message", "effect"]),
      name: string(),
      target: v.nullable(string("The transition or the effect's type. Null if the work was cancelled.")),
    }),
  ),
  state: v.optional(withDescription(v.unknown(), "The state afterwards, if it is known.")),
});

const historyCrash = v.looseObject({
  ...v.omit(historyEntry, ["sequence", "work", "state"]).entries,
  after: integer("The sequence of the last entry before this transition threw an error, or 0."),
  before: v.optional(withDescription(v.unknown(), "The state on which it ran, if it is known.")),
  message: string(),
  stack: v.optional(string()),
});

const history = v.object({
  machine: string(),
  id: string(),
  status,
  isRecording: boolean("Whether the cluster records the transitions of this machine."),
  start: v.optional(withDescription(v.unknown(), "The state before the first entry, if it is known.")),
  entries: arrayOf(historyEntry),
  crashes: v.optional(arrayOf(historyCrash)),
  stateFields: v.optional(arrayOf(string("A field of an XState snapshot that is not the adapter's bookkeeping."))),
});

const repair = {
  method: "POST",
  statuses: { 200: "The repair was applied, or there was nothing to do." },
  result: v.object({ changed: boolean("False if there was nothing to do."), revision }),
  errors: ["UNKNOWN_MACHINE", "KEY_NOT_FOUND"],
  output: (result: { readonly changed: boolean; readonly revision: string }) => result,
} as const;

const effectRepair = {
  ...repair,
  body: defineJsonBody({ effect: string("The ID or the name of a pending effect.") }, { effect: "charge" }),
  errors: [...repair.errors, "NAME_NOT_FOUND"],
} as const;

/** The routes that inspect and repair the instances of state machines. */
export const instanceRoutes: readonly Route[] = [
  defineRoute({
    id: "listInstancesByCondition",
    summary: "List the retrying, failed, paused or finished instances that the caller may read",
    method: "GET",
    path: "/v1/instances",
    query: {
      condition: nonEmptyParameter("Required: `retrying`, `failed`, `paused` or `finished`."),
      machine: nonEmptyParameter("List only the instances of this state machine."),
      after: stringParameter("The `next` of the previous page."),
      limit: countParameter("The maximum number of entries in the page."),
    },
    statuses: { 200: "One page of instances. A page can be short or empty without being the last." },
    result: v.object({ instances: arrayOf(listedInstance), next }),
    errors: ["UNKNOWN_MACHINE"],
    operation: instanceOperations.list,
    input: ({ query: { condition = "", machine = "", after = "", limit = 0 } }) => ({
      condition,
      machine,
      after,
      limit,
    }),
    output: (page) => ({
      instances: page.instances.map(({ atMs, ...others }) => ({ ...others, at: formatOptionalTime(atMs) })),
      next: page.next || null,
    }),
  }),
  defineRoute({
    id: "describeInstance",
    summary: "Atomically read the status, the state and the pending work of an instance",
    method: "GET",
    path: "/v1/instances/:machine/:id",
    statuses: { 200: "The stored, final or initial state. The revision is null unless the instance is live." },
    result: v.object({
      status,
      state,
      output: v.optional(withDescription(v.unknown(), "The output of the last transition of a finished instance.")),
      revision: v.nullable(revision),
      version,
      pausedAt: v.optional(string("Since when the instance is paused, in ISO 8601.")),
      migrationError: v.optional(string("Why the state could not be migrated. It is then returned as it is stored.")),
      ...pendingWorkFields,
    }),
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED"],
    operation: instanceOperations.describe,
    input: ({ params }) => params,
    output: (described) => ({
      status: described.status,
      state: parseOptionalJson(described.stateJson),
      output: parseOptionalJson(described.outputJson ?? ""),
      revision: described.revision || null,
      version: described.version,
      pausedAt: formatOptionalTime(described.pausedAtMs),
      migrationError: described.migrationError,
      ...formatPendingWork(described),
    }),
  }),
  defineRoute({
    id: "getHistory",
    summary: "Read the last transitions and repairs of an instance",
    method: "GET",
    path: "/v1/instances/:machine/:id/history",
    statuses: { 200: "The history, oldest entry first, in the form that `replay` of @quorate/testing accepts." },
    result: history,
    errors: ["UNKNOWN_MACHINE"],
    operation: instanceOperations.history,
    input: ({ params }) => params,
    output: ({ historyJson }) => JSON.parse(historyJson) as v.InferOutput<typeof history>,
  }),
  defineRoute({
    ...repair,
    id: "pauseInstance",
    summary: "Hold the alarms, the outgoing messages and the waiting effects of an instance",
    path: "/v1/instances/:machine/:id/pause",
    operation: instanceOperations.pause,
    input: ({ params }) => params,
  }),
  defineRoute({
    ...repair,
    id: "resumeInstance",
    summary: "End the pause of an instance",
    path: "/v1/instances/:machine/:id/resume",
    operation: instanceOperations.resume,
    input: ({ params }) => params,
  }),
  defineRoute({
    ...effectRepair,
    id: "retryEffect",
    summary: "End the backoff of an effect",
    path: "/v1/instances/:machine/:id/retry-effect",
    operation: instanceOperations.retryEffect,
    input: ({ params, body }) => ({ ...params, ...body }),
  }),
  defineRoute({
    ...effectRepair,
    id: "cancelEffect",
    summary: "Cancel an effect and run its onError transition",
    path: "/v1/instances/:machine/:id/cancel-effect",
    operation: instanceOperations.cancelEffect,
    input: ({ params, body }) => ({ ...params, ...body }),
  }),
  defineRoute({
    ...repair,
    id: "replaceState",
    summary: "Replace the state of an instance, and keep its pending work",
    path: "/v1/instances/:machine/:id/replace-state",
    body: defineJsonBody(
      { state, ifRevision: string("The revision that the instance must have.") },
      { state: { status: "open" }, ifRevision: "REVISION" },
    ),
    errors: [...repair.errors, "REVISION_MISMATCH", "MACHINE_OUTDATED"],
    operation: instanceOperations.replaceState,
    input: ({ params, body }) => ({ ...params, stateJson: JSON.stringify(body.state), ifRevision: body.ifRevision }),
  }),
];

function formatOptionalTime(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : new Date(ms).toISOString();
}
