import {
  type ReceivedRequest,
  type SessionAnswer,
  type SessionResult,
  readRequests,
  splitRequests,
} from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { timeoutOf } from "../../store/base/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import { isPriorityCall } from "../../store/base/priority.ts";
import { type Stream, malformedError, toWireError } from "../operation.ts";
import { operationFor, requestSizeOf } from "../operations/session.ts";
import { type PendingCall, type Pipeline, invalidRequestOperation } from "../pipeline.ts";
import { SessionResponses } from "./session-responses.ts";

/** How many operations of one session run concurrently. At the limit, the session stops reading. */
export const operationsMax = 4_096;

/** The session also stops reading while the client leaves this many bytes of responses unread. */
const unreadBytesMax = 4 * 1024 * 1024;

/** One request of a session. It omits the operation, so that a stale reference to the call does not retain a value. */
class SessionCall implements PendingCall<SessionAnswer> {
  readonly session: Session;
  readonly id: number | string;
  readonly name: string;
  readonly bytes: number;
  readonly deadline: number;
  readonly startBy: number;
  readonly traceparent: string | undefined;
  readonly tracestate: string | undefined;

  constructor(
    session: Session,
    { id, operation, traceparent, tracestate }: Request,
    receivedAt: number,
    timeoutMs: number,
  ) {
    this.session = session;
    this.id = id;
    this.name = operation?.kind ?? "unknown";
    this.bytes = operation === undefined ? 0 : requestSizeOf(operation);
    this.deadline = receivedAt + timeoutMs;
    this.startBy = receivedAt + timeoutMs / 2;
    this.traceparent = traceparent;
    this.tracestate = tracestate;
  }

  resolve(answer: SessionAnswer): void {
    this.session.respond(this.id, answer);
  }

  reject(error: ServiceError): void {
    this.session.respond(this.id, toWireError(this.session.context, this.name, error));
  }

  isClosed(): boolean {
    return this.session.isEnded;
  }

  waitsForMemory(admission: Promise<void>): void {
    this.session.blockUntil(admission);
  }
}

/** The server's end of one `Session.Operate` stream. It runs requests concurrently and answers every request that it starts. */
export class Session {
  readonly context: RequestContext;
  /** Settles when the stream must end. Rejects if a message cannot be split into requests with ids. */
  readonly ended: Promise<void>;
  isEnded = false;
  readonly #pipeline: Pipeline;
  readonly #stream: Stream<Buffer, Buffer>;
  readonly #requests = new SessionRequests();
  readonly #responses: SessionResponses;
  readonly #ending = Promise.withResolvers<void>();
  #running = 0;
  /** Whether a request waits for memory. No later request starts before it. */
  #isBlocked = false;
  #isPaused = false;
  /** The state of the request stream. An error means that a message could not be decoded. */
  #input: "open" | "ended" | Error = "open";

