import { slowLinkMs } from "@quorate/primitives";
import { operatePath } from "@quorate/protos/calls";
import type { SessionOperation } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import type { OperationKind } from "../classify-failure.ts";
import { avoidForeignMs, avoidMs, reconnectMs, pingTimeoutMs, livenessValidMs, responseMarginMs } from "../limits.ts";
import { type Platform, nodePlatform } from "../platform.ts";
import { status } from "../status.ts";
import { waitWithTimeout } from "../wait.ts";
import { type Call, type CallEvents, createFailure, nodeTimeoutMs, postponedDeadline } from "./call.ts";
import { type ExpectedCluster, withClusterId } from "./expected-cluster.ts";
import type { CallResult, Method } from "./method.ts";
import { type CallFailure, CallbackCall } from "./session-call.ts";
import { Session, type SessionEvents } from "./session.ts";
import { traceHeadersOf } from "./tracing.ts";
import type { ConnectAttempt, Connection, Transport } from "./transport.ts";
import { type OperationResponse, callUnary } from "./unary-call.ts";

/**
 * A node's URL, the connection to it, and the client's view of its health. An attempt ends after its `limitMs`, unless
 * the connection is transferring data; it then continues up to its `limitMsMax`.
 */
export class Endpoint {
  readonly url: string;
  readonly platform: Platform;
  /** When the last message from the node arrived, by the monotonic clock. */
  lastMessageAt: number = Number.NEGATIVE_INFINITY;
  /** Whether the node has reported the expected cluster id on this connection. */
  isClusterVerified = false;
  /** Whether the node belonged to another cluster when it last responded on this connection. */
  isForeign = false;
  /** Other endpoints are preferred until this time. Infinity means until an operation succeeds here. */
  avoidUntil: number = Number.NEGATIVE_INFINITY;
  /** The node's latest hint about which member owns the keys that it writes. Cleared when it is consumed. */
  ownerUrl: string | undefined;
  private readonly transport: Transport;
  private readonly cluster: ExpectedCluster;
  private connection: Connection | undefined;
  private opening: ConnectAttempt | undefined;
  /** Cancels the attempt to replace a connection that is suspected to be dead. */
  private cancelReplacement: (() => void) | undefined;
  /** The earliest time of the next connection attempt. */
  private connectAt: number = Number.NEGATIVE_INFINITY;
  private retired = false;
  private session: Session | undefined;
  /** The node is draining, so a successful response does not make it preferable again. */
  private isDraining = false;
  /** False if the endpoint has rejected a session as unimplemented, as a proxy without a route for it does. */
  private hasSessions = true;

  constructor(url: string, transport: Transport, cluster: ExpectedCluster = { id: undefined }) {
    this.cluster = cluster;
    this.url = url;
    this.transport = transport;
    this.platform = transport.platform ?? nodePlatform;
  }

  /** The connection that new calls use, if there is one. */
  get current(): Connection | undefined {
    return this.connection;
  }

  /** Whether the node has sent a message since this time, or is in the middle of a transfer. */
  isAliveSince(time: number): boolean {
    return this.lastMessageAt > time || this.connection?.isTransferring === true;
  }

  /** Records a successful response. */
  recordSuccess(): void {
    this.lastMessageAt = this.platform.now();
    if (!this.isDraining) this.avoidUntil = Number.NEGATIVE_INFINITY;
  }

  /** Records that the node did not respond or could not serve a request. */
  recordFailure(): void {
    this.avoidUntil = Math.max(this.avoidUntil, this.platform.now() + avoidMs);
  }

  /** Records that the node belongs to a different cluster. */
  recordClusterMismatch(): void {
    this.isClusterVerified = false;
    this.isForeign = true;
    this.avoidUntil = Math.max(this.avoidUntil, this.platform.now() + avoidForeignMs);
  }

  /** Records that the node has reported that it no longer serves requests. */
  recordOutOfService(): void {
    this.avoidUntil = Number.POSITIVE_INFINITY;
  }

  /** Waits for a connection. Resolves with `failed` if the node currently accepts no connections. */
  async waitForConnection(limitMs: number, signal: AbortSignal): Promise<"ready" | "failed" | "late" | "stopped"> {
    if (this.retired) return "failed";
    if (this.connection?.isOpen === true) return "ready";
    if (this.opening === undefined) {
      if (this.platform.now() < this.connectAt) return "failed";
      this.resetNodeState();
      this.open();
    }
    const { opening } = this;
    if (opening === undefined) return "failed";
    const waited = await waitWithTimeout(this.platform, opening.ready, limitMs, signal);
    if (waited.kind !== "value") return waited.kind;
    return waited.value === undefined || this.retired ? "failed" : "ready";
  }

  /** Whether the node belongs to this cluster and has responded recently, so that a write needs no liveness check. */
  isRecentlyVerified(time: number): boolean {
    return this.isClusterVerified && this.isAliveSince(time - livenessValidMs);
  }

  /** Returns the open session if an operation may be sent without a liveness check first. */
  getReadySession(kind: OperationKind, time: number): Session | undefined {
    if (kind === "write" && !this.isRecentlyVerified(time)) return undefined;
    return this.session?.isOpen === true ? this.session : undefined;
  }

