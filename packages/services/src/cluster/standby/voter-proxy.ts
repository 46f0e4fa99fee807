import { Timer } from "@quorate/primitives";
import { type SessionAnswer, type SessionOperation, services } from "@quorate/protos/codecs";
import type { Caller } from "../../store/auth/caller.ts";
import { ServiceError, withUnknownOutcome } from "../../store/base/error.ts";
import type { TraceHeaders } from "../../store/base/tracing.ts";
import { ProxiedClient, proxyMetadata } from "./identity.ts";
import type { Metadata } from "./port.ts";
import { Registration, type RegistrationContext } from "./registration.ts";
import { ProxySession } from "./session.ts";
import { type Downstream, pipeStream } from "./stream.ts";
import {
  type Callee,
  type UnaryCall,
  callUnary,
  requestBytesMax,
  requestTooLargeError,
  transferCheckMs,
} from "./unary.ts";
import { Voters, type RetryableCall } from "./voters.ts";

/** The maximum number of proxied calls in progress, including streams. Priority calls may double it. */
const proxiedCallsMax = 16_384;

const readOnlyKinds: ReadonlySet<string> = new Set(["get", "list", "readState", "listStates"]);

/** A request in the form in which a voter can run it. */
export interface ProxiedRequest<Output> {
  /** See `RelayCallRequest.form`. */
  readonly form: string;
  readonly request: Uint8Array;
  /** Whether the operation changes nothing, so that its outcome is always `not-applied`. */
  readonly isRead: boolean;
  /** Whether the operation writes, but may move to another voter after an attempt with an unknown outcome. */
  readonly isRepeatable?: boolean;
  readonly decode: (response: Buffer) => Output;
}

/** What the proxy needs to know about a unary call. */
export interface ProxiedCall extends Partial<TraceHeaders> {
  readonly name?: string;
  readonly deadline: number;
  readonly signal?: AbortSignal | undefined;
  isClosed(): boolean;
}

/** Proxies the calls of clients to a voter, with their identity, while this node is not a voter (G2). */
export class VoterProxy {
  readonly voters: Voters;
  readonly registration: Registration;
  /** The number of calls proxied since the node started. */
  calls = 0;
  readonly #node: RegistrationContext;
  /** The calls that may block for long. They are cancelled when the node stops. */
  readonly #blocking = new Set<UnaryCall<unknown>>();
  /** The latest session of each client. */
  readonly #sessions = new WeakMap<Caller, ProxySession>();
  readonly #transferListeners = new Set<() => void>();
  readonly #transferCheck: Timer;
  /** The number of proxied calls in progress. */
  pending = 0;
  #isDraining = false;

