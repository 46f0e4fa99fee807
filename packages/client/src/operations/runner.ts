import { withoutRetryAdvice } from "@quorate/primitives";
import type {
  ResponseHeaderReceived,
  SessionAnswer,
  SessionFailure,
  SessionHeader,
  SessionOperation,
} from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { isTracingEnabled, runInSpan } from "../connection/tracing.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult, Method } from "../connection/method.ts";
import { isIdempotent, sizeOf } from "../connection/session-call.ts";
import type { Transport } from "../connection/transport.ts";
import { type OperationResponse, decodeHeader } from "../connection/unary-call.ts";
import { QuorateError, createError, withMessage } from "../error.ts";
import { type FailureClassification, type OperationKind, classifyFailure } from "../classify-failure.ts";
import { requireSignal, requireTimeout } from "../input/validate.ts";
import { changeTimeoutMsDefault, operationBytesMax, operationsMax, readAttemptMs } from "../limits.ts";
import type { Platform } from "../platform.ts";
import { type ResolvedOptions, type DirectCallOwner, DirectCall } from "./direct-call.ts";
import { Discovery } from "./discovery.ts";
import {
  type FirstAttempt,
  type Interruption,
  type Network,
  type RetriedOperation,
  recordNodeError,
  runWithFailover,
} from "./operation.ts";
import { type RepeatableCall, runWithOverlappingAttempts } from "./overlapping-attempts.ts";
import { OwnerRoute } from "./owner-route.ts";
import { EndpointPool } from "./pool.ts";
import { SentAttempts } from "./sent-attempts.ts";

/** Options that every operation accepts. */
export interface CallOptions {
  /** The timeout of the whole operation including retries, in milliseconds. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the operation immediately. A write that was already sent has an unknown outcome. */
  readonly signal?: AbortSignal | undefined;
}

/** The retry class of a call. `idempotent` is a write that is always safe to retry. */
export type CallKind = OperationKind | "idempotent";

/** Makes one attempt on an endpoint. */
export type Attempt<Response> = (
  endpoint: Endpoint,
  limitMs: number,
  stop: AbortSignal,
  limitMsMax: number,
) => Promise<CallResult<Response>>;

/** A call that is retried across endpoints. */
interface RetriedCall<Response> extends Pick<RetriedOperation<Response>, "attemptMs"> {
  readonly kind: CallKind;
  /** Set if the call is an operation of a session. */
  readonly request?: SessionOperation;
  readonly attempt: Attempt<Response>;
  readonly header: (response: Response) => SessionHeader | null;
  /** Limits the time for finding an endpoint, if that is less than the timeout. */
  readonly startMsMax?: number;
}

interface UnaryAttempts<Response> extends Pick<RetriedOperation<Response>, "attemptMs"> {
  /** Receives the result and duration of each attempt. */
  readonly onAttempt?: (result: CallResult<Response>, tookMs: number) => void;
}

/** The response type of an operation. */
export type ResponseTo<Operation extends SessionOperation> = Extract<
  SessionAnswer,
  { readonly kind: Operation["kind"] }
>;

/** Runs key and machine operations. */
export type Operator = Pick<Runner, "platform" | "operate">;

/** Runs a client's operations and ends them all when the client is closed. */
export class Runner implements DirectCallOwner {
  readonly platform: Platform;
  readonly pool: EndpointPool;
  /** The IDs of the leases that this client renews automatically. */
  readonly renewedLeases: Set<string> = new Set();
  private readonly network: Network;
  private readonly route: OwnerRoute | undefined;
  private readonly timeoutMs: number;
  private readonly closing = new AbortController();
  /** One controller for each operation in flight. */
  private readonly running = new Set<AbortController>();
  /** The number and total size of the key and machine operations in flight. */
  private operations = 0;
  private bytes = 0;
  /** The last header checked. All responses in a message share one header object. */
  private lastCheckedHeader: SessionHeader | undefined;
  /** The failure that closed the client, if any. */
  private failure: unknown;
  /** Set once the client stops accepting new operations. */
  private drained: Promise<void> | undefined;
  /** Called when no operation is in flight. */
  private onIdle: () => void = () => {};

