import type { FastifyRequest } from "fastify";
import { allIn, parametersOf } from "./query.ts";
import { keyOf } from "./target.ts";
import {
  administrator,
  anyUser,
  anyWriter,
  keyPermission,
  listPermission,
  machinePermission,
  nothing,
  rangePermission,
} from "@quorate/services/auth/required-permissions";
import type { RequiredPermission, Right } from "@quorate/services/auth/rights";

/** What a request needs, by its method and what its address names. */
export interface RouteRule {
  readonly required: (request: FastifyRequest) => RequiredPermission;
  /** See `Rule` of the calls of gRPC. */
  readonly isLocal?: true;
  /** It goes on telling, or waits: who calls matters even if users are enabled only then. */
  readonly isLong?: true;
}

const anybody: RouteRule = { required: () => nothing };

/** Every route of the HTTP server. What is not here is refused while users are enabled. */
export const routeRules: ReadonlyMap<string, RouteRule> = new Map<string, RouteRule>([
  ["/livez", anybody],
  ["/readyz", anybody],
  ["/healthz", anybody],
  // The files of the page are those of the package; whatever it shows it asks for.
  ["/ui", anybody],
  ["/ui/*", anybody],
  ["/metrics", { required: () => anyUser, isLocal: true }],
  ["/v1/status", { required: () => anyUser, isLocal: true }],
  ["/v1/members", { required: () => anyUser, isLocal: true }],
  ["/v1/registers", { required: registersNeed, isLocal: true }],
  ["/v1/kv", { required: (request) => listPermission(allIn(request, "key"), prefixIn(request)) }],
  ["/v1/kv/*", { required: (request) => keyPermission(isReading(request) ? "read" : "write", keyOf(request)) }],
  // Decided by the watch, again and again.
  ["/v1/watch", { required: () => anyUser, isLong: true }],
  ["/v1/machines/:machine", { required: (request) => rangePermission(nameIn(request, "machine"), prefixIn(request)) }],
  [
    "/v1/machines/:machine/:id",
    { required: (request) => instanceNeed(isReading(request) ? "read" : "write", request) },
  ],
  ["/v1/machines/:machine/:id/alarms", { required: (request) => instanceNeed("read", request) }],
  ["/v1/machines/:machine/:id/execute", { required: (request) => instanceNeed("execute", request) }],
  // Decided by the route, which reads the body.
  ["/v1/txn", { required: () => anyUser }],
  ["/v1/leases", { required: (request) => (isReading(request) ? administrator : anyWriter) }],
  ["/v1/leases/:name", { required: (request) => (isReading(request) ? anyUser : anyWriter) }],
  ["/v1/leases/:name/keep-alive", { required: () => anyWriter }],
  ["/v1/locks/:name", { required: (request) => keyPermission("read", nameIn(request, "name")) }],
  ["/v1/locks/:name/acquire", { required: (request) => keyPermission("write", nameIn(request, "name")), isLong: true }],
  ["/v1/locks/:name/release", { required: (request) => keyPermission("write", nameIn(request, "name")) }],
]);

function isReading({ method }: FastifyRequest): boolean {
  return method === "GET" || method === "HEAD";
}

function nameIn({ params }: FastifyRequest, name: string): string {
  return (params as Readonly<Record<string, string | undefined>>)[name] ?? "";
}

function prefixIn(request: FastifyRequest): string {
  return parametersOf(request)("prefix") ?? "";
}

function instanceNeed(right: Right, request: FastifyRequest): RequiredPermission {
  return machinePermission(right, nameIn(request, "machine"), nameIn(request, "id"));
}

/** Who looks after some keys may look at their registers. */
function registersNeed(request: FastifyRequest): RequiredPermission {
  return { kind: "each", wanted: [{ right: "admin", on: prefixIn(request), isWhole: true }] };
}
