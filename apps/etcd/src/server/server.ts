import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { MetricRegistry } from "@quorate/node/internal";
import { discardInput } from "@quorate/node/memory";
import { withTimeout } from "@quorate/primitives";
import type { Gateway } from "../gateway/api.ts";
import { timers } from "../log/timing.ts";
import { EtcdError } from "../wire/errors.ts";
import { methods } from "../wire/methods.ts";
import { BufferBudget } from "./buffer-budget.ts";
import { CallMetrics } from "./call-metrics.ts";
import { type CallLimits, Calls } from "./calls.ts";
import { credentialsOf } from "./credentials.ts";
import { GrpcChannel } from "./grpc-channel.ts";
import { JsonChannel, respondWithError } from "./json-channel.ts";
import { type Exchange, type Handlers, Listener, type ListenerOptions, respond } from "./listener.ts";
import { type NodeMetrics, observeGateway } from "./metrics.ts";
import { serveMonitoring } from "./monitoring.ts";
import { acceptTunnel } from "./peers.ts";
import { type Rpc, rpcsOf } from "./rpcs.ts";

export interface ServerOptions extends ListenerOptions {
  /** Whether the common name of a client's certificate identifies a user, as with etcd's `--client-cert-auth`. */
  readonly trustsCommonNames?: boolean | undefined;
  readonly maxRequestBytes: number;
  readonly maxTxnOps?: number;
  readonly registry: MetricRegistry;
  readonly nodeMetrics?: NodeMetrics | undefined;
  readonly limits?: CallLimits | undefined;
}

const defaultLimits: CallLimits = { calls: 100_000, bufferedBytes: 512 * 2 ** 20 };
/** As in etcd, a request that is only slightly too large gets the service's error, which clients recognize. */
const requestSlackBytes = 512 * 1_024;
/** The repeated elements that a request may have, unless `--max-txn-ops` allows more in a transaction without nesting. */
const requestElementsMax = 65_536;

const jsonRoutes = new Map(Object.values({ ...methods }).map(({ route, path }) => [route, path]));

/** Routes gRPC, the JSON API, monitoring requests and the requests of other gateways to a gateway. */
export class Server {
  readonly clients: Listener;
  readonly monitoring: Listener;
  readonly buffers: BufferBudget;
  readonly #options: ServerOptions;
  readonly #messageBytesMax: number;
  readonly #elementsMax: number;
  readonly #calls: Calls;
  #gateway: Gateway | undefined;
  #rpcs: ReadonlyMap<string, Rpc> = new Map();

  constructor(options: ServerOptions) {
    const { registry, log, limits = defaultLimits } = options;
    this.#options = options;
    this.#messageBytesMax = options.maxRequestBytes + requestSlackBytes;
    this.#elementsMax = Math.max(requestElementsMax, 3 * (options.maxTxnOps ?? 0));
    this.buffers = new BufferBudget(limits.bufferedBytes);
    this.#calls = new Calls(limits.calls, this.buffers, new CallMetrics(registry), log);
    const servePeer = (message: Uint8Array) => this.#gateway?.servePeer(message) ?? Promise.reject(starting());
    const handlers: Handlers = {
      http: (exchange) => this.#serveHttp(exchange),
      grpc: (stream, headers) => this.#serveGrpc(stream, headers),
      tunnel: (request, socket) => acceptTunnel(request, socket, this.buffers, servePeer),
      isReady: () => this.#gateway !== undefined,
    };
    this.clients = new Listener(handlers, options);
    this.monitoring = new Listener(
      { http: (exchange) => this.#serveMonitoring(exchange), isReady: () => true },
      options,
    );
  }

  /** Call it after listening, because a gateway needs its own URL to open. Until then, only monitoring works. */
  serve(gateway: Gateway): void {
    this.#gateway = gateway;
    this.#rpcs = rpcsOf(gateway, this.#elementsMax);
    gateway.onLeaderLost(() => this.#calls.handleLeaderLost());
    observeGateway(this.#options.registry, gateway);
  }

  /** Ends the streams, waits up to `graceMs` for the other calls, and closes all connections. */
  async close(graceMs: number): Promise<void> {
    this.monitoring.close();
    await withTimeout(timers, graceMs, Promise.all([this.clients.drain(), this.#calls.drain()]));
    this.clients.close();
  }

  #serveGrpc(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const path = headers[":path"] ?? "";
    const credentials = credentialsOf(stream, headers, this.#options.trustsCommonNames);
    const channel = new GrpcChannel(stream, headers, this.#messageBytesMax);
    const rpc = this.#rpcs.get(path);
    if (rpc !== undefined) return this.#calls.start(rpc, channel, credentials, this.#gateway?.hasLeader === true);
    discardInput(stream);
    channel.end(unsupported(path));
  }

  #serveHttp(exchange: Exchange): void {
    const [url, route] = /^\/v3(?:alpha|beta)?\/(?:kv\/(?=lease\/))?([^?]*)/.exec(exchange.url) ?? [];
    if (url === undefined) return this.#serveMonitoring(exchange);
    const rpc = this.#rpcs.get(jsonRoutes.get(route ?? "") ?? "");
    if (rpc === undefined) respondWithError(exchange, this.#gateway === undefined ? starting() : unsupported(url));
    else if (exchange.method !== "POST") respond(exchange, 405, "Method Not Allowed\n");
    // Otherwise any web page could write to a gateway on its visitor's network.
    else if ("origin" in exchange.headers)
      respondWithError(exchange, new EtcdError(7, "requests from browsers are not allowed"));
    else {
      const credentials = credentialsOf(exchange.input, exchange.headers, this.#options.trustsCommonNames);
      const channel = new JsonChannel(exchange, rpc, this.#messageBytesMax, this.#elementsMax);
      return this.#calls.start(rpc, channel, credentials, this.#gateway?.hasLeader === true);
    }
    discardInput(exchange.input);
  }

  #serveMonitoring(exchange: Exchange): void {
    serveMonitoring(exchange, this.#gateway, this.#options).catch((error: unknown) => {
      this.#options.log.error({ err: error }, `${exchange.url} failed`);
      exchange.output.destroy();
    });
  }
}

function starting(): EtcdError {
  return new EtcdError(14, "the gateway is starting");
}

function unsupported(name: string): EtcdError {
  // For UNIMPLEMENTED, quorate's client would advise comparing releases.
  if (name.startsWith("/quorate."))
    return new EtcdError(9, "this is an etcd client URL; use a member's peer URL or a node's URL");
  return new EtcdError(12, `quorate-etcd does not support ${name}`);
}