  constructor(pipeline: Pipeline, context: RequestContext, stream: Stream<Buffer, Buffer>) {
    this.context = context;
    this.ended = this.#ending.promise;
    this.#pipeline = pipeline;
    this.#stream = stream;
    this.#responses = new SessionResponses(context, stream, () => this.#processQueue());
    stream.onClose(() => this.#end());
    stream.read(
      (message) => this.#receive(message),
      () => this.endInput(),
    );
  }

  /** Notifies the client that it must move to another node. Requests that still arrive are served. */
  drain(): void {
    this.#responses.announceDraining();
  }

  /** Accepts no more requests, and ends the stream once the accepted ones are answered. */
  endInput(): void {
    if (this.#input === "open") this.#input = "ended";
    this.#processQueue();
  }

  /** Answers every running request and ends the stream, so a request without a response was not started. */
  close(): void {
    this.#requests.clear();
    this.#pipeline.abandon((call) => call instanceof SessionCall && call.session === this);
    this.#end();
  }

  respond(id: number | string, result: SessionResult): void {
    this.#running--;
    try {
      this.#responses.add(id, result);
    } catch (error) {
      // An internal error tells the client that the outcomes of its pending requests are unknown (R16, R28).
      this.#responses.discard();
      this.#end(new Error("failed to encode a session response", { cause: error }));
    }
    if (this.#isPaused || this.#input !== "open") this.#processQueue();
  }

  blockUntil(admission: Promise<void>): void {
    this.#isBlocked = true;
    const unblock = (): void => {
      this.#isBlocked = false;
      this.context.clock.defer(() => this.#processQueue());
    };
    admission.then(unblock, unblock);
  }

  #receive(message: Buffer): void {
    if (this.isEnded || this.#input !== "open") return;
    try {
      this.#requests.add(message, this.context.clock.now());
    } catch (error) {
      // No request of this message has started; earlier ones are still answered.
      this.#input = error as Error;
    }
    this.#processQueue();
  }

  /** Starts queued requests, applies backpressure, and ends the stream after the last response. */
  #processQueue(): void {
    if (this.isEnded) return;
    while (!this.#isFull() && this.#requests.take(this.#start));
    this.#isPaused = this.#isFull();
    if (this.#isPaused) return this.#stream.pause();
    if (this.#input === "open") this.#stream.resume();
    else if (this.#running === 0) this.#end(this.#input === "ended" ? undefined : malformedError(this.#input));
  }

  #isFull(): boolean {
    return this.#isBlocked || this.#running >= operationsMax || this.#responses.unreadBytes >= unreadBytesMax;
  }

  readonly #start = (request: Request, receivedAt: number): void => {
    const { operation, malformed, timeoutMs } = request;
    const clientMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : timeoutMs;
    const { clock, requestTimeoutMs } = this.context;
    const call = new SessionCall(this, request, receivedAt, timeoutOf(requestTimeoutMs, clientMs));
    if (this.#isPaused && clock.now() > call.startBy && !isPriorityCall(call.name)) {
      const detail = "the request was queued for half of its timeout; retry, or send fewer concurrently";
      return this.#responses.add(call.id, toWireError(this.context, call.name, new ServiceError("OVERLOADED", detail)));
    }
    this.#running++;
    if (operation !== undefined) return this.#pipeline.start(this.context, operationFor(operation), operation, call);
    const error =
      malformed === undefined
        ? new ServiceError("INVALID_ARGUMENT", "the request has no operation that this node supports")
        : malformedError(malformed);
    this.#pipeline.start(this.context, invalidRequestOperation, error, call);
  };

  /** Ends the session. Requests that are still running complete without a response. */
  #end(error?: Error): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.#responses.end();
    this.#requests.clear();
    if (error === undefined) this.#ending.resolve();
    else this.#ending.reject(error);
  }
}

interface Request extends Omit<ReceivedRequest, "id"> {
  readonly id: number | string;
  /** Why the request could not be decoded. */
  readonly malformed?: Error;
}

interface Message {
  readonly requests: Iterator<Request, undefined>;
  readonly receivedAt: number;
}

/**
 * The requests of a session that have not started. Most of them stay encoded, because a small request takes ten times
 * its size on the heap, and every session of an overloaded node has a backlog.
 */
class SessionRequests {
  /** There can be several, because a message that was in flight still arrives after a pause. */
  #messages: Message[] = [];

  /** Throws, and adds nothing, if the message cannot be split into requests with ids. */
  add(message: Buffer, receivedAt: number): void {
    const parts = splitRequests(message);
    const requests = parts.length === 1 ? decode(message).values() : decodeOnDemand(parts);
    this.#messages.push({ requests, receivedAt });
  }

  /** Passes the oldest request to `start`. Returns false if there is none. */
  take(start: (request: Request, receivedAt: number) => void): boolean {
    for (let [oldest] = this.#messages; oldest !== undefined; [oldest] = this.#messages) {
      const { value: request } = oldest.requests.next();
      if (request !== undefined) {
        start(request, oldest.receivedAt);
        return true;
      }
      this.#messages.shift();
    }
    return false;
  }

  clear(): void {
    this.#messages = [];
  }
}

function* decodeOnDemand(parts: readonly Buffer[]): Generator<Request, undefined> {
  for (const part of parts) yield* decode(part);
}

function decode(message: Buffer): readonly Request[] {
  const rejected: Request[] = [];
  const requests = readRequests(message, (id, malformed) => {
    rejected.push({ id, malformed, timeoutMs: 0, operation: undefined });
  });
  return rejected.length === 0 ? requests : [...requests, ...rejected];
}
