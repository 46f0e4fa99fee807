import { ServiceError, machineOperations } from "@quorate/services/internal";
import type { FastifyReply } from "fastify";
import * as v from "valibot";
import { conditionOf, deleteConditionOf, entityTag } from "../etag.ts";
import { jsonBody } from "../request-body.ts";
import { type Route, route } from "../route.ts";
import { arrayOf, described, revision, string, version } from "../schemas.ts";
import { pageFields, pageOf, pageParameters, pageQueryOf } from "./pages.ts";

const state = described(v.unknown(), "The state of the instance, any JSON value.");
const input = v.optional(described(v.unknown(), "The input of the transition, any JSON value."));

/** The routes for state machines. */
export const machineRoutes: readonly Route[] = [
  route({
    id: "listInstances",
    summary: "List the instances of a machine that have a stored state",
    method: "GET",
    path: "/v1/machines/:machine",
    query: pageParameters,
    statuses: { 200: "One page of instances." },
    result: v.object({ machines: arrayOf(v.object({ id: string(), state, revision, version })), ...pageFields }),
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED", "RANGE_CHANGED"],
    operation: machineOperations.listStates,
    input: ({ params: { machine }, query }) => ({ machine, ...pageQueryOf(query) }),
    output: (page) => ({
      machines: page.states.map(({ id, stateJson, revision, version }) => ({
        id,
        state: parse(stateJson),
        revision,
        version,
      })),
      ...pageOf(page),
    }),
  }),
  route({
    id: "getState",
    summary: "Read the state of an instance",
    method: "GET",
    path: "/v1/machines/:machine/:id",
    statuses: { 200: "The state. If nothing is stored, it is the initial state and the revision is null." },
    result: v.object({ state, revision: v.nullable(revision), version }),
    hasEtag: true,
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED"],
    operation: machineOperations.readState,
    input: ({ params }) => params,
    output: (read, reply) => ({ state: parse(read.stateJson), ...tagged(reply, read) }),
  }),
  route({
    id: "deleteState",
    summary: "Reset an instance to its initial state",
    method: "DELETE",
    path: "/v1/machines/:machine/:id",
    headers: ["If-Match", "If-None-Match"],
    statuses: { 204: "The stored state was deleted." },
    errors: ["UNKNOWN_MACHINE", "KEY_NOT_FOUND", "REVISION_MISMATCH", "KEY_EXISTS"],
    operation: machineOperations.deleteState,
    input: ({ params, headers }) => ({ ...params, condition: deleteConditionOf(headers) }),
    output({ deleted }) {
      if (deleted === 0) throw new ServiceError("KEY_NOT_FOUND", "the instance has no stored state to delete");
    },
  }),
  route({
    id: "listAlarms",
    summary: "List the pending alarms of an instance",
    method: "GET",
    path: "/v1/machines/:machine/:id/alarms",
    statuses: { 200: "The alarms, earliest first." },
    result: v.object({
      alarms: arrayOf(
        v.object({ name: string(), at: string("The due time in ISO 8601."), transition: string(), input }),
      ),
    }),
    errors: ["UNKNOWN_MACHINE"],
    operation: machineOperations.listAlarms,
    input: ({ params }) => params,
    output: ({ alarms }) => ({
      alarms: alarms.map(({ name, atMs, transition, inputJson }) => {
        return { name, at: new Date(atMs).toISOString(), transition, input: parse(inputJson) };
      }),
    }),
  }),
  route({
    id: "execute",
    summary: "Run a transition atomically",
    method: "POST",
    path: "/v1/machines/:machine/:id/execute",
    headers: ["If-Match", "If-None-Match"],
    body: jsonBody({ transition: string("The name of the transition."), input }, { transition: "sign" }),
    statuses: {
      200: "The output. The revision is null if nothing is stored, and with a precondition or an idempotency key.",
    },
    result: v.object({ output: v.unknown(), revision: v.nullable(revision), version }),
    hasEtag: true,
    errors: [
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
      condition: conditionOf(headers),
      transition: body.transition,
      inputJson: JSON.stringify(body.input) ?? "",
    }),
    output: (executed, reply) => ({ output: parse(executed.outputJson), ...tagged(reply, executed) }),
  }),
];

function parse(json: string): unknown {
  return json === "" ? undefined : JSON.parse(json);
}

function tagged(reply: FastifyReply, { revision, version }: { revision: string; version: number }) {
  if (revision !== "") reply.header("etag", entityTag(revision));
  return { revision: revision || null, version };
}
