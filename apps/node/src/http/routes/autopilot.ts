import { autopilotOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, integer, string } from "../schemas.ts";

const action = v.object({
  cause: v.picklist(["dead", "leaving", "grow", "shrink", "spread"]),
  add: v.optional(string("The standby to promote.")),
  remove: v.optional(string("The voter to remove.")),
});

const node = v.object({
  name: string(),
  role: v.picklist(["voter", "suspended", "witness", "standby"]),
  zone: v.optional(string()),
  health: v.picklist(["reachable", "unreachable", "unknown"]),
  silentMs: integer("How long a majority of the members has missed the node."),
  note: v.optional(string("Why a standby cannot be promoted now, or that a member is leaving.")),
});

const attempt = v.object({
  action,
  outcome: v.picklist(["running", "done", "failed"]),
  coordinator: string(),
  startedMs: integer("A Unix time."),
  error: v.optional(string()),
});

/** Like the membership, autopilot is read-only over REST. The result has the form of the client's `AutopilotStatus`. */
export const autopilotRoute: Route = defineRoute({
  id: "getAutopilotStatus",
  summary: "Show what autopilot will do next and why",
  method: "GET",
  path: "/v1/autopilot",
  statuses: { 200: "The status." },
  result: v.object({
    state: v.picklist(["off", "paused", "idle", "waiting", "blocked", "changing"]),
    reason: string("The cause of the state, as a stable code."),
    explanation: string(),
    settings: v.optional(v.object({ voters: integer("The target number of voters."), replaceAfterMs: integer() })),
    next: v.optional(action),
    waitMs: v.optional(integer("The remaining wait, if it is known.")),
    nodes: arrayOf(node),
    history: arrayOf(attempt, "The most recent attempts, oldest first."),
  }),
  operation: autopilotOperations.autopilotStatus,
  input: () => undefined,
  output: ({ voters, replaceAfterMs, ...status }) => ({
    ...status,
    settings: voters === 0 ? undefined : { voters, replaceAfterMs },
  }),
});
