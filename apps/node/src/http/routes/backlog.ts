import { backlogOperation } from "@quorate/services/internal";
import * as v from "valibot";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, integer, string, withDescription } from "../schemas.ts";

const machine = v.object({ name: string(), version: integer(), fingerprint: string() });

const backlog = v.object({
  machine: string(),
  type: string(),
  instances: integer("The number of instances with such an effect."),
  oldestId: string("The instance whose effect has waited longest."),
  waitMs: integer("How long that effect has been due."),
  waitsFor: withDescription(v.picklist(["worker", "limit"]), "`limit` if other attempts are using its limit."),
  limit: v.optional(
    v.object({
      key: v.optional(string()),
      concurrency: v.optional(integer()),
      rate: v.optional(v.object({ count: integer(), perMs: integer() })),
    }),
  ),
});

/** Unlike the metrics, this route describes a voter even if a standby receives the request. */
export const backlogRoute: Route = defineRoute({
  id: "getBacklog",
  summary: "Summarize the effects that are due and have not started, by machine, type and limit key",
  method: "GET",
  path: "/v1/backlog",
  statuses: {
    200: "The 20 groups that have waited longest in one voter's store, among the instances that the caller may read.",
  },
  result: v.object({
    machines: arrayOf(machine, "The machines that the voter runs."),
    effects: arrayOf(backlog),
    ageMs: integer("How long ago the effects were counted. The count of a large backlog is reused for a while."),
  }),
  operation: backlogOperation,
  input: () => undefined,
  output: (result) => result,
});
