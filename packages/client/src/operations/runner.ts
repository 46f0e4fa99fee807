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
import { sizeOf } from "../connection/session-call.ts";
import type { Transport } from "../connection/transport.ts";
import { type Answered, headerOf } from "../connection/unary-call.ts";
import { QuorateError } from "../error.ts";
import { type Judgement, type Kind, judge } from "../failure.ts";
import { requireSignal, requireTimeout } from "../input/validate.ts";
import { changeTimeoutMsDefault, operationBytesMax, operationsMax, readAttemptMs } from "../limits.ts";
import { status } from "../status.ts";
import { now } from "../wait.ts";
import { type Asked, type Attempted, type DirectCallOwner, DirectCall } from "./direct-call.ts";
import { Directory } from "./directory.ts";
import { type Begun, type Network, type Operation as Performed, perform, takeNote } from "./operation.ts";
import { Pool } from "./pool.ts";
import { SentAttempts } from "./sent-attempts.ts";

/** What every operation takes. */
export interface CallOptions {
  /** How long the operation may take in all; the client's own limit unless given. */
  readonly timeoutMs?: number | undefined;
  /** Ends the operation at once. What was sent by then has an unknown outcome if it is a write. */
  readonly signal?: AbortSignal | undefined;
}

/** One operation of one answer. */
export interface Unary<Request, Response> {
  readonly name: string;
  /** `idempotent` is a write that is safe to retry whatever became of it. */
  readonly kind: Kind | "idempotent";
  readonly method: Method<Request, Response>;
  readonly request: Request;
}

/** The answer to an operation of this kind. */
export type AnswerTo<Operation extends SessionOperation> = Extract<SessionAnswer, { readonly kind: Operation["kind"] }>;

/** Runs operations on keys and machines, wherever that may be. */
export interface Operator {
  /** The bytes in the answer may be views on something larger. Throws if it cannot even begin. */
  operate<Operation extends SessionOperation>(
    name: string,
    kind: Kind,
    operation: Operation,
    options: CallOptions,
  ): Promise<AnswerTo<Operation>>;
}

/** Runs a client's operations and ends them all when the client is closed. */
export class Runner implements DirectCallOwner, Operator {
  private readonly network: Network;
  private readonly timeoutMs: number;
  private readonly closing = new AbortController();
  /** One for each operation that runs. */
  private readonly running = new Set<AbortController>();
  /** Of the operations on keys and machines: how many run, and the bytes they hold. */
  private operations = 0;
  private bytes = 0;
  /** The header that was looked at last: all answers of a message share one. */
  private known: SessionHeader | undefined;
  /** Why it was closed, if not because somebody wanted it. */
  private failure: unknown;
  /** Set once nothing more is begun. */
  private drained: Promise<void> | undefined;
  /** Called when nothing runs any more. */
  private idle: () => void = () => {};

  constructor(
    endpoints: readonly string[],
    clusterId: string | undefined,
    timeoutMs: number,
    transport: Transport,
    discovery = true,
  ) {
    const pool = new Pool(endpoints, transport, discovery);
    const directory = new Directory(pool, clusterId, this.closing.signal);
    this.network = { pool, directory };
    this.timeoutMs = timeoutMs;
  }

  /**
   * Calls back when the client is closed, unless the returned function is called before; with an error if a failure left no
   * choice. Throws if nothing is begun any more.
   */
  untilClosed(name: string, closed: (error: QuorateError | undefined) => void): () => void {
    const { signal } = this.closing;
    if (signal.aborted || this.drained !== undefined) throw this.interrupted(name, "not-applied", undefined);
    const callback = (): void =>
      closed(this.failure === undefined ? undefined : this.interrupted(name, "not-applied", undefined));
    onAbort(signal, callback);
    return () => offAbort(signal, callback);
  }

  /** Judges what a node says no with, and takes note of it. */
  judge(endpoint: Endpoint, error: SessionFailure): Judgement {
    const judgement = judge(error, "read", endpoint.url);
    takeNote(this.network.pool, endpoint, judgement);
    return judgement;
  }

