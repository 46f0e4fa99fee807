import { isIP } from "node:net";
import { shellQuote } from "@quorate/primitives";
import type { FastifyReply, FastifyRequest } from "fastify";
import { isSafeMethod } from "./connection.ts";
import { HttpError } from "./problem.ts";

/** The hosts and origins that the HTTP server accepts. */
export interface OriginOptions {
  /** The node's host names, besides localhost and any IP address. */
  readonly hosts?: readonly string[];
  /** Origins of other web pages that may use the node, such as `https://app.example.com`, or `*`. */
  readonly origins?: readonly string[];
}

/**
 * These paths are exempt from the Host check: they reveal only the node's health, and load balancers send their own
 * host names.
 */
const probes: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz"]);
/** The size of the cache of accepted Host headers. */
const acceptedHostsMax = 100;
/** How long a browser may cache a preflight response: the longest that any browser allows. */
const preflightSeconds = 86_400;

/**
 * Protects a node from web pages in a browser that can reach it (R27): cross-origin requests, detected by `Origin` or
 * `Sec-Fetch-Site`, and DNS rebinding, detected by `Host`.
 */
export class OriginChecks {
  readonly #hosts: ReadonlySet<string>;
  readonly #origins: ReadonlySet<string>;
  readonly #accepted = new Set<string>();

  constructor({ hosts = [], origins = [] }: OriginOptions) {
    this.#hosts = new Set(hosts.map((host) => host.toLowerCase()));
    this.#origins = new Set(origins.map((origin) => origin.toLowerCase().replace(/\/$/, "")));
  }

  /** Throws an {@link HttpError} for a forbidden request. Returns true for a CORS preflight, which needs no handler. */
  checkRequest(request: FastifyRequest, reply: FastifyReply): boolean {
    const { headers, method, url } = request;
    const { host, origin } = headers;
    if (host !== undefined && !this.#accepted.has(host) && !probes.has(url)) this.#checkHost(host);
    if (origin !== undefined && !isSameOrigin(origin, headers)) {
      // Browsers send Origin for the UI's scripts, and a proxy may have replaced Host. These files are public.
      if (!this.#allowsOrigin(origin) && isSafeMethod({ method }) && request.routeOptions.url === "/ui/*") return false;
      return this.#handleCors(origin, method, headers, reply);
    }
    const site = headers["sec-fetch-site"];
    if (site === undefined || site === "same-origin" || site === "none" || this.#origins.has("*")) return false;
    // A link to the UI or to a value may be followed from any site.
    if (isSafeMethod({ method }) && headers["sec-fetch-mode"] === "navigate") return false;
    if (origin !== undefined) return false;
    throw crossOriginError("another site");
  }

  #checkHost(host: string): void {
    const name = host.replace(/:\d*$/, "").replace(/\.$/, "").toLowerCase();
    const isKnown =
      name === "" ||
      name === "localhost" ||
      name.endsWith(".localhost") ||
      isIP(name.replace(/^\[(.*)\]$/, "$1")) !== 0 ||
      this.#hosts.has(name) ||
      this.#hosts.has("*");
    if (!isKnown) {
      const advice = `start the node with --allowed-hosts ${shellQuote(name)} if clients or a proxy use that name`;
      throw new HttpError(421, "HOST_NOT_ALLOWED", `the Host ${name} is not allowed; ${advice}`);
    }
    if (this.#accepted.size < acceptedHostsMax) this.#accepted.add(host);
  }

  #allowsOrigin(origin: string): boolean {
    return this.#origins.has("*") || this.#origins.has(origin.toLowerCase());
  }

  #handleCors(origin: string, method: string, headers: FastifyRequest["headers"], reply: FastifyReply): boolean {
    if (!this.#allowsOrigin(origin)) throw crossOriginError(origin);
    reply.headers({ "access-control-allow-origin": origin, vary: "Origin", "access-control-expose-headers": "ETag" });
    if (method !== "OPTIONS" || headers["access-control-request-method"] === undefined) return false;
    reply.headers({
      "access-control-allow-methods": "GET, HEAD, PUT, POST, DELETE",
      "access-control-allow-headers": headers["access-control-request-headers"] ?? "*",
      "access-control-max-age": String(preflightSeconds),
    });
    return true;
  }
}

/**
 * Whether the page has the origin that the request was sent to. A proxy may terminate TLS and replace Host, but it forwards
 * Sec-Fetch-Site, which only the browser can set.
 */
function isSameOrigin(origin: string, { host, "sec-fetch-site": site }: FastifyRequest["headers"]): boolean {
  if (site === "same-origin") return true;
  return host !== undefined && origin.slice(origin.indexOf("://") + 3).toLowerCase() === host.toLowerCase();
}

function crossOriginError(page: string): HttpError {
  const advice = "to allow them, start the node with --cors and the page's origin, such as https://app.example.com";
  return new HttpError(403, "ORIGIN_NOT_ALLOWED", `cross-origin requests from ${page} are not allowed; ${advice}`);
}
