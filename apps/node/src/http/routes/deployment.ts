import { deploymentStatus } from "@quorate/services/internal";
import * as v from "valibot";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, integer, string } from "../schemas.ts";

const machine = v.object({
  name: string(),
  version: integer(),
  fingerprint: string("A hash of the machine's file and the modules that it imports."),
});

/** Like the membership, the deployed code is read-only over REST. */
export const deploymentRoute: Route = defineRoute({
  id: "getDeployment",
  summary: "List the state machines that this node runs, with their versions",
  method: "GET",
  path: "/v1/deployment",
  statuses: { 200: "The state machines, sorted by name." },
  result: v.object({ machines: arrayOf(machine) }),
  operation: deploymentStatus,
  input: () => undefined,
  output: ({ machines }) => ({ machines }),
});
