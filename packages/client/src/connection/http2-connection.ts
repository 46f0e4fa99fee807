import {
  connect,
  type ClientHttp2Session,
  type SecureClientSessionOptions,
  type IncomingHttpHeaders,
} from "node:http2";
import type { LookupFunction } from "node:net";
import { services } from "@quorate/protos/calls";
import type { Call, CallEvents, Ended } from "./call.ts";
import { Http2Call } from "./http2-call.ts";
import { hostAndPortOf } from "../input/url.ts";
import { flowControlWindowBytes, keepaliveMs, keepaliveTimeoutMs, silenceMs } from "../limits.ts";
import type { Encryption } from "../tls/renewal.ts";
import { explainRejection, noTls, secure } from "../tls/secure.ts";
import { timeoutHeader } from "./timeout-header.ts";
import type { CallMetadata, ConnectAttempt, Connection } from "./transport.ts";

/** Why a connection attempt failed. */
export interface ConnectFailure {
  /** `not-http2` and `not-tls` mean that the server responded in another protocol. */
  readonly kind: "not-http2" | "not-tls" | "other";
  readonly message: string;
}

/** A connection attempt that can report why it failed. */
export interface Http2Attempt extends ConnectAttempt {
  readonly ready: Promise<Http2Connection | undefined>;
  /** Undefined if the attempt has not failed, or the server just closed the connection. */
  readonly failure: () => ConnectFailure | undefined;
}

/** The highest stream id of HTTP/2. */
const unlimitedStreams = 2 ** 31 - 1;

/** An HTTP/2 connection to a node. It keeps the process alive only while it has active calls. */
export class Http2Connection implements Connection {
  isProxied = false;
  private readonly session: ClientHttp2Session;
  private readonly identity: Pick<Encryption, "token">;
  private calls = 0;
  private retired = false;
  private timer: NodeJS.Timeout | undefined;
  private progressedAt: number = Number.NEGATIVE_INFINITY;
  /** A proxy sends the calls to different nodes, so a busy one says nothing about the others unless the link is slow. */
  private readonly progressed = (isSlow: boolean): void => {
    if (isSlow || (!this.isProxied && this.streamsMax === undefined)) this.progressedAt = performance.now();
  };

  private constructor(session: ClientHttp2Session, identity: Pick<Encryption, "token">) {
    this.session = session;
    this.identity = identity;
    // A node pings while it receives a large request, or relays one. The sender's buffers hide that progress.
    session.on("ping", () => this.progressed(true));
  }

  /**
   * Connects to a URL, and verifies the server certificate for `https://`. A client with TLS options also tries TLS on
   * an `http://` URL, because a node may have restarted with TLS before the member list shows its new URL.
   */
  static open(url: string, encryption: Encryption, lookup?: LookupFunction): Http2Attempt {
    if (url.startsWith("https:")) return Http2Connection.openSecurely(url, encryption, lookup);
    const plaintext = Http2Connection.openSession(url, encryption, { lookup });
    if (!encryption.isGiven) return plaintext;
    let attempt = plaintext;
    const ready = attempt.ready.then((connection) => {
      if (connection !== undefined || attempt.failure()?.kind !== "not-http2") return connection;
      attempt = Http2Connection.openSecurely(url.replace("http:", "https:"), encryption, lookup);
      return attempt.ready;
    });
    const failure = () => (attempt.failure()?.kind === "not-tls" ? plaintext : attempt).failure();
    return { ready, cancel: () => attempt.cancel(), failure };
  }

  private static openSecurely(url: string, encryption: Encryption, lookup?: LookupFunction): Http2Attempt {
    const { serverName, check } = encryption;
    const credentials = encryption.current();
    const securing = secure({ ...hostAndPortOf(url), serverName, lookup, check, mayBeSilent: true }, credentials);
    let attempt: Http2Attempt | undefined;
    let failure: ConnectFailure | undefined;
    let isCancelled = false;
    const ready = securing.ready.then(
      async (socket) => {
        if (isCancelled) return undefined;
        attempt = Http2Connection.openSession(url, encryption, { createConnection: () => socket });
        const connection = await attempt.ready;
        if (connection === undefined && socket.bytesRead === 0)
          failure = { kind: "other", message: explainRejection(credentials) };
        return connection;
      },
      (error: Error) => void (failure = classifyError(error)),
    );
    const cancel = (): void => {
      isCancelled = true;
      securing.cancel();
      attempt?.cancel();
    };
    return { ready, cancel, failure: () => failure ?? attempt?.failure() };
  }

