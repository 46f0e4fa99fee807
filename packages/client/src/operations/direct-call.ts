import type { SessionAnswer, SessionHeader, SessionOperation } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { CallResult } from "../connection/method.ts";
import { type CallFailure, SessionCall } from "../connection/session-call.ts";
import type { Session } from "../connection/session.ts";
import type { OperationResponse } from "../connection/unary-call.ts";
import type { OperationKind } from "../classify-failure.ts";

/** The callbacks through which a {@link DirectCall} reports its result. */
export interface DirectCallOwner {
  /** Records the response header. Returns false if the node belongs to another cluster. */
  verifyCluster(endpoint: Endpoint, header: SessionHeader | null): boolean;
  /** Completes the operation with its response. */
  complete(call: DirectCall, answer: SessionAnswer): void;
  /**
   * Passes the operation to the retry loop after its first attempt has failed. `answer` is undefined if nothing could
   * be sent.
   */
  continueWithRetries(call: DirectCall, endpoint: Endpoint, answer: CallResult<OperationResponse> | undefined): void;
}

/** The name and validated options of an operation. */
export interface ResolvedOptions {
  /** The operation's name in messages. */
  readonly name: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * The fast path: the first attempt of an operation, on the preferred endpoint or the owner of its key. Most operations
 * need nothing more, so it allocates no promises, timers or signals of its own.
 */
export class DirectCall extends SessionCall {
  readonly options: ResolvedOptions;
  readonly resolve: (answer: SessionAnswer) => void;
  readonly reject: (error: unknown) => void;
  private readonly owner: DirectCallOwner;
  private readonly endpoint: Endpoint;
  private abort: (() => void) | undefined;

  constructor(
    owner: DirectCallOwner,
    operation: SessionOperation,
    kind: OperationKind,
    options: ResolvedOptions,
    endpoint: Endpoint,
    resolve: (answer: SessionAnswer) => void,
    reject: (error: unknown) => void,
  ) {
    super(operation, kind);
    this.owner = owner;
    this.options = options;
    this.endpoint = endpoint;
    this.resolve = resolve;
    this.reject = reject;
  }

  /** Sends the operation on a session. It is abandoned after `limitMs` without a transfer, or when the signal is aborted. */
  start(session: Session, limitMs: number): void {
    const { signal } = this.options;
    if (signal !== undefined) {
      const abort = (): void => session.stop(this);
      this.abort = abort;
      onAbort(signal, abort);
    }
    session.send(this, limitMs, this.options.timeoutMs);
  }

  onResponse(answer: SessionAnswer, header: SessionHeader | null): void {
    this.removeAbortListener();
    const { owner, endpoint } = this;
    if (owner.verifyCluster(endpoint, header)) owner.complete(this, answer);
    else owner.continueWithRetries(this, endpoint, { kind: "answered", response: { answer, header } });
  }

  onFailure(why: CallFailure): void {
    this.removeAbortListener();
    this.owner.continueWithRetries(this, this.endpoint, why.kind === "unsupported" ? undefined : why);
  }

  private removeAbortListener(): void {
    if (this.abort !== undefined) offAbort(this.options.signal, this.abort);
  }
}