  constructor(
    endpoints: readonly string[],
    clusterId: string | undefined,
    timeoutMs: number,
    transport: Transport,
    discovery = true,
    directWrites = false,
  ) {
    this.pool = new EndpointPool(endpoints, transport, discovery, clusterId);
    this.platform = this.pool.platform;
    this.network = { pool: this.pool, directory: new Discovery(this.pool, this.closing.signal) };
    this.route = directWrites ? new OwnerRoute(this.network, this.closing.signal) : undefined;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Invokes the callback when the client is closed, with an error if a failure closed it. Returns a function that
   * removes the callback. Throws if the client is already closed or draining.
   */
  addCloseListener(name: string, closed: (error: QuorateError | undefined) => void): () => void {
    const { signal } = this.closing;
    if (signal.aborted || this.drained !== undefined) throw this.cancellationError(name, "not-applied");
    const callback = (): void =>
      closed(this.failure === undefined ? undefined : this.cancellationError(name, "not-applied"));
    onAbort(signal, callback);
    return () => offAbort(signal, callback);
  }

  /** Classifies an error from a node and updates the endpoint's health. */
  classifyNodeError(endpoint: Endpoint, error: SessionFailure): FailureClassification {
    const classification = classifyFailure(error, "read", endpoint.url);
    recordNodeError(this.pool, endpoint, classification);
    return classification;
  }

  /** Whether the client accepts no new operations, and waits for those in flight. */
  get isDraining(): boolean {
    return this.drained !== undefined;
  }

  /**
   * Runs a key or machine operation, with failover. Bytes in the response are views of the received message. Throws
   * synchronously if the operation cannot start.
   */
  operate<Operation extends SessionOperation>(
    name: string,
    kind: OperationKind,
    operation: Operation,
    options: CallOptions,
  ): Promise<ResponseTo<Operation>> {
    if (isTracingEnabled())
      return runInSpan(name, operation, () => this.startOperation(name, kind, operation, options));
    return this.startOperation(name, kind, operation, options);
  }

  private startOperation<Operation extends SessionOperation>(
    name: string,
    kind: OperationKind,
    operation: Operation,
    options: CallOptions,
  ): Promise<ResponseTo<Operation>> {
    const resolved = this.resolveOptions(name, options);
    this.admitOperation(operation);
    const time = this.platform.now();
    const endpoint = this.route?.endpointFor(operation, time) ?? this.pool.getHealthyPreferred(time);
    const session = endpoint?.getReadySession(kind, time);
    if (endpoint === undefined || session === undefined || resolved.signal?.aborted === true || this.isDraining) {
      return this.runWithRetries(operation, kind, resolved) as Promise<ResponseTo<Operation>>;
    }
    const error = "key" in operation ? this.pool.overloadRetries.refuseLocally(time, this.operations === 1) : undefined;
    if (error !== undefined) {
      const refused = { startedAt: time, endpoint, answer: { kind: "refused", error } } as const;
      return this.runWithRetries(operation, kind, resolved, refused) as Promise<ResponseTo<Operation>>;
    }
    return new Promise<SessionAnswer>((resolve, reject) => {
      const call = new DirectCall(this, operation, kind, resolved, endpoint, resolve, reject);
      const mayRetry = kind === "read" || isIdempotent(operation);
      call.start(session, mayRetry ? Math.min(resolved.timeoutMs, readAttemptMs) : resolved.timeoutMs);
    }) as Promise<ResponseTo<Operation>>;
  }

  verifyCluster(endpoint: Endpoint, header: SessionHeader | null): boolean {
    if (header === this.lastCheckedHeader && header !== null) return true;
    if (this.network.directory.recordResponse(endpoint, header, "read") !== undefined) return false;
    this.lastCheckedHeader = header ?? undefined;
    this.pool.recordSuccess(endpoint);
    if (endpoint.ownerUrl !== undefined) this.route?.handleHint(endpoint, endpoint.ownerUrl);
    endpoint.ownerUrl = undefined;
    return true;
  }

  complete({ operation, kind, resolve, reject }: DirectCall, answer: SessionAnswer): void {
    this.releaseOperation(operation);
    this.pool.overloadRetries.recordSuccess();
    if (answer.kind === operation.kind) resolve(answer);
    else reject(wrongResponseKindError(operation, kind, answer));
  }

  continueWithRetries(call: DirectCall, endpoint: Endpoint, answer: CallResult<OperationResponse> | undefined): void {
    const { operation, kind, options, beganAt: startedAt, resolve, reject } = call;
    this.runWithRetries(operation, kind, options, { startedAt, endpoint, answer }).then(resolve, reject);
  }

  /** Counts an operation as in flight until it is released. Throws OVERLOADED at the limit. */
  private admitOperation(operation: SessionOperation): void {
    const size = sizeOf(operation);
    if (this.operations >= operationsMax || this.bytes + size > operationBytesMax) throw overloadedError();
    this.operations++;
    this.bytes += size;
  }

  /** Stops counting a finished operation. */
  private releaseOperation(operation: SessionOperation): void {
    this.operations--;
    this.bytes -= sizeOf(operation);
    this.notifyIfIdle();
  }

  /** Runs the retry loop across endpoints. */
  private async runWithRetries(
    operation: SessionOperation,
    kind: OperationKind,
    options: ResolvedOptions,
    firstAttempt?: FirstAttempt<OperationResponse>,
  ): Promise<SessionAnswer> {
    const startedAt = firstAttempt?.startedAt ?? this.platform.now();
    const call: RetriedCall<OperationResponse> = {
      kind: isIdempotent(operation) ? "idempotent" : kind,
      request: operation,
      // Pass an idempotent write to the session as a plain write, so that the session does not resend it without the
      // retry loop counting the attempt.
      attempt: (endpoint, ...limits) =>
        endpoint.runOperation(addAge(operation, this.platform.now() - startedAt), kind, ...limits),
      header: (response) => response.header,
    };
    try {
      const { answer } = await this.runCall(options.name, options, call, firstAttempt);
      this.pool.overloadRetries.recordSuccess();
      if (answer.kind !== operation.kind) throw wrongResponseKindError(operation, kind, answer);
      return answer;
    } finally {
      this.releaseOperation(operation);
    }
  }

  resolveOptions(name: string, options: CallOptions): ResolvedOptions {
    const timeoutMs = options.timeoutMs === undefined ? this.timeoutMs : requireTimeout(options.timeoutMs);
    return { name, timeoutMs, signal: requireSignal(options.signal) };
  }

  /** Runs a unary RPC, with failover. */
  runUnary<Request, Response extends { readonly header: ResponseHeaderReceived | null }>(
    name: string,
    kind: CallKind,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
    { attemptMs, onAttempt }: UnaryAttempts<Response> = {},
  ): Promise<Response> {
    const run = (): Promise<Response> =>
      this.runCall<Response>(name, options, {
        kind,
        attemptMs,
        attempt: async (endpoint, ...limits) => {
          const sentAt = this.platform.now();
          const result = await endpoint.unary(method, request, ...limits);
          onAttempt?.(result, this.platform.now() - sentAt);
          return result;
        },
        header: (response) => decodeHeader(response.header),
      }).catch(rethrowWithoutRetryAdvice);
    return isTracingEnabled() ? runInSpan(name, request as object, run) : run();
  }

  /** Like {@link runUnary}, for a call that must not fail because it is slow. See {@link runWithOverlappingAttempts}. */
  runOverlapping<Request, Response extends { readonly header: ResponseHeaderReceived | null }>(
    name: string,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    const attempt: RepeatableCall<Response>["attempt"] = (endpoint, limitMs, stop) =>
      endpoint.unary(method, request, limitMs, stop);
    const header = (response: Response) => decodeHeader(response.header);
    const run = (): Promise<Response> =>
      this.runCancellable(name, options, (timeoutMs, stop, interruption) =>
        runWithOverlappingAttempts(this.network, { timeoutMs, attempt, header }, stop, interruption),
      );
    return isTracingEnabled() ? runInSpan(name, request as object, run) : run();
  }

  /** Runs a call with failover, until it ends or is cancelled. */
  private runCall<Response>(
    name: string,
    options: CallOptions,
    { kind, request, attempt, attemptMs, header, startMsMax = Number.POSITIVE_INFINITY }: RetriedCall<Response>,
    firstAttempt?: FirstAttempt<Response>,
  ): Promise<Response> {
    const run = (timeoutMs: number, stop: AbortSignal, interruption: Interruption): Promise<Response> => {
      const call = (endpoint: Endpoint, limitMs: number, limitMsMax: number) =>
        attempt(endpoint, limitMs, stop, limitMsMax);
      const operation = { timeoutMs, startMs: Math.min(timeoutMs, startMsMax), attemptMs, call, header };
      return kind === "idempotent"
        ? this.runIdempotent(name, operation, new SentAttempts(request), stop, interruption, firstAttempt)
        : runWithFailover(this.network, { ...operation, kind }, stop, interruption, firstAttempt);
    };
    return this.runCancellable(name, options, run, firstAttempt !== undefined);
  }

  /** Retries a write like a read, and derives its outcome from all its attempts (R16). */
  private async runIdempotent<Response>(
    name: string,
    write: Omit<RetriedOperation<Response>, "kind">,
    sent: SentAttempts,
    stop: AbortSignal,
    interruption: Interruption,
    firstAttempt?: FirstAttempt<Response>,
  ): Promise<Response> {
    if (firstAttempt?.answer !== undefined) sent.add(firstAttempt.answer);
    const call: RetriedOperation<Response>["call"] = async (...args) => {
      const answer = await write.call(...args);
      sent.add(answer);
      return answer;
    };
    const asRead = { ...write, kind: "read", isIdempotentWrite: true, call } as const;
    try {
      return await runWithFailover(this.network, asRead, stop, interruption, firstAttempt);
    } catch (error) {
      throw error instanceof QuorateError ? sent.toFinalError(name, error) : error;
    }
  }

  /** Runs a read with failover, using the caller's function for each attempt. Long polls use this. */
  runLongPoll<Opened extends { readonly header: SessionHeader | null }>(
    name: string,
    options: CallOptions,
    attempt: Attempt<Opened>,
  ): Promise<Opened> {
    return this.runCall(name, options, { kind: "read", attempt, header: ({ header }) => header });
  }

  /** Opens a long-lived stream, with failover. The stream counts as open when its first message arrives. */
  async openStream<Stream extends { readonly header: SessionHeader | null; close(): void }>(
    name: string,
    options: CallOptions,
    attempt: Attempt<Stream>,
  ): Promise<Stream> {
    let opened: Stream | undefined;
    try {
      // The stream of an attempt is already open if it is rejected because its header names a different cluster.
      return await this.runLongPoll(name, options, async (...args) => {
        opened?.close();
        const result = await attempt(...args);
        if (result.kind === "answered") opened = result.response;
        return result;
      });
    } catch (error) {
      opened?.close();
      throw error;
    }
  }

  /**
   * Runs a membership change until its progress stream ends. The client's default timeout applies to finding an
   * endpoint, and a longer one to the change itself.
   */
  runMembershipChange<Request, Response>(
    name: string,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
    onMessage: (message: Response) => void,
  ): Promise<void> {
    const withTimeout = { ...options, timeoutMs: options.timeoutMs ?? changeTimeoutMsDefault };
    return this.runCall(name, withTimeout, {
      kind: "write",
      attempt: (endpoint, limitMs, stop) => endpoint.stream(method, request, limitMs, stop, onMessage),
      header: () => null,
      startMsMax: this.timeoutMs,
    }).catch(rethrowWithoutRetryAdvice);
  }

  /** Runs a task that is cancelled by the caller's signal or by closing the client. A drain lets one that `hasBegun` go on. */
  async runCancellable<Result>(
    name: string,
    options: CallOptions,
    run: (timeoutMs: number, stop: AbortSignal, interruption: Interruption) => Promise<Result>,
    hasBegun = false,
  ): Promise<Result> {
    const { timeoutMs, signal } = this.resolveOptions(name, options);
    const stop = new AbortController();
    const cancel = (): void => stop.abort();
    if (signal?.aborted === true || this.closing.signal.aborted || (this.isDraining && !hasBegun)) stop.abort();
    onAbort(signal, cancel);
    this.running.add(stop);
    try {
      return await run(timeoutMs, stop.signal, (outcome) => this.cancellationError(name, outcome, signal));
    } finally {
      this.running.delete(stop);
      this.notifyIfIdle();
      offAbort(signal, cancel);
    }
  }

  /** Stops accepting new operations. Resolves when those in flight have finished. */
  drain(): Promise<void> {
    this.drained ??= new Promise((resolve) => {
      this.onIdle = resolve;
      this.notifyIfIdle();
    });
    return this.drained;
  }

  /** An operation on the fast path is counted, but has no controller. */
  private notifyIfIdle(): void {
    if (this.operations === 0 && this.running.size === 0) this.onIdle();
  }

  /** Cancels all operations and closes the connections. `failure` is the error that forced this, if any. */
  close(failure?: unknown): void {
    this.failure ??= failure;
    this.closing.abort();
    for (const stop of this.running) stop.abort();
    this.pool.close();
  }

  /** Creates the error of a call that its signal, or closing the client, has cancelled. */
  cancellationError(name: string, outcome: "not-applied" | "unknown", signal?: AbortSignal): QuorateError {
    const when = outcome === "unknown" ? "after it was sent, so its outcome is unknown" : "before anything was applied";
    const what = `the ${name} was cancelled ${when}`;
    if (signal?.aborted === true)
      return createError("CANCELLED", `${what}: its AbortSignal was aborted`, { outcome, cause: signal.reason });
    const why = this.failure === undefined ? "the client was closed" : "the embedded node failed";
    return createError("CLIENT_CLOSED", `${what}: ${why}`, { outcome, cause: this.failure });
  }
}

/** A retried transaction queues by its age (R39), so it would lose its place if a failover repeated the first one. */
function addAge(operation: SessionOperation, elapsedMs: number): SessionOperation {
  if (operation.kind !== "txn" || operation.retry === undefined) return operation;
  return { ...operation, retry: { ...operation.retry, ageMs: operation.retry.ageMs + Math.floor(elapsedMs) } };
}

function overloadedError(): QuorateError {
  const limits = `${operationsMax} operations or ${operationBytesMax} bytes`;
  const message = `the client has reached its limit of ${limits} in flight; wait for some to complete before starting more`;
  const metadata = { operations: String(operationsMax), bytes: String(operationBytesMax) };
  return createError("OVERLOADED", message, { metadata });
}

/** Creates the error for a response whose kind does not match its request. */
function wrongResponseKindError(operation: SessionOperation, kind: OperationKind, answer: SessionAnswer): QuorateError {
  const message = `internal error: expected a ${operation.kind} response from the node, got ${answer.kind}`;
  return createError("INTERNAL", message, { outcome: kind === "read" ? "not-applied" : "unknown" });
}

/** Only the operations of a session take an idempotency key or a revision. */
function rethrowWithoutRetryAdvice(error: unknown): never {
  if (!(error instanceof QuorateError) || error.outcome !== "unknown") throw error;
  throw withMessage(error, withoutRetryAdvice(error.message));
}
