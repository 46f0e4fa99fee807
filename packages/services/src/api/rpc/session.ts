import { timeoutOf } from "@quorate/primitives";
import {
  type ReceivedRequest,
  type SessionAnswer,
  type SessionResult,
  isMalformed,
  readRequests,
  splitRequests,
} from "@quorate/protos/codecs";
import { smallBytes } from "../../store/admission/cost.ts";
import type { LaneName } from "../../store/admission/gate.ts";
import type { Permit } from "../../store/admission/lane.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { ServiceError, toSessionFailure } from "../../store/base/error.ts";
import { type Stream, fixedLaneOf, malformedError, toWireError } from "../operation.ts";
import { operationFor } from "../operations/session.ts";
import { type Page, type PendingCall, type Pipeline, invalidRequestOperation } from "../pipeline.ts";
import { SessionResponses } from "./session-responses.ts";

/** How many operations of one session run concurrently. The others wait in its backlog. */
const operationsMax = 4_096;

/** The session stops reading while the client leaves this many bytes of responses unread. */
const unreadBytesMax = 4 * 1024 * 1024;

/** The heap of a message in the backlog or of a parked request, apart from its bytes. */
const messageBytes = 1024;

const unsupportedMessage = "the request has no operation that this node supports";

/** One request of a session. It omits the operation, so that a stale reference to the call does not retain a value. */
class SessionCall implements PendingCall<SessionAnswer> {
  readonly session: Session;
  readonly message: Message;
  readonly id: number | string;
  readonly name: string;
  readonly deadline: number;
  readonly startBy: number;
  readonly traceparent: string | undefined;
  readonly tracestate: string | undefined;

  constructor(
    session: Session,
    { id, operation, traceparent, tracestate }: Request,
    message: Message,
    timeoutMs: number,
  ) {
    const { receivedAt } = message;
    this.session = session;
    this.message = message;
    this.id = id;
    this.name = operation?.kind ?? "unknown";
    this.deadline = receivedAt + timeoutMs;
    this.startBy = receivedAt + timeoutMs / 2;
    this.traceparent = traceparent;
    this.tracestate = tracestate;
  }

  resolve(answer: SessionAnswer): void {
    this.session.respond(this, answer);
  }

  reject(error: ServiceError): void {
    this.session.respond(this, toWireError(this.session.context, this.name, error));
  }

  isClosed(): boolean {
    return this.session.isEnded;
  }

