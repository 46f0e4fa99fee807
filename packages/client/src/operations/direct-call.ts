import type { SessionAnswer, SessionHeader, SessionOperation } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer } from "../connection/method.ts";
import { type Unanswered, SessionCall } from "../connection/session-call.ts";
import type { Session } from "../connection/session.ts";
import type { Answered } from "../connection/unary-call.ts";
import type { Kind } from "../failure.ts";

/** The endpoint and result of an attempt. `answer` is undefined if nothing could be sent. */
export interface Attempted {
  readonly endpoint: Endpoint;
  readonly answer: Answer<Answered> | undefined;
}

/** The callbacks through which a {@link DirectCall} reports its result. */
export interface DirectCallOwner {
  /** Records the response header. Returns false if the node belongs to another cluster. */
  isOurs(endpoint: Endpoint, header: SessionHeader | null): boolean;
  /** Completes the operation with its response. */
  done(call: DirectCall, answer: SessionAnswer): void;
  /** Continues with the general retry loop after a failed or inconclusive attempt. */
  goOn(call: DirectCall, attempt: Attempted): void;
}

/** The name and validated options of an operation. */
export interface Asked {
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
  readonly asked: Asked;
  readonly resolve: (answer: SessionAnswer) => void;
  readonly reject: (error: unknown) => void;
  private readonly owner: DirectCallOwner;
  private readonly endpoint: Endpoint;
  private abort: (() => void) | undefined;

  constructor(
    owner: DirectCallOwner,
    operation: SessionOperation,
    kind: Kind,
    asked: Asked,
    endpoint: Endpoint,
    resolve: (answer: SessionAnswer) => void,
    reject: (error: unknown) => void,
  ) {
    super(operation, kind);
    this.owner = owner;
    this.asked = asked;
    this.endpoint = endpoint;
    this.resolve = resolve;
    this.reject = reject;
  }

  /** Sends the operation on a session. It is abandoned after `limitMs` or when the signal is aborted. */
  begin(session: Session, limitMs: number): void {
    const { signal } = this.asked;
    if (signal !== undefined) {
      this.abort = () => session.stop(this);
      onAbort(signal, this.abort);
    }
    session.send(this, limitMs);
  }

  answered(answer: SessionAnswer, header: SessionHeader | null): void {
    this.unlisten();
    const { owner, endpoint } = this;
    if (owner.isOurs(endpoint, header)) owner.done(this, answer);
    else owner.goOn(this, { endpoint, answer: { kind: "answered", response: { answer, header } } });
  }

  failed(why: Unanswered): void {
    this.unlisten();
    this.owner.goOn(this, { endpoint: this.endpoint, answer: why.kind === "unsupported" ? undefined : why });
  }

  private unlisten(): void {
    const { signal } = this.asked;
    if (signal !== undefined && this.abort !== undefined) offAbort(signal, this.abort);
  }
}
