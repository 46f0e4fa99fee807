import type {
  ResponseHeaderReceived,
  SessionAnswer,
  SessionFailure,
  SessionHeader,
  SessionOperation,
} from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { isTraced, traced } from "../connection/tracing.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer, Method } from "../connection/method.ts";
import { isIdempotent, sizeOf } from "../connection/session-call.ts";
import type { Transport } from "../connection/transport.ts";
import { type Answered, headerOf } from "../connection/unary-call.ts";
import { QuorateError, badResponseError } from "../error.ts";
import { type Judgement, type Kind, judge } from "../failure.ts";
import { requireSignal, requireTimeout } from "../input/validate.ts";
import { changeTimeoutMsDefault, operationBytesMax, operationsMax, readAttemptMs } from "../limits.ts";
import type { Platform } from "../platform.ts";
import { status } from "../status.ts";
import { type Asked, type Attempted, type DirectCallOwner, DirectCall } from "./direct-call.ts";
import { Directory } from "./discovery.ts";
import { type Begun, type Network, type Operation as Performed, perform, takeNote } from "./operation.ts";
import { OwnerRoute } from "./owner-route.ts";
import { Pool } from "./pool.ts";
import { SentAttempts } from "./sent-attempts.ts";

/** Options that every operation accepts. */
export interface CallOptions {
  /** The timeout of the whole operation including retries, in milliseconds. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the operation immediately. A write that was already sent has an unknown outcome. */
  readonly signal?: AbortSignal | undefined;
}

/** An operation that is one unary RPC. */
export interface Unary<Request, Response> {
  readonly name: string;
  /** `idempotent` is a write that is always safe to retry. */
  readonly kind: Kind | "idempotent";
  readonly method: Method<Request, Response>;
  readonly request: Request;
}

/** The response type of an operation. */
export type AnswerTo<Operation extends SessionOperation> = Extract<SessionAnswer, { readonly kind: Operation["kind"] }>;

/** Runs key and machine operations, over the network or on an embedded node. */
export interface Operator {
  /** Bytes in the response may be views of a larger buffer. Throws synchronously if the operation cannot start. */
  operate<Operation extends SessionOperation>(
    name: string,
    kind: Kind,
    operation: Operation,
    options: CallOptions,
  ): Promise<AnswerTo<Operation>>;
}

/** Runs a client's operations and ends them all when the client is closed. */
export class Runner implements DirectCallOwner, Operator {
  readonly platform: Platform;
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
  private known: SessionHeader | undefined;
  /** The failure that closed the client, if any. */
  private failure: unknown;
  /** Set once the client stops accepting new operations. */
  private drained: Promise<void> | undefined;
  /** Called when no operation is in flight. */
  private idle: () => void = () => {};

