import { isIP } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import { isSafe } from "./connection.ts";
import { HttpError } from "./problem.ts";

/** Whom a node serves over HTTP. */
export interface VisitorOptions {
  /** Names by which the node is reached, besides localhost and any IP address. */
  readonly hosts?: readonly string[];
  /** Origins of other web pages that may use the node, such as `https://app.example.com`, or `*`. */
  readonly origins?: readonly string[];
}

/** Paths that tell nothing but whether the node serves. Probes name the host as their load balancer calls it. */
const probes: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz"]);
/** Host headers that were looked at; few differ, unless somebody makes them up. */
const rememberedMax = 100;
/** How long a browser may remember what it asked before a request, in seconds: the longest that any of them takes. */
const preflightSeconds = 86_400;

/**
 * Keeps web pages away from a node that their reader reaches (R27): a page elsewhere, told by `Origin` or
 * `Sec-Fetch-Site`, and one whose name was made to lead here, told by `Host`. Programs send neither, or the right one.
 */
export class Visitors {
  readonly #hosts: ReadonlySet<string>;
  readonly #origins: ReadonlySet<string>;
  readonly #welcome = new Set<string>();

  constructor({ hosts = [], origins = [] }: VisitorOptions) {
    this.#hosts = new Set(hosts.map((host) => host.toLowerCase()));
    this.#origins = new Set(origins.map((origin) => origin.toLowerCase().replace(/\/$/, "")));
  }

  /** Throws an {@link HttpError} for a request that is not to be served. Answers whether the request asked for no more. */
  admit(request: FastifyRequest, reply: FastifyReply): boolean {
    const { headers, method, url } = request;
    const { host, origin } = headers;
    if (host !== undefined && !this.#welcome.has(host) && !probes.has(url)) this.#checkHost(host);
    if (origin !== undefined && !isOwn(origin, headers)) {
      // Browsers send Origin for the UI's scripts, and a proxy may have replaced Host. These files are public.
      if (!this.#allows(origin) && isSafe({ method }) && request.routeOptions.url === "/ui/*") return false;
      return this.#admitPage(origin, method, headers, reply);
    }
    const site = headers["sec-fetch-site"];
    if (site === undefined || site === "same-origin" || site === "none" || this.#origins.has("*")) return false;
    // A link to the page, or to a value, may be followed from anywhere.
    if (isSafe({ method }) && headers["sec-fetch-mode"] === "navigate") return false;
    if (origin !== undefined) return false;
    throw foreign("a web page elsewhere");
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
      const advice = `start it with --allowed-hosts ${name} if clients or a proxy reach it by that name`;
      throw new HttpError(421, "HOST_NOT_ALLOWED", `${name} is not a name of this node; ${advice}`);
    }
    if (this.#welcome.size < rememberedMax) this.#welcome.add(host);
  }

  #allows(origin: string): boolean {
    return this.#origins.has("*") || this.#origins.has(origin.toLowerCase());
  }

  #admitPage(origin: string, method: string, headers: FastifyRequest["headers"], reply: FastifyReply): boolean {
    if (!this.#allows(origin)) throw foreign(origin);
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
function isOwn(origin: string, { host, "sec-fetch-site": site }: FastifyRequest["headers"]): boolean {
  if (site === "same-origin") return true;
  return host !== undefined && origin.slice(origin.indexOf("://") + 3).toLowerCase() === host.toLowerCase();
}

function foreign(page: string): HttpError {
  const advice = "start the node with --cors and the page's origin, such as https://app.example.com, if it may";
  return new HttpError(403, "ORIGIN_NOT_ALLOWED", `${page} may not use this node; ${advice}`);
}
