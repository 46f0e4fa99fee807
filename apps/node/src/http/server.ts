import type { IncomingMessage } from "node:http";
import type { Server } from "node:tls";
import type { AddressInfo, Socket } from "node:net";
import { Listener, exclusiveListenOptions, listenOnAllAddresses } from "@quorate/client/listen";
import type { Services } from "@quorate/services/internal";
import { type ConnectionLimiter, remoteAddressOf, tooManyConnectionsError } from "../net/connection-limiter.ts";
import { isolateRequestEvents, isolateServerEvents } from "../net/isolate.ts";
import type { NodeUrl } from "@quorate/services/values";
import type { Certificates } from "../net/tls/certificates.ts";
import { createClientVerifier } from "../net/tls/client-verification.ts";
import { logTlsAttempts } from "../net/tls/first-byte.ts";
import { addRoutes, sendErrorResponse } from "./adapter.ts";
import { discardInput } from "../base/received-bytes.ts";
import { readBody } from "./body.ts";
import { waitForResponseSent, connectionOf } from "./connection.ts";
import { checkHeaders, handleExpectContinue, handleParserError } from "./framing.ts";
import { type Route, methodsOf } from "./route.ts";
import { allRoutes } from "./routes/all.ts";
import type { OperatorOptions } from "./routes/operator.ts";
import { createDrainer } from "./drain.ts";
import { HttpError, malformedPathError } from "./problem.ts";
import { countResponse } from "./unsent.ts";
import { normalizeTarget, splitTarget } from "./target.ts";
import { missingFileMessage, addUiRoutes } from "./routes/ui.ts";
import { type OriginOptions, OriginChecks } from "./origin-checks.ts";
import { rejectUnsupported } from "./request-validation.ts";
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";

/** Fits the longest name or id with every byte percent-encoded. */
const pathParameterMax = 5 * 1024;

/** The longest that a request may take to arrive. Its body may be piped from a slow program. */
const requestMsMax = 60 * 60_000;

/** The dependencies of the HTTP server besides the services. */
export interface HttpOptions extends OperatorOptions, OriginOptions {
  /** The directory of the built UI. */
  readonly pageFolder: string;
  readonly limiter: ConnectionLimiter;
  /** Enables TLS. */
  readonly certificates?: Certificates | undefined;
}

/** The HTTP server of a node. */
export interface HttpServer {
  /** Resolves with the bound port; rejects with the operating system's error. */
  listenAt(url: NodeUrl): Promise<number>;
  /** Rejects new requests, and waits up to `timeoutMs` for those in flight before it closes their connections. */
  stop(timeoutMs: number): Promise<void>;
}

/** Creates the REST server without listening. Every error response is a problem document. */
export function createHttpServer(node: Services, options: HttpOptions): HttpServer {
  const server = createRoutes(node, options);
  limitConnections(server, node, options.limiter);
  const raw = server.server;
  isolateServerEvents(node.log, raw);
  raw.prependListener("request", (request, response) => isolateRequestEvents(node.log, request, response));
  if (options.certificates === undefined) logTlsAttempts(raw, node.log);
  const drain = createDrainer(raw);
  // A Node.js server listens on one address, so listeners on further addresses hand their connections to it.
  const additionalListener = new Listener((socket) => raw.emit("connection", socket), { allowHalfOpen: true });
  return {
    listenAt: (url) =>
      listenOnAllAddresses(url, async (address, port) => {
        if (raw.listening) return await additionalListener.listenAt(address, port);
        await server.listen(exclusiveListenOptions(address, port));
        return (raw.address() as AddressInfo).port;
      }),
    async stop(timeoutMs) {
      additionalListener.close();
      drain();
      // An upload that never ends would keep its connection open and prevent the process from exiting.
      const cancel = node.clock.after(timeoutMs, () => options.limiter.destroyAll());
      await server.close();
      cancel();
    },
  };
}

/** Health probes and metrics are also served on connections beyond the client limit. */
const alwaysServedPaths: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz", "/metrics"]);

/** Responds with OVERLOADED on connections beyond the client limit, and closes idle connections to free slots. */
function limitConnections(server: FastifyInstance, node: Services, limiter: ConnectionLimiter): void {
  // Keyed by remote address, because with TLS a request's socket is not the accepted socket.
  const spare = new Set<string>();
  server.server.prependListener("connection", (socket: Socket) => {
    const admission = limiter.admit(socket);
    if (admission === "served") return;
    server.server.closeIdleConnections();
    if (admission === "none") return void socket.destroy();
    const remote = remoteAddressOf(socket);
    spare.add(remote);
    socket.once("close", () => spare.delete(remote));
  });
  server.addHook("onRequest", async ({ raw }, reply) => {
    if (spare.size === 0 || !spare.has(remoteAddressOf(raw.socket))) return;
    reply.header("connection", "close");
    if (alwaysServedPaths.has(raw.url ?? "")) return;
    throw tooManyConnectionsError(node);
  });
}

function throwSchemaUnsupported(): never {
  throw new Error("internal error: an HTTP route uses a Fastify schema, which this server does not support");
}

