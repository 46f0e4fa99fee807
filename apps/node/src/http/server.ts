import type { IncomingMessage } from "node:http";
import type { Server } from "node:tls";
import type { AddressInfo } from "node:net";
import type { Crowd } from "../net/connection-limiter.ts";
import { listenEverywhere } from "../net/listen-all.ts";
import { Listener, boundTo } from "../net/listener.ts";
import { smallBytes } from "@quorate/services/base/byte-budget";
import type { Certificates } from "../net/tls/certificates.ts";
import { doorOf } from "../net/tls/client-verification.ts";
import { tellOfTls } from "../net/tls/first-byte.ts";
import type { NodeUrl } from "@quorate/services/base/url";
import { addRoutes, sendThrown } from "./adapter.ts";
import { readBody } from "./body.ts";
import { answered, connectionOf } from "./connection.ts";
import { limitConnections } from "./connection-limits.ts";
import { checkHead, refuseBeforeTheBody, refuseGarbage } from "./framing.ts";
import { type Route, methodsOf } from "./route.ts";
import { allRoutes } from "./routes/all.ts";
import type { OperatorOptions } from "./routes/operator.ts";
import { leaving } from "./drain.ts";
import { HttpError, malformedPath } from "./problem.ts";
import { plainTarget, splitTarget } from "./target.ts";
import { noFile, pageRoutes } from "./routes/ui.ts";
import { type VisitorOptions, Visitors } from "./origin-checks.ts";
import { rejectUnsupported } from "./request-validation.ts";
import type { Services } from "@quorate/services/assembly/services";
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";

/** A name or id of the longest kind, every byte of it percent-encoded. */
const pathParameterMax = 4 * 1024;

/** The longest that a request may take to arrive: the program whose output it is may take its time. */
const requestMsMax = 60 * 60_000;

/** What the server needs beside the node. */
export interface HttpOptions extends OperatorOptions, VisitorOptions {
  /** The folder of the built page. */
  readonly pageFolder: string;
  readonly crowd: Crowd;
  /** With them it speaks TLS. */
  readonly certificates?: Certificates | undefined;
}

/** The HTTP side of a node. */
export interface HttpServer {
  /** Resolves with the port that was bound; rejects with what the operating system said. */
  listenAt(url: NodeUrl): Promise<number>;
  /** Refuses new requests, waits for those in flight at most `timeoutMs`, then cuts them off. */
  stop(timeoutMs: number): Promise<void>;
}

/** Builds the REST server, not yet listening. Every error it answers is a problem document. */
export function createHttpServer(node: Services, options: HttpOptions): HttpServer {
  const server = createRoutes(node, options);
  limitConnections(server, node, options.crowd);
  const raw = server.server;
  if (options.certificates === undefined) tellOfTls(raw, node.log);
  const leave = leaving(raw);
  // A server of Node's listens once; its further addresses hand their connections to it.
  const further = new Listener((socket) => raw.emit("connection", socket), { allowHalfOpen: true });
  return {
    listenAt: (url) =>
      listenEverywhere(url, async (address, port) => {
        if (raw.listening) return await further.listenAt(address, port);
        await server.listen(boundTo(address, port));
        return (raw.address() as AddressInfo).port;
      }),
    async stop(timeoutMs) {
      further.close();
      leave();
      // An upload that never ends would hold its connection, and the process with it.
      const cancel = node.clock.after(timeoutMs, () => options.crowd.cut());
      await server.close();
      cancel();
    },
  };
}

function noSchema(): never {
  throw new Error("routes have no schemas");
}

