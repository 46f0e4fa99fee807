import type { FastifyRequest } from "fastify";
import { allIn, parametersOf } from "./query.ts";
import { keyOf } from "./target.ts";
import {
  administrator,
  anyUser,
  anyWriter,
  keyNeed,
  listNeed,
  machineNeed,
  nothing,
  rangeNeed,
} from "@quorate/services/auth/required-permissions";
import type { Need, Right } from "@quorate/services/auth/rights";

/** What a request needs, by its method and what its address names. */
export interface RouteRule {
  readonly need: (request: FastifyRequest) => Need;
  /** See `Rule` of the calls of gRPC. */
  readonly isLocal?: true;
  /** It goes on telling, or waits: who calls matters even if users are enabled only then. */
  readonly isLong?: true;
}

const anybody: RouteRule = { need: () => nothing };

/** Every route of the HTTP server. What is not here is refused while users are enabled. */
export const routeRules: ReadonlyMap<string, RouteRule> = new Map<string, RouteRule>([
  ["/livez", anybody],
  ["/readyz", anybody],
  ["/healthz", anybody],
  // The files of the page are those of the package; whatever it shows it asks for.
  ["/ui", anybody],
  ["/ui/*", anybody],
  ["/metrics", { need: () => anyUser, isLocal: true }],
  ["/v1/status", { need: () => anyUser, isLocal: true }],
  ["/v1/members", { need: () => anyUser, isLocal: true }],
  ["/v1/registers", { need: registersNeed, isLocal: true }],
  ["/v1/kv", { need: (request) => listNeed(allIn(request, "key"), prefixIn(request)) }],
  ["/v1/kv/*", { need: (request) => keyNeed(isReading(request) ? "read" : "write", keyOf(request)) }],
  // Decided by the watch, again and again.
  ["/v1/watch", { need: () => anyUser, isLong: true }],
  ["/v1/machines/:machine", { need: (request) => rangeNeed(nameIn(request, "machine"), prefixIn(request)) }],
  ["/v1/machines/:machine/:id", { need: (request) => instanceNeed(isReading(request) ? "read" : "write", request) }],
  ["/v1/machines/:machine/:id/alarms", { need: (request) => instanceNeed("read", request) }],
  ["/v1/machines/:machine/:id/execute", { need: (request) => instanceNeed("execute", request) }],
  // Decided by the route, which reads the body.
  ["/v1/txn", { need: () => anyUser }],
  ["/v1/leases", { need: (request) => (isReading(request) ? administrator : anyWriter) }],
  ["/v1/leases/:name", { need: (request) => (isReading(request) ? anyUser : anyWriter) }],
  ["/v1/leases/:name/keep-alive", { need: () => anyWriter }],
  ["/v1/locks/:name", { need: (request) => keyNeed("read", nameIn(request, "name")) }],
  ["/v1/locks/:name/acquire", { need: (request) => keyNeed("write", nameIn(request, "name")), isLong: true }],
  ["/v1/locks/:name/release", { need: (request) => keyNeed("write", nameIn(request, "name")) }],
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

function instanceNeed(right: Right, request: FastifyRequest): Need {
  return machineNeed(right, nameIn(request, "machine"), nameIn(request, "id"));
}

/** Who looks after some keys may look at their registers. */
function registersNeed(request: FastifyRequest): Need {
  return { kind: "each", wanted: [{ right: "admin", on: prefixIn(request), isWhole: true }] };
}
