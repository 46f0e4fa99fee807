import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { clusterIdKey } from "@quorate/protos/calls";
import {
  type Access,
  type Credentials,
  type RequestContext,
  type Services,
  Pipeline,
  authorize,
  requireCluster,
  toClientError,
} from "@quorate/services/internal";
import { connectionOf } from "./connection.ts";
import { checkDigest } from "./digest.ts";
import { HttpError, sendHttpError, sendServiceError } from "./problem.ts";
import { readQuery } from "./query.ts";
import { isProxiable, encodeProxiedRequest } from "./proxied-requests.ts";
import { type Decoded, type Route, methodsOf, accessRuleOf } from "./route.ts";
import { decodeKeyFromPath } from "./target.ts";
import { remoteAddressOf } from "../net/connection-limiter.ts";
import { cachedCommonName } from "../net/tls/certified-name.ts";

/** Registers the routes. Whatever a handler throws reaches the server's error handler. */
export function addRoutes(server: FastifyInstance, services: Services, routes: readonly Route[]): void {
  const pipeline = new Pipeline(services);
  for (const route of routes) {
    const rule = accessRuleOf(route);
    const contextOf = (request: FastifyRequest): RequestContext =>
      pipeline.contextFor(rule, {
        credentials: () => credentialsOf(request, services.access),
        // No gateway of quorate-etcd uses REST, so a request without the header does not ask for its keys.
        metadata: (name) => [String(request.headers[name] ?? "")],
      });
    const checkBeforeBody = async (request: FastifyRequest): Promise<void> => {
      const expected = request.headers[clusterIdKey];
      if (expected !== undefined) requireCluster(contextOf(request), String(expected));
      // An unauthorized client must not make the node read a body.
      if (route.method !== "GET" || "handle" in route)
        await authorize(contextOf(request), rule, paramsOf(request), { name: formatRouteName(request) });
    };
    server.route({
      method: route.method,
      url: route.path,
      config: { route },
      bodyLimit: route.bodyLimit ?? services.valueBytesMax,
      exposeHeadRoute: methodsOf(route).includes("HEAD"),
      onRequest: checkBeforeBody,
      handler: (request, reply) =>
        "handle" in route
          ? route.handle(contextOf(request), decode(route, request), reply)
          : serveOperation(pipeline, route, contextOf, reply),
    });
  }
}

/** The route that a request matched; undefined for the UI and for unknown paths. */
export function routeOf(request: FastifyRequest): Route | undefined {
  return (request.routeOptions.config as { readonly route?: Route } | undefined)?.route;
}

/** Responds to anything thrown with a problem document. */
export function sendErrorResponse(services: Services, reply: FastifyReply, thrown: unknown): FastifyReply {
  if (thrown instanceof HttpError) return sendHttpError(reply, thrown);
  return sendServiceError(reply, toClientError(services, formatRouteName(reply.request), thrown));
}

async function serveOperation(
  pipeline: Pipeline,
  route: Extract<Route, { readonly operation: unknown }>,
  contextOf: (request: FastifyRequest) => RequestContext,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const { request } = reply;
  const { raw, headers } = request;
  const { operation, result } = route;
  const isWrite = route.method !== "GET";
  if (isWrite) await connectionOf(raw.socket).checkNoTrailingBytes(raw);
  const decoded = decode(route, request);
  // The caller is identified after the body is read: an upload can take an hour, during which authentication may be
  // enabled.
  const context = contextOf(request);
  // The idempotency key is accepted with and without quotes.
  const idempotencyKey = isWrite
    ? (headers["idempotency-key"] as string | undefined)?.replace(/^"(.*)"$/, "$1")
    : undefined;
  const invoke = (changes?: Readonly<Record<string, string>>): Promise<unknown> => {
    const encodeForProxy = () => {
      const query = route.query === undefined ? {} : { ...(request.query as object), ...changes };
      const { params } = decoded;
      return encodeProxiedRequest(route, { params, query, headers, body: bodyOf(request), idempotencyKey });
    };
    const input = route.input(
      changes === undefined ? decoded : { ...decoded, query: { ...decoded.query, ...changes } },
    );
    return pipeline.invoke(changes === undefined ? context : contextOf(request), operation, input, {
      name: formatRouteName(request),
      deadline: context.clock.now() + (operation.timeoutMs?.(context) ?? context.requestTimeoutMs),
      idempotencyKey,
      toRelayed: isProxiable(route) ? encodeForProxy : undefined,
      traceparent: headers["traceparent"],
      tracestate: headers["tracestate"],
      signal: operation.blocks && closeSignalOf(raw.socket),
      isClosed: () =>
        raw.socket.destroyed || reply.raw.destroyed || (changes !== undefined && raw.socket.readableEnded),
    });
  };
  const output = await (route.repeat?.(invoke) ?? invoke());
  reply.code(Number(Object.keys(route.statuses)[0]));
  const body = route.output(output, reply, decoded);
  if (result === undefined || body === undefined) return await reply.send();
  if (typeof result === "string") return await reply.type(result).send(body);
  return await reply.type("application/json").send(JSON.stringify(body));
}

function decode(route: Route, request: FastifyRequest): Decoded<Record<string, unknown>, never> {
  const { headers } = request;
  const bytes = bodyOf(request);
  if (route.body !== undefined) checkDigest(headers, bytes);
  const query = route.query === undefined ? {} : readQuery(route.query, request);
  return { params: paramsOf(request), query, body: route.body?.read(bytes) as never, headers };
}

/** The credentials that an HTTP request and its connection present. */
function credentialsOf({ headers, raw }: FastifyRequest, access: Access): Credentials {
  const socket = raw.socket as TLSSocket;
  return {
    authorization: headers.authorization,
    certified: () => cachedCommonName(socket, () => (socket.authorized ? socket.getPeerCertificate() : undefined)),
    from: () => remoteAddressOf(socket),
    uncertified: socket.authorized ? undefined : access.listeners.http,
  };
}

function bodyOf({ body }: FastifyRequest): Uint8Array {
  return body instanceof Uint8Array ? body : new Uint8Array();
}

function paramsOf(request: FastifyRequest): Decoded["params"] {
  return (
    "*" in (request.params as object) ? { key: decodeKeyFromPath(request) } : request.params
  ) as Decoded["params"];
}

function formatRouteName({ method, routeOptions }: FastifyRequest): string {
  return `${method} ${routeOptions.url ?? ""}`;
}

const closeSignals = new WeakMap<Socket, AbortSignal>();

/**
 * Aborted when the client closes its side of the connection. The server allows half-open connections, so the FIN of an aborted
 * request destroys neither the socket nor the response.
 */
function closeSignalOf(socket: Socket): AbortSignal {
  const known = closeSignals.get(socket);
  if (known !== undefined) return known;
  const end = new AbortController();
  if (socket.destroyed || socket.readableEnded) end.abort();
  else socket.once("end", () => end.abort()).once("close", () => end.abort());
  closeSignals.set(socket, end.signal);
  return end.signal;
}
