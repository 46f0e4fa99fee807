import { ServiceError, machineOperations } from "@quorate/services/internal";
import type { FastifyReply } from "fastify";
import * as v from "valibot";
import { parsePrecondition, parseDeletePrecondition, formatEntityTag, isNotModified } from "../etag.ts";
import { booleanParameter, durationParameter, repeatedParameter } from "../query.ts";
import { defineJsonBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, withDescription, integer, revision, string, version } from "../schemas.ts";
import {
  formatPendingWork,
  formatTimedWork,
  input,
  parseOptionalJson,
  pendingWorkFields,
  state,
} from "./instance-fields.ts";
import { pageFields, paginationFieldsOf, pageParameters, pageQueryOf } from "./pages.ts";

const pausedAt = v.optional(string("With `pending`: when the instance was paused, if it is."));

const pending = v.optional(v.object({ alarms: integer(), messages: integer(), effects: integer() }));

/** The routes for state machines. */
export const machineRoutes: readonly Route[] = [
  defineRoute({
    id: "listInstances",
    summary: "List the instances of a machine that have a stored state",
    method: "GET",
    path: "/v1/machines/:machine",
    query: {
      ...pageParameters,
      pending: booleanParameter(
        "Also count the pending alarms, messages and effects of each instance, and report its pause.",
      ),
    },
    statuses: { 200: "One page of instances." },
    result: v.object({
      machines: arrayOf(v.object({ id: string(), state, revision, version, pending, pausedAt })),
      ...pageFields,
    }),
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED", "RANGE_CHANGED"],
    operation: machineOperations.listStatesWithWork,
    input: ({ params: { machine }, query }) => ({ machine, ...pageQueryOf(query), pending: query.pending ?? false }),
    output: (page) => ({
      machines: page.states.map(({ id, stateJson, revision, version, pending, pausedAtMs }) => ({
        id,
        state: parseOptionalJson(stateJson),
        revision,
        version,
        pending,
        pausedAt: pausedAtMs === undefined ? undefined : new Date(pausedAtMs).toISOString(),
      })),
      ...paginationFieldsOf(page),
    }),
  }),
  defineRoute({
    id: "getState",
    summary: "Read the state of an instance",
    method: "GET",
    path: "/v1/machines/:machine/:id",
    headers: ["If-Match", "If-None-Match"],
    statuses: {
      200: "The state. If nothing is stored, it is the initial state and the revision is null.",
      304: "The revision matches If-None-Match.",
    },
    result: v.object({ state, revision: v.nullable(revision), version }),
    hasEtag: true,
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED", "REVISION_MISMATCH"],
    operation: machineOperations.readState,
    input: ({ params }) => params,
    output(read, reply, { headers }) {
      // A new `migrate` function changes the response but not the revision, so a cache must not revalidate it by itself.
      if (read.revision !== "") reply.header("cache-control", "no-store, no-transform");
      const validators = setEtagAndGetVersion(reply, read);
      if (isNotModified(headers, read.revision || undefined)) return void reply.code(304);
      return { state: parseOptionalJson(read.stateJson), ...validators };
    },
  }),
  defineRoute({
    id: "waitForState",
    summary: "Wait until the state of an instance matches a pattern, or for its final result",
    method: "GET",
    path: "/v1/machines/:machine/:id/wait",
    query: {
      match: repeatedParameter(
        "JSON that the state must contain. If repeated, one must match. If omitted, waits for the final result.",
      ),
      timeout: durationParameter("How long to wait: 30s by default, at most 1m."),
    },
    statuses: { 200: "The state that matched. The revision of a final state is null." },
    result: v.object({
      state,
      isFinal: boolean("Whether the instance was deleted, and this is its final result."),
      output: v.optional(withDescription(v.unknown(), "The output of the transition that left the final result.")),
      revision: v.nullable(revision),
      version,
    }),
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED", "INSTANCE_DELETED", "WAIT_TIMEOUT"],
    operation: machineOperations.wait,
    input: ({ params, query }) => ({ ...params, match: query.match, timeoutMs: query.timeout ?? 30_000 }),
    output: (matched) => ({
      state: parseOptionalJson(matched.stateJson),
      isFinal: matched.outputJson !== "",
      output: parseOptionalJson(matched.outputJson),
      revision: matched.revision || null,
      version: matched.version,
    }),
  }),
  defineRoute({
    id: "deleteState",
    summary: "Reset an instance to its initial state",
    method: "DELETE",
    path: "/v1/machines/:machine/:id",
    headers: ["If-Match", "If-None-Match"],
    statuses: { 204: "The stored state or final result was deleted." },
    errors: ["UNKNOWN_MACHINE", "KEY_NOT_FOUND", "REVISION_MISMATCH", "KEY_EXISTS"],
    operation: machineOperations.deleteState,
    input: ({ params, headers }) => ({ ...params, condition: parseDeletePrecondition(headers) }),
    output({ deleted }) {
      if (deleted === 0) throw new ServiceError("KEY_NOT_FOUND", "the instance has no stored state to delete");
    },
  }),
  defineRoute({
    id: "listAlarms",
    summary: "List the pending alarms of an instance",
    method: "GET",
    path: "/v1/machines/:machine/:id/alarms",
    statuses: { 200: "The alarms, earliest first." },
    result: v.object({ alarms: pendingWorkFields.alarms }),
    errors: ["UNKNOWN_MACHINE"],
    operation: machineOperations.listAlarms,
    input: ({ params }) => params,
    output: ({ alarms }) => ({ alarms: alarms.map(formatTimedWork) }),
  }),
  defineRoute({
    id: "listPending",
    summary: "List the pending alarms, undelivered messages and unfinished effects of an instance",
    method: "GET",
    path: "/v1/machines/:machine/:id/pending",
    statuses: { 200: "The alarms, earliest first, and the messages and effects in the order of their creation." },
    result: v.object(pendingWorkFields),
    errors: ["UNKNOWN_MACHINE"],
    operation: machineOperations.listPending,
    input: ({ params }) => params,
    output: formatPendingWork,
  }),
  defineRoute({
    id: "execute",
    summary: "Run a transition atomically",
    method: "POST",
    path: "/v1/machines/:machine/:id/execute",
    headers: ["If-Match", "If-None-Match"],
    body: defineJsonBody({ transition: string("The name of the transition."), input }, { transition: "sign" }),
    statuses: {
      200: "The output. The revision is null if nothing is stored, and with a precondition or an idempotency key.",
    },
    result: v.object({ output: v.unknown(), revision: v.nullable(revision), version }),
    hasEtag: true,
    errors: [
      "LOCKED",
      "UNKNOWN_MACHINE",
      "UNKNOWN_TRANSITION",
      "REVISION_MISMATCH",
      "KEY_EXISTS",
      "REJECTED_BY_TRANSITION",
      "TRANSITION_FAILED",
      "MACHINE_OUTDATED",
    ],
    operation: machineOperations.execute,
    input: ({ params, body, headers }) => ({
      ...params,
      condition: parsePrecondition(headers),
      transition: body.transition,
      inputJson: JSON.stringify(body.input) ?? "",
    }),
    output: (executed, reply) => ({
      output: parseOptionalJson(executed.outputJson),
      ...setEtagAndGetVersion(reply, executed),
    }),
  }),
];

function setEtagAndGetVersion(reply: FastifyReply, { revision, version }: { revision: string; version: number }) {
  if (revision !== "") reply.header("etag", formatEntityTag(revision));
  return { revision: revision || null, version };
}