/** The routes alone, for `inject`. */
export function createRoutes(node: Services, options: HttpOptions): FastifyInstance {
  const { certificates } = options;
  const door = certificates && doorOf({ certificates, log: node.log, protocols: ["http/1.1"], takesPeers: false });
  const server = fastify({
    logger: false,
    // Not told to the compiler, since the server is of another type then, and all the same in use.
    ...(door === undefined ? {} : ({ https: { ...door.options, requireHostHeader: false } } as object)),
    routerOptions: { maxParamLength: pathParameterMax },
    requestTimeout: requestMsMax,
    // Requests in flight are answered; idle keep-alive connections would hold up a stop.
    forceCloseConnections: "idle",
    return503OnClosing: false,
    clientErrorHandler: refuseGarbage,
    // Refused below, where the answer can say why.
    http: { requireHostHeader: false },
    rewriteUrl: plainTarget,
    // No route has a schema; the compilers that are there by default would be a tenth of what a start loads.
    schemaController: { compilersFactory: { buildValidator: noSchema, buildSerializer: noSchema } },
    frameworkErrors: (error, _, reply: FastifyReply) => void sendThrown(node, reply, httpErrorOf(error) ?? error),
  });
  door?.guard(server.server as unknown as Server);
  // `printf … | nc` closes its side behind the request, and would hear nothing of it.
  Object.assign(server.server, { httpAllowHalfOpen: true });
  refuseBeforeTheBody(server.server, node.valueBytesMax);
  const visitors = new Visitors(options);
  server.addHook("onRequest", async (request, reply) => {
    const { raw } = request;
    const before = connectionOf(raw.socket).enter(raw, reply.raw);
    // Whoever keeps an answer would give it out after a later write; whoever compresses one makes its ETag a weak one.
    reply.header("cache-control", "no-cache, no-transform");
    checkHead(raw);
    if (visitors.admit(request, reply)) return reply.code(204).send();
    rejectUnsupported(request);
    // Values are bytes of any type, of none, or of a nonsensical one; JSON is read where it is expected.
    if (raw.headers["content-type"] !== undefined) raw.headers["content-type"] = "application/octet-stream";
    if (before !== undefined) await answered(before);
    return undefined;
  });
  server.removeAllContentTypeParsers();
  // A path that leads nowhere is told so, whatever was sent there.
  server.addContentTypeParser("*", async (request: FastifyRequest, payload: IncomingMessage) =>
    request.is404 ? undefined : readBody(node, request, payload),
  );
  server.addHook("onSend", (_, reply, payload, done) => {
    const bytes = Buffer.isBuffer(payload) || typeof payload === "string" ? payload.length : 0;
    if (bytes > smallBytes) reply.raw.once("close", node.answering.lend(bytes));
    done(null, payload);
  });
  server.setErrorHandler((error, _, reply) => {
    // The framework would close the connection with a part of the body unread, and the answer would be lost with it.
    if (!reply.request.raw.complete) reply.removeHeader("connection");
    return sendThrown(node, reply, httpErrorOf(error) ?? error);
  });
  const routes = allRoutes(options);
  server.setNotFoundHandler((request, reply) => sendThrown(node, reply, noRoute(routes, request)));
  addRoutes(server, node, routes);
  pageRoutes(server, options.pageFolder);
  return server;
}

/** The framework's own refusals: a path that cannot be decoded, and the like. */
function httpErrorOf(error: unknown): HttpError | undefined {
  if (!(error instanceof Error) || error instanceof HttpError) return undefined;
  const { statusCode, code } = error as { statusCode?: unknown; code?: unknown };
  if (code === "FST_ERR_BAD_URL") return malformedPath();
  if (typeof statusCode !== "number" || statusCode < 400 || statusCode >= 500) return undefined;
  return new HttpError(statusCode, "INVALID_ARGUMENT", error.message);
}

/** Explains why a request matched no route. */
function noRoute(routes: readonly Route[], { method, url }: FastifyRequest): HttpError {
  const { path } = splitTarget(url);
  const isUi = /^\/ui(\/|$)/.test(path);
  const allowed = new Set(isUi ? ["GET", "HEAD"] : routes.filter((route) => matches(route, path)).flatMap(methodsOf));
  if (allowed.size === 0)
    return new HttpError(404, "NOT_FOUND", `no route matches ${path}; /v1/openapi.json lists the routes`);
  if (allowed.has(method)) {
    return isUi
      ? new HttpError(404, "NOT_FOUND", noFile(path))
      : new HttpError(400, "INVALID_ARGUMENT", "key must not be empty");
  }
  const allow = [...allowed].join(", ");
  return new HttpError(405, "METHOD_NOT_ALLOWED", `the method must be one of ${allow}, got ${method}`, { allow });
}

function matches(route: Route, path: string): boolean {
  return new RegExp(`^${route.path.replaceAll(".", "\\.").replaceAll(/:\w+/g, "[^/]+").replace("/*", "(/.*)?")}$`).test(
    path,
  );
}
