import { type SessionAnswer, type SessionOperation, services } from "@quorate/protos/codecs";
import type { Current } from "@quorate/replica";
import type { Caller } from "../auth/caller.ts";
import { ServiceError } from "../base/error.ts";
import type { TraceHeaders } from "../base/tracing.ts";
import { RelayedClient, relayMetadata } from "./identity.ts";
import type { Metadata } from "./port.ts";
import { Registration, type RegistrationContext } from "./registration.ts";
import { RelaySession } from "./session.ts";
import { type Downstream, pipeStream } from "./stream.ts";
import { type Callee, type UnaryCall, callUnary, requestBytesMax, tooLarge } from "./unary.ts";
import { Voters } from "./voters.ts";

/** The maximum number of proxied calls in progress, including streams. */
const relayedCallsMax = 16_384;

const sessionReads: ReadonlySet<string> = new Set(["get", "list", "readState", "listStates"]);

/** A request in the form in which a voter can run it. */
export interface RelayedRequest<Output> {
  /** See `RelayCallRequest.form`. */
  readonly form: string;
  readonly request: Uint8Array;
  /** Whether the operation changes nothing, so that its outcome is always `not-applied`. */
  readonly isRead: boolean;
  readonly decode: (response: Buffer) => Output;
}

/** What the proxy needs to know about a unary call. */
export interface RelayedCall extends Partial<TraceHeaders> {
  readonly deadline: number;
  readonly signal?: AbortSignal | undefined;
  isClosed(): boolean;
}

/** Proxies the calls of clients to a voter, with their identity, while this node is not a voter (G2). */
export class Relay {
  readonly registration: Registration;
  /** The number of calls proxied since the node started. */
  calls = 0;
  readonly #node: RegistrationContext;
  readonly #voters: Voters;
  /** The calls that may block for long. They are cancelled when the node stops. */
  readonly #blocking = new Set<UnaryCall<unknown>>();
  /** The latest session of each client. */
  readonly #sessions = new WeakMap<Caller, RelaySession>();
  #pending = 0;
  #isDraining = false;

  constructor(node: RegistrationContext) {
    this.#node = node;
    this.#voters = new Voters(node);
    this.registration = new Registration(node, this.#voters);
  }

  /** The number of proxied calls in progress. */
  get pending(): number {
    return this.#pending;
  }

  /** Runs an operation of a session or an embedded client on a voter. Rejects with a ServiceError. */
  operate(caller: Caller, operation: SessionOperation, call: RelayedCall): Promise<SessionAnswer> {
    const { deadline } = call;
    const attempt = (callee: Callee): Promise<SessionAnswer> => {
      let session = this.#sessions.get(caller);
      if (session?.isOpen !== true || session.callee.connection !== callee.connection) {
        session = new RelaySession(callee, this.#metadataFor(caller));
        this.#sessions.set(caller, session);
      }
      const answer = session.operate(operation, deadline, traceMetadata(call));
      return sessionReads.has(operation.kind) ? answer.catch(rejectAsRead) : answer;
    };
    return this.#counted(caller, () => this.#voters.run({ deadline, isCancelled: () => call.isClosed(), attempt }));
  }

  /** Runs a unary RPC or a REST request on a voter. Rejects with a ServiceError. */
  async call<Output>(caller: Caller, relayed: RelayedRequest<Output>, call: RelayedCall): Promise<Output> {
    const { form, request, isRead } = relayed;
    if (request.length > requestBytesMax) throw tooLarge(request.length);
    const { deadline, signal } = call;
    const metadata = { ...this.#metadataFor(caller), ...traceMetadata(call) };
    const attempt = async (callee: Callee): Promise<Buffer> => {
      const timeoutMs = deadline - callee.clock.now();
      const sent = callUnary(callee, services.Standby.Call, { form, request }, timeoutMs, metadata);
      signal?.addEventListener("abort", sent.cancel);
      if (signal !== undefined) this.#blocking.add(sent);
      try {
        return (await sent.response).response;
      } catch (error) {
        throw isRead ? asRead(error) : error;
      } finally {
        signal?.removeEventListener("abort", sent.cancel);
        this.#blocking.delete(sent);
      }
    };
    const isCancelled = (): boolean => signal?.aborted === true || call.isClosed();
    return relayed.decode(await this.#counted(caller, () => this.#voters.run({ deadline, isCancelled, attempt })));
  }

  /** Runs a streaming RPC on a voter, until either side ends it. Rejects with a ServiceError. */
  async stream(caller: Caller, path: string, client: Downstream, isRead: boolean): Promise<void> {
    const { clock, requestTimeoutMs } = this.#node;
    const metadata = this.#metadataFor(caller);
    const endsAt = clock.now() + client.timeoutMs;
    let hasStarted = false;
    const attempt = (callee: Callee): Promise<void> =>
      pipeStream(callee, { path, timeoutMs: endsAt - clock.now(), metadata }, client, () => {
        hasStarted = true;
      }).catch((error: unknown) => {
        throw isRead ? asRead(error) : error;
      });
    const deadline = Math.min(endsAt, clock.now() + requestTimeoutMs);
    await this.#counted(caller, () =>
      this.#voters.run({ deadline, isCancelled: () => client.signal.aborted, attempt, mayRepeat: () => !hasStarted }),
    );
  }

  /** Reads the users register linearizably, through a voter. */
  readUsers(deadline: number): Promise<Current | undefined> {
    return this.#voters.readUsers(deadline);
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
    this.#voters.stop();
  }

  /** Closes all connections immediately. */
  close(): void {
    this.stop();
    this.#voters.stop(true);
  }

  #metadataFor(caller: Caller): Metadata {
    return relayMetadata(this.#node.access(), caller);
  }

  async #counted<Result>(caller: Caller, run: () => Promise<Result>): Promise<Result> {
    // A call takes at most one hop, so nodes that disagree about their roles cannot pass it around.
    if (caller instanceof RelayedClient) throw new ServiceError("NOT_READY", `${this.#node.name} is not a voter`);
    if (this.#isDraining) throw new ServiceError("DRAINING", `${this.#node.name} is shutting down`);
    if (this.#pending >= relayedCallsMax) {
      const message = `${this.#node.name} is already relaying ${relayedCallsMax} calls; send fewer at a time`;
      throw new ServiceError("OVERLOADED", message, { limit: String(relayedCallsMax) });
    }
    this.calls++;
    this.#pending++;
    try {
      return await run();
    } finally {
      this.#pending--;
    }
  }
}

/**
 * Converts an unknown outcome to a retryable error. A read without a response has changed nothing, so it may move to
 * another voter.
 */
function asRead(error: unknown): unknown {
  const isLost = error instanceof ServiceError && error.reason === "OUTCOME_UNKNOWN";
  return isLost ? new ServiceError("NO_QUORUM", error.message) : error;
}

function rejectAsRead(error: unknown): never {
  throw asRead(error);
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
