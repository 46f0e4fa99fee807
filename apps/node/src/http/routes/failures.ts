import { ServiceError, failureOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { booleanParameter, countParameter, nonEmptyParameter, stringParameter } from "../query.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, withDescription, integer, next, string } from "../schemas.ts";

const failure = v.object({
  failureId: string("An opaque id. If retried work fails again, the new failure has a new id."),
  kind: v.picklist(["alarm", "message", "effect"]),
  machine: string(),
  id: string("The instance that set the alarm, sent the message or started the effect."),
  reason: string("An error reason such as REJECTED_BY_TRANSITION, or EFFECT_FAILED or EFFECT_TIMEOUT."),
  message: string(),
  code: v.optional(string("The code that was passed to `reject`.")),
  stack: v.optional(string("The stack trace of the thrown error, followed by its causes.")),
  failedAt: string("The time of the latest occurrence in ISO 8601."),
  count: integer("The number of occurrences. Repeated failures of an alarm with the same name share one entry."),
  name: v.optional(string("The name of the alarm or effect.")),
  transition: v.optional(string("The transition that failed.")),
  input: v.optional(withDescription(v.unknown(), "The input of that transition, or otherwise of the effect.")),
  to: v.optional(withDescription(v.object({ machine: string(), id: string() }), "The receiver of the message.")),
  type: v.optional(string("The type of the effect.")),
  effectId: v.optional(string()),
});

/** The routes for failed alarms, messages and effects. */
export const failureRoutes: readonly Route[] = [
  defineRoute({
    id: "listFailures",
    summary: "List the failed alarms, messages and effects of the instances that the caller may read",
    method: "GET",
    path: "/v1/failures",
    query: {
      machine: nonEmptyParameter("List only the failures of this state machine."),
      id: nonEmptyParameter("List only the failures of this instance. Requires `machine`."),
      kind: nonEmptyParameter("List only the failures of this kind: `alarm`, `message` or `effect`."),
      after: stringParameter("The `next` of the previous page."),
      limit: countParameter("The maximum number of entries in the page."),
    },
    statuses: { 200: "One page of failures." },
    result: v.object({ failures: arrayOf(failure), next }),
    errors: ["UNKNOWN_MACHINE"],
    operation: failureOperations.listFailures,
    input: ({ query: { machine = "", id = "", kind = "", after = "", limit = 0 } }) => {
      return { machine, id, kind, after, limit };
    },
    output: (page) => ({
      failures: page.failures.map(({ failedAtMs, inputJson, toMachine, toId = "", ...others }) => ({
        ...others,
        failedAt: new Date(failedAtMs).toISOString(),
        input: inputJson === undefined ? undefined : (JSON.parse(inputJson) as unknown),
        to: toMachine === undefined ? undefined : { machine: toMachine, id: toId },
      })),
      next: page.next || null,
    }),
  }),
  defineRoute({
    id: "retryFailure",
    summary: "Make failed work pending again, with the permissions of the user who started it",
    method: "POST",
    path: "/v1/failures/:failureId/retry",
    query: { takeOver: booleanParameter("Run the work with the caller's permissions.") },
    statuses: { 204: "The work is pending again, and the failure was removed." },
    errors: ["NAME_NOT_FOUND", "KEY_NOT_FOUND", "NAME_EXISTS"],
    operation: failureOperations.retryFailure,
    input: ({ params, query }) => ({ ...params, ...query }),
    output: assertFailureFound,
  }),
  defineRoute({
    id: "discardFailure",
    summary: "Remove a failure",
    method: "DELETE",
    path: "/v1/failures/:failureId",
    statuses: { 204: "The failure was removed." },
    errors: ["NAME_NOT_FOUND"],
    operation: failureOperations.discardFailure,
    input: ({ params }) => params,
    output: assertFailureFound,
  }),
];

function assertFailureFound({ found }: { readonly found: boolean }): void {
  if (found) return;
  throw new ServiceError("NAME_NOT_FOUND", "the failure does not exist; it may have been retried or discarded already");
}
