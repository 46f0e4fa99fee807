import { constants } from "node:crypto";
import http from "node:http";
import http2 from "node:http2";
import type net from "node:net";
import type { Readable, Writable } from "node:stream";
import tls from "node:tls";
import { Listener as Ports } from "@quorate/client/listen";
import { trustIntermediates } from "@quorate/client/tls";
import {
  limitStreamsPerTurn,
  onceResponseClosed,
  presentedChainOf,
  recordChains,
  streamLimits,
} from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";
import { AcceptQueue } from "./accept-queue.ts";
import type { Certificates, TlsOptions } from "./certificates.ts";
import { type TlsPolicy, isValidForHost } from "./tls-policy.ts";

/** A request of either HTTP version. */
export interface Exchange {
  readonly method: string;
  readonly url: string;
  readonly headers: http.IncomingHttpHeaders;
  readonly input: Readable;
  readonly output: Writable;
  writeHead(status: number, headers: http.OutgoingHttpHeaders): void;
}

/** Sends a complete response. */
export function respond(
  exchange: Exchange,
  status: number,
  body: string | Buffer,
  type: string = "text/plain; charset=utf-8",
): void {
  exchange.writeHead(status, { "content-type": type, "content-length": Buffer.byteLength(body) });
  exchange.output.end(body);
}

/**
 * After a CONNECT request, Node.js does not close a queued response with its connection, so its call would count against
 * the limit forever.
 */
function closeWithConnection(queued: http.ServerResponse, socket: net.Socket): void {
  onceResponseClosed(socket, queued, () => {
    if (queued.socket === null && !queued.closed) queued.destroy().emit("close");
  });
}

export interface Handlers {
  readonly http: (exchange: Exchange) => void;
  readonly grpc?: (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => void;
  readonly tunnel?: (request: http.IncomingMessage, socket: net.Socket) => void;
  /** While false, HTTP/2 connections are closed, so that gRPC clients use their other endpoints. */
  readonly isReady: () => boolean;
}

export interface ListenerOptions {
  readonly certificates: Certificates;
  readonly tlsPolicy?: TlsPolicy | undefined;
  readonly log: Logger;
  /** For each port. */
  readonly connectionsMax?: number | undefined;
  /** The total of the wide flow control windows, all of which can arrive in one turn of the event loop. */
  readonly windowBytesMax?: number | undefined;
  /** The new HTTP/2 streams of all connections in one turn of the event loop. */
  readonly streamsMax?: number | undefined;
}

const handshakeMs = 10_000;
const headersMs = 60_000;
const warningIntervalMs = 10_000;
const connectionWindowBytes = 4 * 2 ** 20;
const socketOptions = { keepAlive: true, keepAliveInitialDelay: 30_000 };
const http2Options = {
  settings: { initialWindowSize: 256 * 1_024 },
  // `Calls` limits streams and memory for the whole process. The default would refuse calls during a large response.
  maxSessionMemory: 2 ** 20,
  ...streamLimits,
};

/** Serves HTTP/1.1 and HTTP/2 on the same ports, with or without TLS. */
export class Listener {
  readonly #handlers: Handlers;
  readonly #options: ListenerOptions;
  readonly #plainPorts = this.#createPorts((socket) => this.#detectVersion(socket));
  readonly #securePorts = this.#createPorts((socket) => void this.#startHandshake(socket));
  readonly #sockets = new Set<net.Socket>();
  readonly #accepted = new AcceptQueue();
  readonly #sessions = new Set<http2.ServerHttp2Session>();
  // The body of a watch never ends, and closing an idle connection can fail a write that is already on its way.
  readonly #http1 = http.createServer({ requestTimeout: 0, headersTimeout: headersMs, keepAliveTimeout: 0 });
  readonly #http2 = http2.createServer(http2Options);
  #tls: { readonly options: TlsOptions; readonly server: tls.Server } | undefined;
  #warnedAt = Number.NEGATIVE_INFINITY;

