import type { FastifyRequest } from "fastify";
import { nearestName } from "@quorate/primitives";
import { routeOf } from "./adapter.ts";
import { isSafeMethod } from "./connection.ts";
import { invalidRequestError } from "./problem.ts";
import type { Route } from "./route.ts";
import { splitTarget } from "./target.ts";

const listHint = "it belongs to a list of keys, GET /v1/kv?prefix=";
const rangeHint = "it belongs to GET /v1/kv?prefix= and DELETE /v1/kv?prefix=";
/** Hints for parameters of other routes, and of comparable stores. */
const hints: Readonly<Record<string, string>> = {
  ttl: "it belongs to PUT /v1/kv/{key}",
  lease: "it belongs to PUT /v1/kv/{key}",
  prefix: rangeHint,
  after: rangeHint,
  limit: listHint,
  "keys-only": listHint,
  recurse: "list keys with GET /v1/kv?prefix=",
  reverse: listHint,
  snapshot: listHint,
  cas: "use If-Match with the key's ETag, or If-None-Match: *",
};

/**
 * Rejects query parameters and headers that the node would otherwise ignore, because the client would assume that they
 * took effect (R28). Headers that RFC 9110 lets a server ignore, such as Range, are accepted.
 */
export function rejectUnsupported(request: FastifyRequest): void {
  const { method, headers, raw } = request;
  const route = routeOf(request);
  const { path, query } = splitTarget(raw.url ?? "");
  if (route !== undefined && query !== undefined && path.startsWith("/v1/")) checkQuery(route, query);
  if (isSafeMethod({ method })) return;
  if (headers["content-range"] !== undefined) {
    throw invalidRequestError(400, "Content-Range is not supported; send the whole value in one request");
  }
  const coding = headers["content-encoding"] ?? "identity";
  if (coding.toLowerCase() !== "identity") {
    const detail = `Content-Encoding ${coding} is not supported; omit the header to store the bytes as they are`;
    throw invalidRequestError(415, detail, { "accept-encoding": "identity" });
  }
  const transfer = headers["transfer-encoding"] ?? "chunked";
  if (transfer.toLowerCase() !== "chunked")
    throw invalidRequestError(501, `Transfer-Encoding must be chunked, got ${transfer}`);
  if (headers["if-unmodified-since"] !== undefined) {
    throw invalidRequestError(
      400,
      "If-Unmodified-Since is not supported, because keys have no modification time; use If-Match",
    );
  }
  const isConditional = (headers["if-match"] ?? headers["if-none-match"]) !== undefined;
  if (isConditional && route !== undefined && route.headers?.includes("If-Match") !== true) {
    const advice = route.path === "/v1/txn" ? "; use the comparisons of the transaction" : "";
    throw invalidRequestError(400, `${method} ${route.path} does not support If-Match or If-None-Match${advice}`);
  }
  // An HTTP/1.0 request without Content-Length is rejected only if it is a PUT: proxies forward a bodiless POST in this
  // form, whereas a PUT with a missed body would overwrite the value with an empty one.
  if (raw.httpVersion === "1.0" && method === "PUT" && headers["content-length"] === undefined) {
    throw invalidRequestError(411, "an HTTP/1.0 PUT must have a Content-Length header");
  }
}

function checkQuery(route: Route, query: string): void {
  const isKey = route.path.endsWith("*");
  // An empty query after a key probably means that the key ends with an unescaped question mark.
  if (query === "" && !isKey) return;
  // A cache-busting parameter is meant to have no effect.
  if (route.method === "GET" && route.query === undefined && /^_=\d+$/.test(query)) return;
  const names = query.split("&").map((part) => part.split("=", 1)[0] ?? "");
  const known = query === "" ? undefined : route.query;
  const unknown = known === undefined ? names[0] : names.find((name) => name !== "" && !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  const nearest = nearestName(unknown, Object.keys(known ?? {}));
  const advice = [
    ...(nearest === undefined ? [] : [`did you mean ${nearest}?`]),
    ...(Object.hasOwn(hints, unknown)
      ? [hints[unknown]]
      : known
        ? [`supported: ${Object.keys(known).join(", ")}`]
        : []),
    ...(known === undefined && !/[:*]/.test(route.path)
      ? ["this route has none"]
      : known === undefined || isKey
        ? ["write a ? that is part of a name as %3F"]
        : []),
  ];
  throw invalidRequestError(
    400,
    `unknown query parameter ${JSON.stringify(unknown.slice(0, 100))}; ${advice.join("; ")}`,
  );
}