/** The Fastify instance without listeners or connection limits, for `inject`. */
export function createRoutes(node: Services, options: HttpOptions): FastifyInstance {
  const { certificates } = options;
  const verifier =
    certificates && createClientVerifier({ certificates, log: node.log, protocols: ["http/1.1"], takesPeers: false });
  const server = fastify({
    logger: false,
    // The cast is needed because the option would change the type of the server, although it is used in the same way.
    ...(verifier === undefined ? {} : ({ https: { ...verifier.options, requireHostHeader: false } } as object)),
    routerOptions: { maxParamLength: pathParameterMax },
    requestTimeout: requestMsMax,
    // On shutdown, requests in flight complete, but idle keep-alive connections are closed so that they do not delay
    // it.
    forceCloseConnections: "idle",
    return503OnClosing: false,
    clientErrorHandler: handleParserError,
    // The Host header is checked below, where the response can explain the problem.
    http: { requireHostHeader: false },
    rewriteUrl: normalizeTarget,
    // Routes validate their own input. The default compilers would be a tenth of the code loaded at startup.
    schemaController: {
      compilersFactory: { buildValidator: throwSchemaUnsupported, buildSerializer: throwSchemaUnsupported },
    },
    frameworkErrors: (error, _, reply: FastifyReply) =>
      void sendErrorResponse(node, reply, toHttpError(error) ?? error),
  });
  verifier?.guard(server.server as unknown as Server);
  // `printf … | nc` half-closes after the request, and must still get the response.
  Object.assign(server.server, { httpAllowHalfOpen: true });
  const routes = allRoutes(options);
  handleExpectContinue(server.server, (request) => {
    const { path } = splitTarget(normalizeTarget(request));
    return (
      routes.find((one) => one.method === request.method && matchesRoute(one, path))?.bodyLimit ?? node.valueBytesMax
    );
  });
  const originChecks = new OriginChecks(options);
  server.addHook("onRequest", async (request, reply) => {
    const { raw } = request;
    const predecessor = connectionOf(raw.socket).register(raw, reply.raw);
    // A cache would serve stale values, and a compressing proxy would weaken the ETag.
    reply.header("cache-control", "no-cache, no-transform");
    checkHeaders(raw);
    if (originChecks.checkRequest(request, reply)) return reply.code(204).send();
    rejectUnsupported(request);
    // Content-Type is ignored: values are opaque bytes, and routes parse JSON where they expect it.
    if (raw.headers["content-type"] !== undefined) raw.headers["content-type"] = "application/octet-stream";
    if (predecessor !== undefined) await waitForResponseSent(predecessor);
    return undefined;
  });
  server.removeAllContentTypeParsers();
  // An unknown path gets 404 without its body being read.
  server.addContentTypeParser("*", async (request: FastifyRequest, payload: IncomingMessage) =>
    request.is404 ? undefined : readBody(node, request, payload),
  );
  server.addHook("onSend", (_, reply, payload, done) => {
    if (!reply.request.raw.complete) discardInput(reply.request.raw);
    done(null, countResponse(node, reply, payload));
  });
  server.setErrorHandler((error, _, reply) => {
    // Fastify would close the connection with part of the body unread, which can lose the response.
    if (!reply.request.raw.complete) reply.removeHeader("connection");
    return sendErrorResponse(node, reply, toHttpError(error) ?? error);
  });
  server.setNotFoundHandler((request, reply) => sendErrorResponse(node, reply, unmatchedRouteError(routes, request)));
  addRoutes(server, node, routes);
  addUiRoutes(server, options.pageFolder);
  return server;
}

/** Converts Fastify's own client errors, such as a path that cannot be decoded. */
function toHttpError(error: unknown): HttpError | undefined {
  if (!(error instanceof Error) || error instanceof HttpError) return undefined;
  const { statusCode, code } = error as { statusCode?: unknown; code?: unknown };
  if (code === "FST_ERR_BAD_URL") return malformedPathError();
  if (typeof statusCode !== "number" || statusCode < 400 || statusCode >= 500) return undefined;
  return new HttpError(statusCode, "INVALID_ARGUMENT", error.message);
}

/** Explains why a request matched no route. */
function unmatchedRouteError(routes: readonly Route[], { method, url }: FastifyRequest): HttpError {
  const { path } = splitTarget(url);
  const isUi = /^\/ui(\/|$)/.test(path);
  const allowed = new Set(
    isUi ? ["GET", "HEAD"] : routes.filter((route) => matchesRoute(route, path)).flatMap(methodsOf),
  );
  if (allowed.size === 0)
    return new HttpError(404, "NOT_FOUND", `no route matches ${path}; /v1/openapi.json lists the routes`);
  if (allowed.has(method)) {
    return isUi
      ? new HttpError(404, "NOT_FOUND", missingFileMessage(path))
      : new HttpError(400, "INVALID_ARGUMENT", "key must not be empty");
  }
  const allow = [...allowed].join(", ");
  return new HttpError(405, "METHOD_NOT_ALLOWED", `the method must be one of ${allow}, got ${method}`, { allow });
}

function matchesRoute(route: Route, path: string): boolean {
  return new RegExp(`^${route.path.replaceAll(".", "\\.").replaceAll(/:\w+/g, "[^/]+").replace("/*", "(/.*)?")}$`).test(
    path,
  );
}
