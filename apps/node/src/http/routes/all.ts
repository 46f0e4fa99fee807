import { anyUser } from "@quorate/services/internal";
import * as v from "valibot";
import { type Route, defineRoute } from "../route.ts";
import { string } from "../schemas.ts";
import { autopilotRoute } from "./autopilot.ts";
import { backlogRoute } from "./backlog.ts";
import { deploymentRoutes } from "./deployment.ts";
import { failureRoutes } from "./failures.ts";
import { effectRoutes } from "./effects.ts";
import { instanceRoutes } from "./instances.ts";
import { kvRoutes } from "./kv.ts";
import { leaseRoutes } from "./leases.ts";
import { machineRoutes } from "./machines.ts";
import { type OperatorOptions, monitoringRoutes, statusRoutes } from "./operator.ts";
import { txnRoute } from "./txn.ts";
import { watchRoute } from "./watch.ts";
import { whoAmIRoute } from "./whoami.ts";

/** Every route of the REST API. The static files of the UI are served separately. */
export function allRoutes(options: OperatorOptions): readonly Route[] {
  let document: string | undefined;
  const openApi = defineRoute({
    id: "getOpenApi",
    summary: "Get this document",
    method: "GET",
    path: "/v1/openapi.json",
    statuses: { 200: "The OpenAPI 3.1 document." },
    result: v.looseObject({ openapi: string() }),
    access: { permission: () => anyUser, isLocal: () => true },
    async handle({ version }, _, reply) {
      // Loaded on demand, to keep the converter out of every node's startup.
      const { buildOpenApiDocument } = await import("../openapi.ts");
      document ??= JSON.stringify(buildOpenApiDocument(routes, version));
      return reply.type("application/json").send(document);
    },
  });
  const data = [
    ...kvRoutes,
    watchRoute,
    ...machineRoutes,
    ...instanceRoutes,
    ...effectRoutes,
    ...failureRoutes,
    txnRoute,
    ...leaseRoutes,
  ];
  const routes: readonly Route[] = [
    ...monitoringRoutes(options),
    ...statusRoutes,
    whoAmIRoute,
    autopilotRoute,
    backlogRoute,
    ...deploymentRoutes,
    ...data,
    openApi,
  ];
  return routes;
}