  constructor(
    endpoints: readonly string[],
    clusterId: string | undefined,
    timeoutMs: number,
    transport: Transport,
    discovery = true,
    directWrites = false,
  ) {
    const pool = new Pool(endpoints, transport, discovery);
    const directory = new Directory(pool, clusterId, this.closing.signal);
    this.platform = pool.platform;
    this.network = { pool, directory };
    this.route = directWrites ? new OwnerRoute(this.network, this.closing.signal) : undefined;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Invokes the callback when the client is closed, with an error if a failure closed it. Returns a function that
   * removes the callback. Throws if the client is already closed or draining.
   */
  untilClosed(name: string, closed: (error: QuorateError | undefined) => void): () => void {
    const { signal } = this.closing;
    if (signal.aborted || this.drained !== undefined) throw this.interrupted(name, "not-applied", undefined);
    const callback = (): void =>
      closed(this.failure === undefined ? undefined : this.interrupted(name, "not-applied", undefined));
    onAbort(signal, callback);
    return () => offAbort(signal, callback);
  }

  /** Classifies an error from a node and updates the endpoint's health. */
  judge(endpoint: Endpoint, error: SessionFailure): Judgement {
    const judgement = judge(error, "read", endpoint.url);
    takeNote(this.network.pool, endpoint, judgement);
    return judgement;
  }

  /** Whether the client accepts no new operations, and waits for those in flight. */
  get isDraining(): boolean {
    return this.drained !== undefined;
  }

  /** The URLs currently in use. */
  urls(): readonly string[] {
    return this.network.pool.urls();
  }

  /** The transport that opens all connections of this client. */
  get transport(): Transport {
    return this.network.pool.transport;
  }

  /** The pool's endpoint with this URL. */
  find(url: string): Endpoint | undefined {
    return this.network.pool.find(url);
  }

  /**
   * Runs a key or machine operation, with failover. Bytes in the response are views of the received message. Throws
   * synchronously if the operation cannot start.
   */
  operate<Operation extends SessionOperation>(
    name: string,
    kind: Kind,
    operation: Operation,
    options: CallOptions,
  ): Promise<AnswerTo<Operation>> {
    if (isTraced()) return traced(name, operation, () => this.begin(name, kind, operation, options));
    return this.begin(name, kind, operation, options);
  }

  private begin<Operation extends SessionOperation>(
    name: string,
    kind: Kind,
    operation: Operation,
    options: CallOptions,
  ): Promise<AnswerTo<Operation>> {
    const asked = this.asked(name, options);
    this.admit(operation);
    const time = this.platform.now();
    const endpoint = this.route?.endpointFor(operation, time) ?? this.network.pool.first(time);
    const session = endpoint?.sessionSupports(operation) === true ? endpoint.ready(kind, time) : undefined;
    if (endpoint === undefined || session === undefined || asked.signal?.aborted === true) {
      return this.attempts(operation, kind, asked) as Promise<AnswerTo<Operation>>;
    }
    return new Promise<SessionAnswer>((resolve, reject) => {
      const call = new DirectCall(this, operation, kind, asked, endpoint, resolve, reject);
      const mayRetry = kind === "read" || isIdempotent(operation);
      call.begin(session, mayRetry ? Math.min(asked.timeoutMs, readAttemptMs) : asked.timeoutMs);
    }) as Promise<AnswerTo<Operation>>;
  }

  isOurs(endpoint: Endpoint, header: SessionHeader | null): boolean {
    if (header === this.known && header !== null) return true;
    if (this.network.directory.heard(endpoint, header, "read") !== undefined) return false;
    this.known = header ?? undefined;
    this.network.pool.worked(endpoint);
    if (endpoint.ownerUrl !== undefined) this.route?.hinted(endpoint, endpoint.ownerUrl);
    endpoint.ownerUrl = undefined;
    return true;
  }

  done({ operation, kind, resolve, reject }: DirectCall, answer: SessionAnswer): void {
    this.release(operation);
    if (answer.kind === operation.kind) resolve(answer);
    else reject(misanswered(operation, kind, answer));
  }

  goOn({ operation, kind, asked, beganAt, resolve, reject }: DirectCall, attempted: Attempted): void {
    this.attempts(operation, kind, asked, { startedAt: beganAt, ...attempted }).then(resolve, reject);
  }

  /** Counts an operation as in flight until it is released. Throws OVERLOADED at the limit. */
  admit(operation: SessionOperation): void {
    const size = sizeOf(operation);
    if (this.operations >= operationsMax || this.bytes + size > operationBytesMax) throw overloaded();
    this.operations++;
    this.bytes += size;
  }

  /** Stops counting a finished operation. */
  release(operation: SessionOperation): void {
    this.operations--;
    this.bytes -= sizeOf(operation);
  }

  /** Runs the retry loop across endpoints. */
  private async attempts(
    operation: SessionOperation,
    kind: Kind,
    { name, timeoutMs, signal }: Asked,
    begun?: Begun<Answered>,
  ): Promise<SessionAnswer> {
    try {
      const { answer } = await this.stoppable(name, { timeoutMs, signal }, (timeoutMs, stop, interruption) => {
        const attempts: Performed<Answered> = {
          kind,
          timeoutMs,
          startMs: timeoutMs,
          // A session treats an idempotent write as a write: it must not send duplicates that the retry loop cannot count.
          call: (endpoint, limitMs) => endpoint.operate(operation, kind, limitMs, stop),
          header: (response) => response.header,
        };
        return isIdempotent(operation)
          ? this.performIdempotent(name, attempts, stop, interruption, begun)
          : perform(this.network, attempts, stop, interruption, begun);
      });
      if (answer.kind !== operation.kind) throw misanswered(operation, kind, answer);
      return answer;
    } finally {
      this.release(operation);
    }
  }

  asked(name: string, options: CallOptions): Asked {
    const timeoutMs = options.timeoutMs === undefined ? this.timeoutMs : requireTimeout(options.timeoutMs);
    return { name, timeoutMs, signal: requireSignal(options.signal) };
  }

  /** Runs a unary RPC, with failover. */
  unary<Request, Response extends { readonly header: ResponseHeaderReceived | null }>(
    operation: Unary<Request, Response>,
    options: CallOptions,
  ): Promise<Response> {
    const { name, kind, method, request } = operation;
    const run = (): Promise<Response> =>
      this.stoppable(name, options, (timeoutMs, stop, interruption) => {
        const attempts: Performed<Response> = {
          kind: kind === "idempotent" ? "write" : kind,
          timeoutMs,
          startMs: timeoutMs,
          call: (endpoint, limitMs) => endpoint.unary(method, request, limitMs, stop),
          header: (response) => headerOf(response.header),
        };
        return kind === "idempotent"
          ? this.performIdempotent(name, attempts, stop, interruption)
          : perform(this.network, attempts, stop, interruption);
      });
    return isTraced() ? traced(name, request as object, run) : run();
  }

  /** Retries a write like a read, and derives its outcome from all its attempts (R16). */
  private async performIdempotent<Response>(
    name: string,
    write: Performed<Response>,
    stop: AbortSignal,
    interruption: Interruption,
    begun?: Begun<Response>,
  ): Promise<Response> {
    const sent = new SentAttempts();
    if (begun?.answer !== undefined) sent.add(begun.answer);
    const call: Performed<Response>["call"] = async (endpoint, limitMs) => {
      const answer = await write.call(endpoint, limitMs);
      sent.add(answer);
      return answer;
    };
    const attempts = { ...write, kind: "read", isIdempotentWrite: true, call } as const;
    try {
      return await perform(this.network, attempts, stop, interruption, begun);
    } catch (error) {
      throw error instanceof QuorateError ? sent.conclude(name, error) : error;
    }
  }

  /** Opens a long-lived stream, with failover. The stream counts as open when its first message arrives. */
  open<Opened extends { readonly header: SessionHeader | null }>(
    name: string,
    options: CallOptions,
    open: (endpoint: Endpoint, limitMs: number, stop: AbortSignal) => Promise<Answer<Opened>>,
  ): Promise<Opened> {
    return this.stoppable(name, options, (timeoutMs, stop, interruption) =>
      perform(
        this.network,
        {
          kind: "read",
          timeoutMs,
          startMs: timeoutMs,
          call: (endpoint, limitMs) => open(endpoint, limitMs, stop),
          header: ({ header }) => header,
        },
        stop,
        interruption,
      ),
    );
  }

  /**
   * Runs a membership change until its progress stream ends. The client's default timeout applies to finding an
   * endpoint, and a longer one to the change itself.
   */
  change<Request, Response>(
    operation: { readonly name: string; readonly method: Method<Request, Response>; readonly request: Request },
    options: CallOptions,
    onMessage: (message: Response) => void,
  ): Promise<void> {
    const { name, method, request } = operation;
    const patience = { ...options, timeoutMs: options.timeoutMs ?? changeTimeoutMsDefault };
    return this.stoppable(name, patience, (timeoutMs, stop, interruption) =>
      perform(
        this.network,
        {
          kind: "write",
          timeoutMs,
          startMs: Math.min(timeoutMs, this.timeoutMs),
          call: (endpoint, limitMs) => endpoint.stream(method, request, limitMs, stop, onMessage),
          header: () => null,
        },
        stop,
        interruption,
      ),
    );
  }

  /** Runs a task that is cancelled by the caller's signal or by closing the client. */
  async stoppable<Result>(
    name: string,
    options: CallOptions,
    run: (timeoutMs: number, stop: AbortSignal, interruption: Interruption) => Promise<Result>,
  ): Promise<Result> {
    const { timeoutMs, signal } = this.asked(name, options);
    const stop = new AbortController();
    const cancel = (): void => stop.abort();
    if (signal?.aborted === true || this.closing.signal.aborted || this.drained !== undefined) stop.abort();
    if (signal !== undefined) onAbort(signal, cancel);
    this.running.add(stop);
    try {
      return await run(timeoutMs, stop.signal, (outcome) => this.interrupted(name, outcome, signal));
    } finally {
      this.running.delete(stop);
      if (this.running.size === 0) this.idle();
      if (signal !== undefined) offAbort(signal, cancel);
    }
  }

  /** Stops accepting new operations. Resolves when those in flight have finished. */
  drain(): Promise<void> {
    this.drained ??= new Promise((resolve) => {
      this.idle = resolve;
      if (this.running.size === 0) resolve();
    });
    return this.drained;
  }

  /** Cancels all operations and closes the connections. `failure` is the error that forced this, if any. */
  close(failure?: unknown): void {
    this.failure ??= failure;
    this.closing.abort();
    for (const stop of this.running) stop.abort();
    this.network.pool.close();
  }

  private interrupted(name: string, outcome: "not-applied" | "unknown", signal: AbortSignal | undefined): QuorateError {
    const { failure } = this;
    const cancelled = signal?.aborted === true;
    const words =
      outcome === "unknown" ? "after it was sent, so its outcome is unknown" : "before anything was applied";
    const closed = failure === undefined ? "the client was closed" : "the embedded node failed";
    return new QuorateError(
      `the ${name} was cancelled ${words}: ${cancelled ? "its AbortSignal was aborted" : closed}`,
      {
        reason: cancelled ? "CANCELLED" : "CLIENT_CLOSED",
        outcome,
        retryable: false,
        code: status.CANCELLED,
        cause: cancelled ? signal.reason : failure,
      },
    );
  }
}

/** Creates the error for a cancelled operation, given its outcome. */
export type Interruption = (outcome: "not-applied" | "unknown") => QuorateError;

function overloaded(): QuorateError {
  const limits = `${operationsMax} operations or ${operationBytesMax} bytes`;
  return new QuorateError(
    `the client has reached its limit of ${limits} in flight; wait for some to complete before starting more`,
    {
      reason: "OVERLOADED",
      outcome: "not-applied",
      retryable: true,
      code: status.RESOURCE_EXHAUSTED,
      metadata: { operations: String(operationsMax), bytes: String(operationBytesMax) },
    },
  );
}

/** Creates the error for a response whose kind does not match its request. */
export function misanswered(operation: SessionOperation, kind: Kind, answer: SessionAnswer): QuorateError {
  return badResponseError(
    `internal error: expected a ${operation.kind} response from the node, got ${answer.kind}`,
    kind === "read" ? "not-applied" : "unknown",
  );
}