  /** The URLs that operations go to at present. */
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
   * Runs an operation on a key or a machine on whichever endpoint serves it. The bytes in the answer are views on what
   * was received. Throws if it cannot even begin.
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
    const time = now();
    const endpoint = this.network.pool.first(time);
    const session = endpoint?.ready(kind, time);
    if (endpoint === undefined || session === undefined || asked.signal?.aborted === true) {
      return this.attempts(operation, kind, asked) as Promise<AnswerTo<Operation>>;
    }
    return new Promise<SessionAnswer>((resolve, reject) => {
      const call = new DirectCall(this, operation, kind, asked, endpoint, resolve, reject);
      call.begin(session, kind === "read" ? Math.min(asked.timeoutMs, readAttemptMs) : asked.timeoutMs);
    }) as Promise<AnswerTo<Operation>>;
  }

  isOurs(endpoint: Endpoint, header: SessionHeader | null): boolean {
    if (header === this.known && header !== null) return true;
    if (this.network.directory.heard(endpoint, header, "read") !== undefined) return false;
    this.known = header ?? undefined;
    this.network.pool.worked(endpoint);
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

  /** Counts an operation until it is released. Throws where there are too many. */
  admit(operation: SessionOperation): void {
    const size = sizeOf(operation);
    if (this.operations >= operationsMax || this.bytes + size > operationBytesMax) throw overloaded();
    this.operations++;
    this.bytes += size;
  }

  /** An operation is over. */
  release(operation: SessionOperation): void {
    this.operations--;
    this.bytes -= sizeOf(operation);
  }

  /** Tries one endpoint after the other. */
  private async attempts(
    operation: SessionOperation,
    kind: Kind,
    { name, timeoutMs, signal }: Asked,
    begun?: Begun<Answered>,
  ): Promise<SessionAnswer> {
    try {
      const { answer } = await this.stoppable(name, { timeoutMs, signal }, (timeoutMs, stop, interruption) =>
        perform(
          this.network,
          {
            kind,
            timeoutMs,
            startMs: timeoutMs,
            call: (endpoint, limitMs) => endpoint.operate(operation, kind, limitMs, stop),
            header: (response) => response.header,
          },
          stop,
          interruption,
          begun,
        ),
      );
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

  /** Runs an operation of one answer on whichever endpoint serves it. */
  unary<Request, Response extends { readonly header: ResponseHeaderReceived | null }>(
    operation: Unary<Request, Response>,
    options: CallOptions,
  ): Promise<Response> {
    const { name, kind, method, request } = operation;
    const run = (): Promise<Response> =>
      this.stoppable(name, options, async (timeoutMs, stop, interruption) => {
        const sent = kind === "idempotent" ? new SentAttempts() : undefined;
        const attempts: Performed<Response> = {
          kind: kind === "idempotent" ? "read" : kind,
          isIdempotentWrite: sent !== undefined,
          timeoutMs,
          startMs: timeoutMs,
          async call(endpoint, limitMs) {
            const answer = await endpoint.unary(method, request, limitMs, stop);
            sent?.add(answer);
            return answer;
          },
          header: (response) => headerOf(response.header),
        };
        try {
          return await perform(this.network, attempts, stop, interruption);
        } catch (error) {
          throw sent !== undefined && error instanceof QuorateError ? sent.conclude(name, error) : error;
        }
      });
    return isTraced() ? traced(name, request as object, run) : run();
  }

  /** Opens something that lasts on whichever endpoint serves. It is open when its node has said a first word. */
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
   * Runs a change of the members on the first endpoint that works, until its stream of messages ends. Finding that
   * endpoint takes no longer than any operation, the change itself may.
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

  /** Runs anything that ends by the caller's signal or the closing of the client. */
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

  /** From now on nothing is begun. Resolves when what runs has its answer. */
  drain(): Promise<void> {
    this.drained ??= new Promise((resolve) => {
      this.idle = resolve;
      if (this.running.size === 0) resolve();
    });
    return this.drained;
  }

  /** Ends everything; `failure` is what left no choice. */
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
    const closed = failure === undefined ? "closing the client" : "a failure of its node";
    return new QuorateError(`the ${name} was ended by ${cancelled ? "its signal" : closed} ${words}`, {
      reason: cancelled ? "CANCELLED" : "CLIENT_CLOSED",
      outcome,
      retryable: false,
      code: status.CANCELLED,
      cause: cancelled ? signal.reason : failure,
    });
  }
}

/** The error of an operation that was stopped, given what became of it. */
export type Interruption = (outcome: "not-applied" | "unknown") => QuorateError;

function overloaded(): QuorateError {
  const limits = `${operationsMax} operations or ${operationBytesMax} bytes`;
  return new QuorateError(`more than ${limits} of this client wait for an answer; wait for some before the next`, {
    reason: "OVERLOADED",
    outcome: "not-applied",
    retryable: true,
    code: status.RESOURCE_EXHAUSTED,
    metadata: { operations: String(operationsMax), bytes: String(operationBytesMax) },
  });
}

/** The error of an operation that got the answer of another kind. */
export function misanswered(operation: SessionOperation, kind: Kind, answer: SessionAnswer): QuorateError {
  return new QuorateError(`the node answered ${operation.kind} with the answer of ${answer.kind}`, {
    reason: "INTERNAL",
    outcome: kind === "read" ? "not-applied" : "unknown",
    retryable: false,
    code: status.INTERNAL,
  });
}
