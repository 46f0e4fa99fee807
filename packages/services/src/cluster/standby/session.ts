import {
  type SessionAnswer,
  type SessionOperation,
  WireWriter,
  operatePath,
  readResponses,
  writeRequest,
} from "@quorate/protos/codecs";
import type { ServiceError } from "../../store/base/error.ts";
import type { ClientCall, Ending, Metadata } from "./port.ts";
import {
  type Callee,
  toCallError,
  outcomeUnknownError,
  requestBytesMax,
  requestTooLargeError,
  startCallTimer,
} from "./unary.ts";

/**
 * A message is sent once it reaches this size, or else at the end of the event loop tick. Together with the largest
 * operation, it must stay within a voter's message limit.
 */
const messageBytesMax = 32 * 1024;
/** A session ends after this long without an operation. */
const idleMs = 1_000;

interface Pending {
  readonly resolve: (response: SessionAnswer) => void;
  readonly reject: (error: ServiceError) => void;
  readonly cancelTimer: () => void;
}

/**
 * One `Session.Operate` stream to a voter, for the operations of one client. It batches them, which costs several times
 * less CPU than one call for each.
 */
export class ProxySession {
  readonly callee: Callee;
  /** Whether the session accepts further operations. */
  isOpen = true;
  readonly #call: ClientCall;
  readonly #writer = new WireWriter();
  readonly #pending = new Map<number, Pending>();
  /** Resolves when the congested connection can accept more data; undefined while it is not congested. */
  #congestion: PromiseWithResolvers<void> | undefined;
  #nextId = 1;
  #cancelIdleTimer: () => void = () => {};

  constructor(callee: Callee, metadata: Metadata) {
    this.callee = callee;
    const events = {
      message: (bytes: Buffer) => this.#receive(bytes),
      drained: () => this.#clearCongestion(),
      ended: (how: Ending) => this.#onEnded(how),
    };
    this.#call = callee.connection.call(operatePath, undefined, events, metadata);
    this.#endWhenIdle(this.#nextId);
  }

  /**
   * Sends an operation to the voter. Rejects with a ServiceError, whose outcome is `not-applied` only if that is
   * certain (R16).
   */
  sendOperation(operation: SessionOperation, deadline: number, trace: Metadata | undefined): Promise<SessionAnswer> {
    const { clock, name } = this.callee;
    const timeoutMs = Math.floor(deadline - clock.now());
    if (!this.isOpen || timeoutMs < 1) return Promise.reject(toCallError({ kind: "unsent" }, name));
    if (this.#congestion !== undefined)
      return this.#congestion.promise.then(() => this.sendOperation(operation, deadline, trace));
    return new Promise((resolve, reject) => {
      const id = this.#nextId++;
      const start = this.#writer.length;
      if (start === 0) clock.defer(() => this.#flush());
      writeRequest(this.#writer, id, timeoutMs, operation, trace?.["traceparent"], trace?.["tracestate"]);
      const bytes = this.#writer.length - start;
      if (bytes > requestBytesMax) {
        // The voter would end the stream, which leaves the outcomes of all its operations unknown.
        this.#flush(start);
        return reject(requestTooLargeError(bytes));
      }
      const cancelTimer = startCallTimer(this.callee, timeoutMs, () => {
        this.#takePending(id)?.reject(outcomeUnknownError(name, "the request timed out"));
        // Operations that wait for a stalled stream move to a new one.
        if (this.#congestion !== undefined) this.#end();
      });
      this.#pending.set(id, { resolve, reject, cancelTimer });
      if (this.#writer.length >= messageBytesMax) this.#flush();
    });
  }

  /** Sends the buffered requests up to the offset `end`, and discards the rest. */
  #flush(end = this.#writer.length): void {
    if (end === 0) return this.#writer.reset();
    if (this.#call.write(this.#writer.finish().subarray(0, end))) return;
    this.#congestion ??= Promise.withResolvers();
  }

  #clearCongestion(): void {
    this.#congestion?.resolve();
    this.#congestion = undefined;
  }

  #receive(message: Buffer): void {
    const { responses, draining } = readResponses(message);
    for (const { id, result } of responses) {
      const pending = this.#takePending(id);
      if (result === undefined)
        pending?.reject(outcomeUnknownError(this.callee.name, "its result is of an unknown kind"));
      else if (result.kind === "error") pending?.reject(toCallError(result, this.callee.name));
      else pending?.resolve(result);
    }
    if (draining) this.#end();
  }

  #takePending(id: number): Pending | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    pending?.cancelTimer();
    return pending;
  }

  #endWhenIdle(lastId: number): void {
    this.#cancelIdleTimer = this.callee.clock.after(idleMs, () => {
      if (this.#nextId === lastId && this.#pending.size === 0) this.#end();
      else this.#endWhenIdle(this.#nextId);
    });
  }

  /** Half-closes the stream. The voter responds to the requests that it has received, and then ends the stream. */
  #end(): void {
    if (!this.isOpen) return;
    this.#flush();
    this.#close();
    this.#call.end();
  }

  #close(): void {
    this.isOpen = false;
    this.#cancelIdleTimer();
    this.#clearCongestion();
  }

  #onEnded(how: Ending): void {
    this.#writer.reset();
    this.#close();
    // A voter that ends a session with OK has responded to every operation that it started.
    const error = toCallError(how.kind === "ok" ? { kind: "unsent" } : how, this.callee.name);
    for (const id of this.#pending.keys()) this.#takePending(id)?.reject(error);
  }
}
