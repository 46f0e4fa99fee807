import type { IncomingMessage } from "node:http";
import type { FastifyRequest } from "fastify";
import { malformedPathError } from "./problem.ts";

/** A request target in absolute form, as sent to a proxy. */
const absolute = /^https?:\/\/([^/?#]*)(.*)$/is;
/**
 * Normalizes the request target to a path. The host of an absolute URL replaces the Host header (RFC 9112, 3.2.2). A
 * request has no fragment, so a `#` can only be part of a name.
 */
export function normalizeTarget(request: Pick<IncomingMessage, "url" | "headers">): string {
  const { url = "/" } = request;
  const path = url.startsWith("/") ? url : pathOfAbsoluteUrl(url, request.headers);
  return path.replaceAll("#", "%23");
}

function pathOfAbsoluteUrl(url: string, headers: IncomingMessage["headers"]): string {
  const [, host, rest = ""] = absolute.exec(url) ?? [];
  if (host === undefined) return url;
  headers.host = host;
  return rest.startsWith("/") ? rest : `/${rest}`;
}

/** Splits a request target into path and query. The query is undefined if there is no `?`. */
export function splitTarget(target: string): { readonly path: string; readonly query: string | undefined } {
  const at = target.indexOf("?");
  return at < 0 ? { path: target, query: undefined } : { path: target.slice(0, at), query: target.slice(at + 1) };
}

/**
 * Decodes the key in `/v1/kv/{key}` from the raw path, because the router leaves some escapes undecoded. The letters of
 * the route may be escaped, but its slashes may not.
 */
export function decodeKeyFromPath(request: FastifyRequest): string {
  const { path } = splitTarget(request.raw.url ?? "");
  try {
    return decodeURIComponent(path.replace(/^\/[^/]*\/[^/]*\//, ""));
  } catch {
    throw malformedPathError();
  }
}