  private static openSession(
    url: string,
    identity: Pick<Encryption, "token">,
    options: SecureClientSessionOptions = {},
  ): Http2Attempt {
    const dialing = new AbortController();
    const socketOptions = { ...options, signal: dialing.signal };
    const session = connect(url, {
      ...socketOptions,
      settings: { enablePush: false, initialWindowSize: flowControlWindowBytes },
      // The client's limit on pending operations already bounds the memory.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    session.unref();
    // An error closes the connection, and each call then reports it.
    let failure: ConnectFailure | undefined;
    session.on("error", (error: Error) => (failure ??= classifyError(error)));
    const ready = new Promise<Http2Connection | undefined>((resolve) => {
      session.once("remoteSettings", () => {
        // A node sends its oldest stream first, so one that could fill the connection's window would delay renewals.
        session.setLocalWindowSize(16 * flowControlWindowBytes);
        resolve(new Http2Connection(session, identity));
      });
      session.once("close", () => resolve(undefined));
    });
    const cancel = (): void => {
      const { connecting } = session;
      session.destroy();
      // Node.js would keep the socket until the kernel gives up, which takes two minutes.
      if (connecting) dialing.abort();
    };
    return { ready, cancel, failure: () => failure };
  }

  /** The server's limit on concurrent calls. Undefined if it has none, like every node. */
  get streamsMax(): number | undefined {
    const { maxConcurrentStreams = unlimitedStreams } = this.session.remoteSettings;
    return maxConcurrentStreams < unlimitedStreams ? maxConcurrentStreams : undefined;
  }

  /** Sets how much a paused call still receives. */
  setStreamWindow(bytes: number): void {
    if (this.isOpen) this.session.settings({ initialWindowSize: bytes });
  }

  get isOpen(): boolean {
    return !this.session.closed && !this.session.destroyed;
  }

  get isTransferring(): boolean {
    return this.progressedAt > performance.now() - silenceMs;
  }

  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: CallMetadata): Call {
    // No caller waits for a watch of the members, so it keeps neither the process nor a retired connection alive.
    const isActive = path !== services.Cluster.MemberWatch.path;
    if (isActive) this.retainCall();
    const onEnded = (how: Ended): void => {
      if (isActive) this.releaseCall();
      events.ended(how);
    };
    // A node sends neither header, so either one reveals a proxy.
    const onHeaders = ({ server, via }: IncomingHttpHeaders): void => {
      this.isProxied ||= server !== undefined || via !== undefined;
    };
    const { token } = this.identity;
    const headers = {
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...timeoutHeader(timeoutMs),
      ...metadata,
    };
    const { session, progressed } = this;
    return new Http2Call(session, headers, { ...events, responded: onHeaders, progressed, ended: onEnded });
  }

  ping(onAlive: () => void): void {
    if (!this.session.destroyed) this.session.ping((error) => error === null && onAlive());
  }

  destroy(): void {
    this.session.destroy();
  }

  retire(): void {
    this.retired = true;
    if (this.calls === 0) this.session.destroy();
  }

  private get receivedBytes(): number {
    return this.session.socket.bytesRead;
  }

  private retainCall(): void {
    this.calls++;
    if (this.calls === 1) this.session.ref();
    this.timer ??= setTimeout(() => this.keepAlive(), keepaliveMs).unref();
  }

  private releaseCall(): void {
    this.calls--;
    if (this.calls > 0) return;
    this.session.unref();
    if (this.retired) this.session.destroy();
  }

  /** Sends a keepalive ping, and closes the connection if it is silent before the reply arrives. */
  private keepAlive(): void {
    this.timer = undefined;
    if (this.session.destroyed) return;
    let received = this.receivedBytes;
    // On a slow link, the reply waits behind a whole window of data.
    const timeout = setTimeout(() => {
      if (this.session.destroyed || this.receivedBytes === received) return this.session.destroy();
      received = this.receivedBytes;
      timeout.refresh();
    }, keepaliveTimeoutMs).unref();
    this.session.ping(() => {
      clearTimeout(timeout);
      if (this.calls > 0 && this.timer === undefined)
        this.timer = setTimeout(() => this.keepAlive(), keepaliveMs).unref();
    });
  }
}

function classifyError(error: Error): ConnectFailure | undefined {
  const { code } = (error.cause ?? error) as NodeJS.ErrnoException;
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") return { kind: "other", message: "its host name does not resolve" };
  if ((code === "ECONNRESET" || code === "EPIPE") && error.cause === undefined) return undefined;
  const kind = code === "ERR_HTTP2_ERROR" ? "not-http2" : error.message === noTls ? "not-tls" : "other";
  // The error for a host with several addresses has no message.
  return { kind, message: error instanceof AggregateError ? String(code) : error.message };
}