  /** Opens the session ahead of the first operation, if there is a connection. */
  openSession(): void {
    if (this.connection?.isOpen === true && this.hasSessions && !this.retired) this.getOrOpenSession(this.connection);
  }

  /** Runs one operation until `limitMs` expires or the signal aborts. Requires an open connection. */
  async runOperation(
    operation: SessionOperation,
    kind: OperationKind,
    limitMs: number,
    signal: AbortSignal,
    limitMsMax: number = limitMs,
  ): Promise<CallResult<OperationResponse>> {
    const { connection } = this;
    if (connection === undefined || this.retired || signal.aborted) return { kind: "unsent" };
    const startedAt = this.platform.now();
    if (this.hasSessions) {
      const session = this.getOrOpenSession(connection);
      const answer = await runSessionCall(session, operation, kind, limitMs, signal, limitMsMax);
      if (answer.kind !== "unsupported") return answer;
    }
    const spentMs = this.platform.now() - startedAt;
    return callUnary(this, operation, limitMs - spentMs, signal, limitMsMax - spentMs);
  }

  /** Makes a unary call, which is cancelled when `limitMs` expires or the signal aborts. */
  async unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    limitMs: number,
    signal: AbortSignal,
    limitMsMax: number = limitMs,
  ): Promise<CallResult<Response>> {
    const responses: Response[] = [];
    const onMessage = (message: Response): void => void responses.push(message);
    const answer = await this.stream(method, request, limitMs, signal, onMessage, limitMsMax);
    if (answer.kind !== "answered") return answer;
    const [response] = responses;
    if (response !== undefined) return { kind: "answered", response };
    return { kind: "refused", error: createFailure(status.INTERNAL, "the node sent an empty response") };
  }

  /** Makes a server-streaming call. Resolves as `answered` when the stream ends with status OK. */
  stream<Request, Response>(
    { path, requestSerialize, responseDeserialize }: Method<Request, Response>,
    request: Request,
    limitMs: number,
    signal: AbortSignal,
    onMessage: (message: Response) => void,
    limitMsMax: number = limitMs,
  ): Promise<CallResult<undefined>> {
    const { connection } = this;
    if (connection === undefined || this.retired || signal.aborted) return Promise.resolve({ kind: "unsent" });
    return new Promise((resolve) => {
      const finish = (answer: CallResult<undefined>): void => {
        cancelTimer();
        offAbort(signal, stop);
        resolve(answer);
      };
      const events: CallEvents = {
        message: (bytes) => {
          this.lastMessageAt = this.platform.now();
          onMessage(responseDeserialize(bytes));
        },
        ended: (how) => {
          if (how.kind === "ok") finish({ kind: "answered", response: undefined });
          else finish(how.kind === "unsent" ? how : { kind: "refused", error: how });
        },
      };
      const metadata = withClusterId(this.cluster, path, traceHeadersOf(request));
      const message = requestSerialize(request);
      // The node's timeout includes the upload, and cannot be extended while that advances (R87).
      const uploadMs = slowLinkMs(message.length);
      const isLarge = uploadMs > responseMarginMs;
      const call = connection.call(path, nodeTimeoutMs(isLarge ? limitMsMax : limitMs), events, metadata);
      const abortCall = (kind: "late" | "stopped"): void => {
        finish(kind === "late" ? { kind } : { kind, sent: true });
        call.cancel();
      };
      const stop = (): void => abortCall("stopped");
      // A proxy hides the progress of the upload.
      const attemptMs = Math.min(limitMs + uploadMs, limitMsMax);
      const cancelTimer = this.startAttemptTimer(attemptMs, limitMsMax, () => abortCall("late"));
      onAbort(signal, stop);
      call.write(message);
      call.end();
    });
  }

  /**
   * Waits for a stream to open. `start` begins the call, and calls `settle` when its first message arrives or it ends.
   * The stream is closed unless it opens in time.
   */
  waitUntilOpen<Stream extends { close(): void }>(
    stream: Stream,
    limitMs: number,
    signal: AbortSignal,
    limitMsMax: number,
    start: (settle: (result: CallResult<Stream>) => void) => void,
  ): Promise<CallResult<Stream>> {
    return new Promise((resolve) => {
      const settle = (result: CallResult<Stream>): void => {
        cancelTimer();
        offAbort(signal, stop);
        if (result.kind !== "answered") stream.close();
        resolve(result);
      };
      const stop = (): void => settle({ kind: "stopped", sent: true });
      const cancelTimer = this.startAttemptTimer(limitMs, limitMsMax, () => settle({ kind: "late" }));
      onAbort(signal, stop);
      start(settle);
    });
  }

  /** Starts a bidirectional streaming call without a deadline. Returns undefined if there is no connection. */
  startBidiCall(path: string, events: CallEvents): Call | undefined {
    const { connection } = this;
    return this.retired ? undefined : connection?.call(path, undefined, events, withClusterId(this.cluster, path));
  }

  /** Closes the connection immediately and ends all its calls. */
  stop(): void {
    this.cancelReplacement?.();
    this.session?.stopAll();
    this.connection?.destroy();
  }

  /** Closes the connection as soon as it has no active calls. */
  retire(): void {
    this.retired = true;
    this.cancelReplacement?.();
    this.session?.close();
    this.opening?.cancel();
    this.connection?.retire();
  }

  /** Returns a function that cancels the timer. */
  private startAttemptTimer(limitMs: number, limitMsMax: number, onLate: () => void): () => void {
    const { platform, connection } = this;
    const deadlineMax = platform.now() + limitMsMax;
    const check = (): void => {
      const time = platform.now();
      if (connection?.isTransferring !== true || time >= deadlineMax) onLate();
      else timer = platform.setTimeout(check, postponedDeadline(time, deadlineMax) - time);
    };
    let timer = platform.setTimeout(check, Math.max(0, limitMs));
    return () => platform.clear(timer);
  }

  private open(): void {
    this.opening = this.transport.connect(this.url);
    void this.opening.ready.then((connection) => {
      this.opening = undefined;
      // A replacement for the previous connection may have been established meanwhile.
      this.cancelReplacement?.();
      this.connection?.retire();
      this.connection = connection;
      if (connection === undefined) this.connectAt = this.platform.now() + reconnectMs;
      if (this.retired) connection?.retire();
    });
  }

  /**
   * Replaces a connection that may be dead. After a partition, TCP backoff can stall a connection for seconds. If a new
   * connection is established before this one answers a ping, the new one takes over and pending reads are retried on
   * it.
   */
  private replaceIfUnresponsive(connection: Connection): void {
    if (this.cancelReplacement !== undefined || connection !== this.connection) return;
    // The reply to a ping would wait behind the transfer.
    if (connection.isTransferring === true) return;
    let replacement: ConnectAttempt | undefined;
    const timer = this.platform
      .setTimeout(() => {
        replacement = this.transport.connect(this.url);
        void replacement.ready.then((next) => {
          if (this.cancelReplacement !== cancelReplacement) return next?.destroy();
          this.cancelReplacement = undefined;
          if (connection.isTransferring === true) next?.destroy();
          else if (next !== undefined) this.switchConnection(next);
        });
      }, pingTimeoutMs)
      .unref();
    const cancelReplacement = (): void => {
      if (this.cancelReplacement !== cancelReplacement) return;
      this.cancelReplacement = undefined;
      this.platform.clear(timer);
      replacement?.cancel();
    };
    this.cancelReplacement = cancelReplacement;
    connection.ping(cancelReplacement);
  }

  private switchConnection(next: Connection): void {
    const { connection: old, session } = this;
    this.connection = next;
    this.session = undefined;
    this.resetNodeState();
    // Only closing a connection discards what the node's socket has already taken.
    session?.hedgeReads(this.getOrOpenSession(next), () => next.retire());
    session?.close();
    old?.retire();
  }

  /** Resets what is known about the node, because a new connection may reach a different process. */
  private resetNodeState(): void {
    this.isClusterVerified = false;
    this.isForeign = false;
    this.isDraining = false;
    this.hasSessions = true;
  }

  private getOrOpenSession(connection: Connection): Session {
    if (this.session !== undefined) return this.session;
    // Events from the session of a previous connection do not apply to the current one.
    const isCurrent = (): boolean => connection === this.connection;
    const events: SessionEvents = {
      heard: () => (this.lastMessageAt = this.platform.now()),
      hinted: (url) => (this.ownerUrl = url),
      silent: () => {
        if (isCurrent()) this.recordFailure();
      },
      doubted: () => this.replaceIfUnresponsive(connection),
      draining: () => {
        this.isDraining = true;
        this.recordOutOfService();
      },
      closed: () => {
        if (this.session === session) this.session = undefined;
      },
      successor: () => this.getOrOpenSession(connection),
      ended: (how) => {
        if (!isCurrent()) return;
        // A proxy keeps the connection open when the node behind it stops, and sends the next stream to another node.
        if (how === "broken" || (this.isDraining && connection.isProxied)) this.resetNodeState();
        if (how === "unsupported") this.hasSessions = false;
      },
    };
    const session = new Session(this.platform, connection, events, withClusterId(this.cluster, operatePath));
    this.session = session;
    return session;
  }
}

type SessionCallResult = CallResult<OperationResponse> | CallFailure;

/** Wraps a session call in a promise. */
function runSessionCall(
  session: Session,
  operation: SessionOperation,
  kind: OperationKind,
  limitMs: number,
  signal: AbortSignal,
  limitMsMax: number,
): Promise<SessionCallResult> {
  return new Promise((resolve) => {
    const finish = (result: SessionCallResult): void => {
      offAbort(signal, abort);
      resolve(result);
    };
    const call = new CallbackCall(operation, kind, {
      onResponse: (answer, header) => finish({ kind: "answered", response: { answer, header } }),
      onFailure: finish,
    });
    const abort = (): void => session.stop(call);
    onAbort(signal, abort);
    session.send(call, limitMs, limitMsMax);
  });
}