  holdBack(lane: LaneName): () => void {
    return this.session.holdBack(lane);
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
  readonly #stopAnnouncing: () => void;
  #running = 0;
  /** The page that the next request of this message may join, until the queue has been processed. */
  #open: { readonly message: Message; readonly page: Page } | undefined;
  /** The requests that wait in a long queue, by lane. No later request of that lane starts before them. */
  readonly #holds = { control: 0, keys: 0, machines: 0 };
  /** The requests for state machines that are held back. Others pass them, because machine code can be slow (R30). */
  readonly #parked: { readonly request: Request; readonly message: Message; readonly permit: Permit }[] = [];
  /** The state of the request stream. An error means that a message could not be decoded. */
  #input: "open" | "ended" | Error = "open";

  constructor(pipeline: Pipeline, context: RequestContext, stream: Stream<Buffer, Buffer>) {
    this.context = context;
    this.ended = this.#ending.promise;
    this.#pipeline = pipeline;
    this.#stream = stream;
    this.#responses = new SessionResponses(context, stream, () => this.#processQueue());
    this.#stopAnnouncing = context.relay.onTransfer(() => this.#running > 0 && this.#responses.announceProgress());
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
    this.#discardBacklog();
    this.#pipeline.abandon((call) => call instanceof SessionCall && call.session === this);
    this.#end();
  }

  respond({ id, message }: SessionCall, result: SessionResult): void {
    this.#running--;
    releaseUse(message);
    try {
      this.#responses.add(id, result);
    } catch (error) {
      // An internal error tells the client that the outcomes of its pending requests are unknown (R16, R28).
      this.#responses.discard();
      this.#end(new Error("failed to encode a session response", { cause: error }));
    }
    if (!this.#requests.isEmpty || this.#parked.length > 0 || this.#input !== "open") this.#processQueue();
  }

  holdBack(lane: LaneName): () => void {
    this.#holds[lane]++;
    return () => {
      this.#holds[lane]--;
      this.context.clock.defer(() => this.#processQueue());
    };
  }

  #receive(message: Buffer): void {
    if (this.isEnded || this.#input !== "open") return;
    const { gate, clock } = this.context;
    try {
      if (isMalformed(message)) throw message.malformed;
      // The session keeps reading, because a request that waited in the connection would seem to have all its time left.
      // A large message has been admitted already.
      if (this.#requests.isEmpty || gate.isReceiving || message.length > smallBytes)
        this.#requests.add(message, clock.now(), gate);
      else
        for (const { id } of decodeOnDemand(splitRequests(message)))
          this.#responses.add(id, toSessionFailure(gate.refuseMessage()));
    } catch (error) {
      // No request of this message has started; earlier ones are still answered.
      this.#input = error as Error;
    }
    this.#processQueue();
  }

  /** Starts queued requests, applies backpressure, and ends the stream after the last response. */
  #processQueue(): void {
    if (this.isEnded) return;
    while (!this.#isFull() && this.#holds.machines === 0 && this.#unpark(this.#start));
    // A parked request is decoded, so it takes memory beyond its message.
    const mayTake = (): boolean => !this.#isFull() && (this.#parked.length === 0 || this.context.gate.isReceiving);
    while (mayTake() && this.#requests.take(this.#startOrPark));
    this.#open = undefined;
    if (this.#responses.unreadBytes >= unreadBytesMax) return this.#stream.pause();
    if (this.#input === "open") this.#stream.resume();
    else if (this.#running === 0) this.#end(this.#input === "ended" ? undefined : malformedError(this.#input));
  }

  #isFull(): boolean {
    return this.#holds.keys > 0 || this.#running >= operationsMax || this.#responses.unreadBytes >= unreadBytesMax;
  }

  readonly #startOrPark = (request: Request, message: Message): void => {
    const isHeld = this.#holds.machines > 0 || this.#parked.length > 0;
    if (!isHeld || laneOf(request) !== "machines") return this.#start(request, message);
    message.uses++;
    this.#parked.push({ request, message, permit: this.context.gate.retain(messageBytes) });
  };

  /** Passes the oldest parked request to `start`. Returns false if there is none. */
  #unpark(start: (request: Request, message: Message) => void): boolean {
    const oldest = this.#parked.shift();
    if (oldest === undefined) return false;
    start(oldest.request, oldest.message);
    oldest.permit.release();
    releaseUse(oldest.message);
    return true;
  }

  readonly #start = (request: Request, message: Message): void => {
    const { operation, malformed, timeoutMs } = request;
    // Under overload most requests end here, which must cost far less than running them.
    const lane = laneOf(request);
    const refusal = lane === undefined || lane === "control" ? undefined : this.context.gate.refuseIfFull(lane);
    if (refusal !== undefined) return this.#responses.add(request.id, toSessionFailure(refusal));
    const clientMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : timeoutMs;
    const call = new SessionCall(this, request, message, timeoutOf(this.context.requestTimeoutMs, clientMs));
    message.uses++;
    this.#running++;
    if (operation === undefined) {
      const error = malformed ?? new ServiceError("INVALID_ARGUMENT", unsupportedMessage);
      return void this.#pipeline.start(this.context, invalidRequestOperation, malformedError(error), call);
    }
    const open = this.#open?.message === message ? this.#open.page : undefined;
    const page = this.#pipeline.start(this.context, operationFor(operation), operation, call, open);
    if (page !== open) this.#open = { message, page };
  };

  #discardBacklog(): void {
    this.#requests.clear();
    while (this.#unpark(() => {}));
  }

  /** Ends the session. Requests that are still running complete without a response. */
  #end(error?: Error): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.#stopAnnouncing();
    this.#responses.end();
    this.#discardBacklog();
    if (error === undefined) this.#ending.resolve();
    else this.#ending.reject(error);
  }
}

interface Request extends Omit<ReceivedRequest, "id"> {
  readonly id: number | string;
  /** Why the request could not be decoded. */
  readonly malformed?: Error;
}

function laneOf({ operation }: Request): LaneName | undefined {
  return operation && fixedLaneOf(operationFor(operation));
}

interface Message {
  readonly receivedAt: number;
  /** Values are views of their message, so it stays in memory while the backlog or any of its requests uses it. */
  readonly permit: Permit;
  uses: number;
}

function releaseUse(message: Message): void {
  if (--message.uses === 0) message.permit.release();
}

/**
 * The requests of a session that have not started. Most of them stay encoded, because a small request takes ten times
 * its size on the heap, and every session of an overloaded node has a backlog.
 */
class SessionRequests {
  readonly #backlog: { readonly message: Message; readonly requests: Iterator<Request, undefined> }[] = [];

  get isEmpty(): boolean {
    return this.#backlog.length === 0;
  }

  /** Throws, and adds nothing, if the message cannot be split into requests with ids. */
  add(bytes: Buffer, receivedAt: number, gate: RequestContext["gate"]): void {
    const parts = splitRequests(bytes);
    const requests = parts.length === 1 && this.isEmpty ? decode(bytes).values() : decodeOnDemand(parts);
    this.#backlog.push({
      message: { receivedAt, permit: gate.retain(messageBytes + bytes.length), uses: 1 },
      requests,
    });
  }

  /** Passes the oldest request to `start`. Returns false if there is none. */
  take(start: (request: Request, message: Message) => void): boolean {
    for (let [oldest] = this.#backlog; oldest !== undefined; [oldest] = this.#backlog) {
      const { value: request } = oldest.requests.next();
      if (request !== undefined) {
        start(request, oldest.message);
        return true;
      }
      this.#backlog.shift();
      releaseUse(oldest.message);
    }
    return false;
  }

  clear(): void {
    for (const { message } of this.#backlog.splice(0)) releaseUse(message);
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
