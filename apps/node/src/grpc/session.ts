import type { ServerDuplexStream } from "@grpc/grpc-js";
import { type SessionAnswer, type SessionOperation, type SessionResult, readRequests } from "@quorate/protos/contract";
import { smallBytes } from "@quorate/services/base/byte-budget";
import { graceMs, overdueError, timeoutOf } from "@quorate/services/base/deadline";
import { ServiceError } from "@quorate/services/base/error";
import { errorResponse, malformedError } from "./adapter.ts";
import { operateFor } from "@quorate/services/api/operation";
import { bytesOf, failureOf } from "@quorate/services/api/operate";
import { warnOfMissingField } from "./private-fields.ts";
import { Responses } from "./responses.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** How many operations of one stream run at a time. The rest of a message waits, and nothing more is read. */
const operationsMax = 4_096;

/** The same for bytes of answers that the caller has not taken yet. */
const unreadBytesMax = 4 * 1024 * 1024;

/** One request that was taken. */
interface Taken {
  readonly id: number;
  /** Undefined for one that this node does not know, and once it is answered: a set that is rebuilt holds on to it. */
  operation: SessionOperation | undefined;
  /** A time of the node's clock. */
  readonly deadline: number;
  /** The caller's span, if it told one. */
  readonly traceparent: string | undefined;
  readonly tracestate: string | undefined;
  /** What it has of the memory for large values. */
  heldBytes: number;
}

/** The node's end of one `Session.Operate` stream: runs what arrives, side by side, and answers everything it took. */
export class Session {
  readonly #node: RequestContext;
  readonly #call: ServerDuplexStream<Buffer, Buffer>;
  readonly #responses: Responses;
  readonly #onEnded: (session: Session) => void;
  /** Taken and not started, from the position on. */
  #waiting: readonly Taken[] = [];
  #next = 0;
  readonly #running = new Set<Taken>();
  #isSweeping = false;
  /** Whether one of them waits for memory. Nothing is begun behind it. */
  #isHeldUp = false;
  /** No more requests come: the caller ended its side, or what it sent cannot be read. */
  #input: "open" | "ended" | Error = "open";
  #ended = false;