  constructor(handlers: Handlers, options: ListenerOptions) {
    this.#handlers = handlers;
    this.#options = options;
    this.#http1.on("request", (input, output) => {
      const { method = "", url = "", headers } = input;
      if (output.socket === null) closeWithConnection(output, input.socket);
      handlers.http({ method, url, headers, input, output, writeHead: (...head) => output.writeHead(...head) });
    });
    if (handlers.tunnel !== undefined) this.#http1.on("connect", handlers.tunnel);
    // The server enforces its timeouts only after this event.
    this.#http1.emit("listening");
    this.#http2.on("stream", (stream: http2.ServerHttp2Stream, headers) => this.#handleStream(stream, headers));
    const { streamsMax = Number.POSITIVE_INFINITY } = options;
    this.#http2.on("session", limitStreamsPerTurn(streamsMax));
    this.#http2.on("session", (session) => {
      const { windowBytesMax = Number.POSITIVE_INFINITY } = options;
      // Further connections keep the 64 KiB with which HTTP/2 starts.
      if (this.#sessions.size * connectionWindowBytes < windowBytesMax)
        session.setLocalWindowSize(connectionWindowBytes);
      this.#sessions.add(session.once("close", () => this.#sessions.delete(session)));
    });
  }

  /** Listens on all addresses of the host, one call at a time. Resolves with the URL, which has the assigned port. */
  async listen(url: string): Promise<string> {
    const { protocol, hostname, port } = new URL(url);
    const isSecure = protocol === "https:";
    const place = { host: hostname, port: Number(port || (isSecure ? 443 : 80)) };
    try {
      const assigned = await (isSecure ? this.#securePorts : this.#plainPorts).listen(place);
      return `${protocol}//${hostname}:${assigned}`;
    } catch (error) {
      throw new Error(`cannot listen on ${url}: ${messageOf(error)}`, { cause: error });
    }
  }

  #createPorts(serve: (socket: net.Socket) => void): Ports {
    const accept = (socket: net.Socket): void => {
      this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
      socket.on("error", ignore);
      this.#accepted.add(() => {
        if (!socket.destroyed) serve(socket);
      });
    };
    const onListening = (server: net.Server): void => {
      const { connectionsMax = Number.POSITIVE_INFINITY } = this.#options;
      server.maxConnections = connectionsMax;
      server.on("error", (error) => this.#warn(error.message));
      server.on("drop", () => this.#warn(`${connectionsMax} connections are open`));
    };
    return new Ports(accept, { ...socketOptions, onListening });
  }

  /** Stops accepting connections, and tells clients to send further requests elsewhere. Resolves when HTTP/2 clients have left. */
  async drain(): Promise<void> {
    for (const ports of [this.#plainPorts, this.#securePorts]) ports.close();
    // `http.Server.close` would cut off responses that are complete but not yet sent.
    this.#http1.prependListener("request", (_, response) => response.setHeader("connection", "close"));
    await Promise.all(
      [...this.#sessions].map((session) => new Promise((resolve) => session.once("close", resolve).close())),
    );
  }

  close(): void {
    for (const ports of [this.#plainPorts, this.#securePorts]) ports.close();
    this.#http1.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #startHandshake(socket: net.Socket): Promise<void> {
    await this.#options.certificates.reloadIfChanged?.();
    if (!socket.destroyed) this.#tlsServer(this.#options.certificates()).emit("connection", socket);
  }

  #serveSecure(socket: tls.TLSSocket, { revocations }: TlsOptions): void {
    const rejection = revocations?.findRevocation(socket) ?? this.#findHostMismatch(socket);
    if (rejection === undefined) return this.#serve(socket, socket.alpnProtocol === "h2");
    this.#warn(rejection);
    socket.destroy();
  }

  #findHostMismatch(socket: tls.TLSSocket): string | undefined {
    const hosts = this.#options.tlsPolicy?.allowedHostnames ?? [];
    if (hosts.length === 0 || hosts.some((host) => isValidForHost(presentedChainOf(socket)[0], host))) return undefined;
    return `the client certificate does not match --client-cert-allowed-hostname ${hosts.join()}`;
  }

  #tlsServer(options: TlsOptions): tls.Server {
    if (this.#tls?.options === options) return this.#tls.server;
    // As in etcd, a trusted CA makes client certificates mandatory.
    const verification = { requestCert: options.ca !== undefined, rejectUnauthorized: true };
    const server = tls.createServer(
      {
        ...options,
        ...this.#options.tlsPolicy?.protocol,
        ...verification,
        // A resumed session lacks the client's intermediate CAs, one of which may be revoked.
        ...(options.revocations && { secureOptions: constants.SSL_OP_NO_TICKET }),
        ALPNProtocols: ["h2", "http/1.1"],
        handshakeTimeout: handshakeMs,
      },
      (socket) => this.#serveSecure(socket.on("error", ignore), options),
    );
    trustIntermediates(server, options);
    if (options.revocations !== undefined) recordChains(server, this.#options.log);
    server.on("tlsClientError", ({ reason }: Error & { readonly reason?: string }, socket) => {
      const untrusted = (socket.authorizationError as Error | null)?.toString();
      const cause =
        untrusted === undefined ? reason : `cannot verify the client certificate with --trusted-ca-file: ${untrusted}`;
      if (cause !== undefined) this.#warn(`the TLS handshake failed: ${cause}`);
      socket.destroy();
    });
    this.#tls = { options, server };
    return server;
  }

  #detectVersion(socket: net.Socket): void {
    const destroy = (): void => void socket.destroy();
    const peek = (): void => {
      const start = socket.read(3) as Buffer | null;
      if (start === null) return;
      socket.setTimeout(0).off("timeout", destroy).off("readable", peek).unshift(start);
      this.#serve(socket, start.toString("latin1") === "PRI");
    };
    socket.setTimeout(headersMs, destroy).on("readable", peek);
  }

  #serve(socket: net.Socket, isHttp2: boolean): void {
    if (isHttp2 && !this.#handlers.isReady()) socket.destroy();
    else (isHttp2 ? this.#http2 : this.#http1).emit("connection", socket);
  }

  #handleStream(stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders): void {
    stream.on("error", ignore);
    const { grpc } = this.#handlers;
    const { ":method": method = "", ":path": url = "", "content-type": type = "" } = headers;
    if (grpc !== undefined && method === "POST" && type.startsWith("application/grpc")) return grpc(stream, headers);
    const writeHead: Exchange["writeHead"] = (status, fields) => {
      if (!stream.closed && !stream.destroyed) stream.respond({ ":status": status, ...fields });
    };
    this.#handlers.http({ method, url, headers, input: stream, output: stream, writeHead });
  }

  #warn(cause: string): void {
    if (performance.now() < this.#warnedAt + warningIntervalMs) return;
    this.#warnedAt = performance.now();
    this.#options.log.warn(`rejected a connection: ${cause}`);
  }
}

/** A failed connection or stream also emits `close`, which ends its calls. */
function ignore(): void {}