  /** `isPaused` tells whether responses are held back for lack of memory, which clients must not take for silence either. */
  constructor(node: RegistrationContext, isPaused: () => boolean) {
    this.#node = node;
    this.voters = new Voters(node);
    this.registration = new Registration(node, this.voters);
    this.#transferCheck = new Timer(node.clock, () => {
      if (this.pending > 0) this.#transferCheck.start(transferCheckMs);
      if (this.voters.isTransferring || isPaused()) for (const listener of this.#transferListeners) listener();
    });
  }

  /**
   * Calls the listener repeatedly during a transfer to or from a voter, until the returned function is called. A
   * client receives a relayed message only when it is complete, and must not take the time until then for silence.
   */
  onTransfer(listener: () => void): () => void {
    this.#transferListeners.add(listener);
    return () => void this.#transferListeners.delete(listener);
  }

  /** Runs an operation of a session or an embedded client on a voter. Rejects with a ServiceError. */
  operate(caller: Caller, operation: SessionOperation, call: ProxiedCall): Promise<SessionAnswer> {
    const { deadline } = call;
    const attempt = (callee: Callee): Promise<SessionAnswer> => {
      let session = this.#sessions.get(caller);
      if (session?.isOpen !== true || session.callee.connection !== callee.connection) {
        session = new ProxySession(callee, this.#metadataFor(caller));
        this.#sessions.set(caller, session);
      }
      const response = session.sendOperation(operation, deadline, traceMetadata(call));
      return readOnlyKinds.has(operation.kind) ? response.catch(throwReadError) : response;
    };
    return this.#run(caller, { deadline, isCancelled: () => call.isClosed(), attempt });
  }

  /** Runs a unary RPC or a REST request on a voter. Rejects with a ServiceError. */
  async call<Output>(
    caller: Caller,
    proxied: ProxiedRequest<Output>,
    call: ProxiedCall,
    hasPriority = false,
  ): Promise<Output> {
    const { form, request, isRead, isRepeatable = false } = proxied;
    if (request.length > requestBytesMax) throw requestTooLargeError(request.length);
    const { deadline, signal } = call;
    const metadata = { ...this.#metadataFor(caller), ...traceMetadata(call) };
    let isInDoubt = false;
    const attempt = async (callee: Callee): Promise<Buffer> => {
      const timeoutMs = deadline - callee.clock.now();
      const sent = callUnary(callee, services.Standby.Call, { form, request }, timeoutMs, metadata);
      signal?.addEventListener("abort", sent.cancel);
      if (signal !== undefined) this.#blocking.add(sent);
      try {
        return (await (isRead ? sent.response.catch(throwReadError) : sent.response)).response;
      } catch (error) {
        if (!isRepeatable || !(error instanceof ServiceError) || error.outcome === "not-applied") throw error;
        isInDoubt = true;
        return throwReadError(new ServiceError(error.reason, error.message, error.metadata, "not-applied"));
      } finally {
        signal?.removeEventListener("abort", sent.cancel);
        this.#blocking.delete(sent);
      }
    };
    const isCancelled = (): boolean => signal?.aborted === true || call.isClosed();
    try {
      return proxied.decode(await this.#run(caller, { deadline, isCancelled, attempt }, hasPriority));
    } catch (error) {
      throw isInDoubt ? withUnknownOutcome(error) : error;
    }
  }

  /** Runs a streaming RPC on a voter, until either side ends it. Rejects with a ServiceError. */
  async stream(caller: Caller, path: string, client: Downstream, isRead: boolean): Promise<void> {
    const { clock, requestTimeoutMs } = this.#node;
    const metadata = this.#metadataFor(caller);
    const endsAt = clock.now() + client.timeoutMs;
    let hasStarted = false;
    const attempt = (callee: Callee): Promise<void> => {
      const call = { path, timeoutMs: endsAt - clock.now(), metadata };
      const piping = pipeStream(callee, call, client, () => void (hasStarted = true));
      return isRead ? piping.catch(throwReadError) : piping;
    };
    const deadline = Math.min(endsAt, clock.now() + requestTimeoutMs);
    const isCancelled = (): boolean => client.signal.aborted;
    await this.#run(caller, { deadline, isCancelled, attempt, mayRepeat: () => !hasStarted });
  }

  /** Rejects new calls and cancels those that block. The others continue. */
  drain(): void {
    this.#isDraining = true;
    for (const call of this.#blocking) call.cancel();
  }

  /** Like {@link drain}, and stops the heartbeats and the registration. */
  stop(): void {
    this.drain();
    this.registration.stop();
    this.voters.stop();
  }

  /** Closes all connections immediately. */
  close(): void {
    this.stop();
    this.voters.stop(true);
    this.#transferCheck.stop();
  }

  #metadataFor(caller: Caller): Metadata {
    return proxyMetadata(this.#node.access(), caller);
  }

  async #run<Result>(caller: Caller, call: RetryableCall<Result>, hasPriority = false): Promise<Result> {
    // A call takes at most one hop, so nodes that disagree about their roles cannot pass it around.
    if (caller instanceof ProxiedClient) throw new ServiceError("NOT_READY", `${this.#node.name} is not a voter`);
    if (this.#isDraining) throw new ServiceError("DRAINING", `${this.#node.name} is shutting down`);
    if (this.pending >= (hasPriority ? 2 : 1) * proxiedCallsMax) {
      const message = `${this.#node.name} is already relaying ${proxiedCallsMax} calls; send fewer at a time`;
      throw new ServiceError("OVERLOADED", message, { limit: String(proxiedCallsMax) });
    }
    this.calls++;
    this.pending++;
    this.#transferCheck.start(transferCheckMs);
    try {
      return await this.voters.run(call);
    } finally {
      this.pending--;
    }
  }
}

/**
 * Converts an unknown outcome to a retryable error. A read without a response has changed nothing, so it may move to
 * another voter.
 */
function throwReadError(error: unknown): never {
  const isLost = error instanceof ServiceError && error.reason === "OUTCOME_UNKNOWN";
  if (isLost) throw new ServiceError("NO_QUORUM", error.message);
  const isDropped = error instanceof ServiceError && error.reason === "OVERLOADED";
  throw isDropped ? new ServiceError(error.reason, error.message, error.metadata, "not-applied") : error;
}

/**
 * Returns the trace headers as metadata, without invalid values. A client chooses these values, and HTTP/2 accepts only
 * printable ASCII.
 */
function traceMetadata(headers: Partial<TraceHeaders>): Metadata | undefined {
  if (headers.traceparent === undefined) return undefined;
  const entries = (["traceparent", "tracestate"] as const).map((key) => [key, [headers[key] ?? []].flat().join(",")]);
  return Object.fromEntries(entries.filter(([, value = ""]) => /^[!-~][ -~]{0,510}[!-~]$/.test(value))) as Metadata;
}