  /** `onEnded` is called once. */
  constructor(node: RequestContext, call: ServerDuplexStream<Buffer, Buffer>, onEnded: (session: Session) => void) {
    this.#node = node;
    this.#call = call;
    this.#onEnded = onEnded;
    this.#responses = new Responses(node, call, () => this.#goOn());
    readOneAhead(node, call);
    // Without a listener an error of the stream would end the process.
    call.on("error", (error) => {
      node.log.debug({ err: error, method: call.getPath() }, "a stream broke");
      this.#end();
    });
    call.on("cancelled", () => this.#end());
    call.on("data", (message: Buffer) => this.#receive(message));
    call.on("end", () => {
      if (this.#input === "open") this.#input = "ended";
      this.#goOn();
    });
  }

  /** Tells the caller to go elsewhere. What it sends all the same is answered. */
  drain(): void {
    this.#responses.sayDraining();
  }

  /** Takes nothing more, and ends once all that was taken is answered, if its caller is no user any more. */
  look(): void {
    const { caller } = this.#node;
    if (caller.rights !== undefined || this.#input !== "open") return;
    this.#input = "ended";
    this.#goOn();
  }

  /** Ends the stream, after everything that was started has some answer: what has none was not started. */
  close(): void {
    if (this.#ended) return;
    this.#waiting = [];
    for (const taken of this.#running) this.#fail(taken, overdueError());
    // The last answer may have been what the caller's end waited for.
    if (this.#ended) return;
    this.#responses.end();
    this.#call.end();
    this.#end();
  }

  #receive(message: Buffer): void {
    if (this.#ended || this.#input !== "open") return;
    const { clock, requestTimeoutMs } = this.#node;
    const time = clock.now();
    try {
      const taken = readRequests(message).map(({ id, timeoutMs, operation, traceparent, tracestate }) => {
        const callerMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : timeoutMs;
        return {
          id,
          operation,
          traceparent,
          tracestate,
          heldBytes: 0,
          deadline: time + timeoutOf(requestTimeoutMs, callerMs),
        };
      });
      // After a pause one more message may come that was under way.
      this.#waiting = this.#next < this.#waiting.length ? [...this.#waiting.slice(this.#next), ...taken] : taken;
      this.#next = 0;
    } catch (error) {
      // None of its requests was started; those before it are still answered.
      this.#input = error as Error;
    }
    this.#goOn();
  }

  /** Starts what may be started, reads on or not, and ends the stream when all is said. */
  #goOn(): void {
    if (this.#ended) return;
    while (this.#next < this.#waiting.length && !this.#isFull()) {
      const taken = this.#waiting[this.#next++];
      if (taken !== undefined) this.#start(taken);
    }
    if (this.#next < this.#waiting.length || this.#isFull()) {
      this.#call.pause();
      return;
    }
    this.#waiting = [];
    this.#next = 0;
    if (this.#input === "open") this.#call.resume();
    else if (this.#running.size === 0) this.#finish(this.#input);
  }

  #isFull(): boolean {
    return this.#isHeldUp || this.#running.size >= operationsMax || this.#responses.unreadBytes >= unreadBytesMax;
  }

  #start(taken: Taken): void {
    const { operation, deadline } = taken;
    this.#running.add(taken);
    this.#node.inFlight.begin();
    if (!this.#isSweeping) this.#sweepLater();
    const running = operation === undefined ? Promise.reject(noOperation()) : this.#run(taken, operation, deadline);
    running.then(
      (answer) => this.#answer(taken, answer),
      (error: unknown) => this.#fail(taken, error),
    );
  }

  /** Runs it as soon as the node has memory for what it brings. */
  #run(taken: Taken, operation: SessionOperation, deadline: number): Promise<SessionAnswer> {
    const bytes = bytesOf(operation);
    if (bytes <= smallBytes) return this.#operate(taken, operation, deadline);
    const admission = this.#node.arriving.take(bytes, deadline);
    const run = (): Promise<SessionAnswer> => {
      taken.heldBytes = bytes;
      return this.#operate(taken, operation, deadline);
    };
    return admission === undefined ? run() : this.#hold(taken, bytes, admission).then(run);
  }

  #operate(taken: Taken, operation: SessionOperation, deadline: number): Promise<SessionAnswer> {
    const node = this.#node;
    if (node.tracing === undefined) return operateFor(node, operation, deadline);
    return node.tracing.serve(operation.kind, taken, () => operateFor(node, operation, deadline));
  }

  async #hold(taken: Taken, bytes: number, admission: Promise<void>): Promise<void> {
    this.#isHeldUp = true;
    try {
      await admission;
    } finally {
      this.#isHeldUp = false;
      this.#node.clock.defer(() => this.#goOn());
    }
    if (!this.#ended && this.#running.has(taken)) return;
    this.#node.arriving.give(bytes);
    throw overdueError();
  }

  #answer(taken: Taken, result: SessionResult): void {
    // What is overdue was answered already.
    if (!this.#running.delete(taken)) return;
    if (taken.heldBytes > 0) this.#node.arriving.give(taken.heldBytes);
    this.#node.inFlight.end();
    taken.operation = undefined;
    this.#responses.add(taken.id, result);
    if (this.#call.isPaused() || this.#input !== "open") this.#goOn();
  }

  #fail(taken: Taken, thrown: unknown): void {
    this.#answer(taken, failureOf(this.#node, taken.operation?.kind, thrown));
  }

  #sweepLater(): void {
    this.#isSweeping = this.#running.size > 0;
    if (this.#isSweeping) this.#node.clock.after(graceMs, () => this.#sweep());
  }

  /** The replica gives up in time by itself; this is for the case that it does not. */
  #sweep(): void {
    const overdueBefore = this.#node.clock.now() - graceMs;
    for (const taken of this.#running) if (taken.deadline < overdueBefore) this.#fail(taken, overdueError());
    this.#sweepLater();
  }

  #finish(input: "ended" | Error): void {
    this.#responses.end();
    if (input === "ended") this.#call.end();
    else this.#call.emit("error", errorResponse(this.#node, this.#call.getPath(), malformedError(input)));
    this.#end();
  }

  /** From now on nothing is answered; what runs is only counted until it is done. */
  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#responses.drop();
    this.#waiting = [];
    // Without a reader the stream would never notice its end.
    this.#call.resume();
    this.#onEnded(this);
  }
}

function noOperation(): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", "the request has no operation that this node knows");
}

/**
 * A stream of objects reads sixteen ahead while it is paused, and each may have a megabyte. What is not read stays with its
 * sender. Streams have an option for it, which the library does not pass on.
 */
function readOneAhead(node: RequestContext, call: ServerDuplexStream<Buffer, Buffer>): void {
  const { _readableState: state } = call as unknown as { readonly _readableState?: { highWaterMark: number } };
  if (state !== undefined) state.highWaterMark = 1;
  if (call.readableHighWaterMark !== 1) warnOfMissingField(node, "the read-ahead of a Node.js stream");
}
