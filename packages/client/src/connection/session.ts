import { WireWriter, elementsMax, elementsOf, operatePath, readResponses, writeRequest } from "@quorate/protos/calls";
import type { ReceivedResponse, SessionAnswer, SessionFailure, SessionHeader } from "@quorate/protos/contract";
import type { Platform, Timer } from "../platform.ts";
import { createFailure, type Call, type CallEvents, type Ended, nodeTimeoutMs, postponedDeadline } from "./call.ts";
import type { CallMetadata, Connection } from "./transport.ts";
import {
  pingAfterMs,
  proxiedStreamBytesMax,
  proxiedStreamMsMax,
  requestBytesMax,
  sessionIdleMs,
  sessionMessageBytesMax,
  silenceMs,
  sweepMs,
  timeoutMsMax,
} from "../limits.ts";
import { CallbackCall, type SessionCall } from "./session-call.ts";
import { status } from "../status.ts";
import { traceHeadersOf } from "./tracing.ts";

/** The prefix of a gRPC message: a compression flag and the length. */
const frameHeaderBytes = 5;
/** The minimum number of calls between two copies of the map of pending calls. */
const callsPerRenewal = 256;
/** Encodes requests only to measure them. */
const scratch = new WireWriter();

/** The events that a session reports to its endpoint. */
export interface SessionEvents {
  /** Called when a message arrives from the node. */
  heard(): void;
  /** No message has arrived for `silenceMs` since a write was sent. */
  silent(): void;
  /** No message has arrived for `pingAfterMs` although a response is pending, so the connection may be dead. */
  doubted(): void;
  /** Called when the node reports that it forwards most of its writes to the member with this URL. */
  hinted(ownerUrl: string): void;
  /** The node is about to stop. */
  draining(): void;
  /** The session accepts no more calls, but pending calls may still complete. */
  closed(): void;
  /** Returns the session for calls that no longer fit into this one. */
  successor(): Session;
  /** The stream has ended, and the remaining calls are about to fail. Invoked once, after `closed`. */
  ended(how: "ok" | "broken" | "unsupported"): void;
}

/** The client side of one `Session.Operate` stream. All calls of one event loop turn are sent in one message. */
export class Session {
  private readonly platform: Platform;
  private readonly connection: Connection;
  private readonly events: SessionEvents;
  private readonly stream: Call;
  private readonly writer = new WireWriter();
  private calls = new Map<number, SessionCall>();
  /** The value of `nextId` when `calls` was created. */
  private renewedAtId = 0;
  /** The calls that have not been written to the stream, including cancelled ones. */
  private queue: SessionCall[] = [];
  /** The number of requests and transaction elements in `writer`. */
  private elements = 0;
  private nextId = 1;
  /** An upper bound of the stream's size once the queue is written. */
  private streamBytes = 0;
  private scheduled = false;
  private blocked = false;
  private state: "open" | "closed" | "ended" = "open";
  private readonly openedAt: number;
  private usedAt: number;
  private lastMessageAt: number = Number.NEGATIVE_INFINITY;
  private timer: Timer | undefined;
  private livenessTimer: Timer | undefined;
  private withdrawHedge: (() => void) | undefined;
  private wakeAt: number = Number.POSITIVE_INFINITY;

  constructor(platform: Platform, connection: Connection, events: SessionEvents, metadata?: CallMetadata) {
    this.platform = platform;
    this.openedAt = platform.now();
    this.usedAt = this.openedAt;
    this.connection = connection;
    this.events = events;
    const streamEvents: CallEvents = {
      arriving: () => this.withdrawHedge?.(),
      message: (bytes) => this.receive(bytes),
      drained: () => {
        this.blocked = false;
        this.flush();
      },
      ended: (how) => this.handleStreamEnd(how),
    };
    this.stream = connection.call(operatePath, undefined, streamEvents, metadata);
    this.blocked = this.stream.startsBlocked === true;
    this.scheduleTimeoutCheck(this.usedAt + sessionIdleMs);
  }

  /** Whether the session accepts new calls. */
  get isOpen(): boolean {
    return this.state === "open";
  }

  /**
   * Queues a call that times out after `limitMs`, or as late as `limitMsMax` while data keeps arriving. The call never
   * completes synchronously.
   */
  send(call: SessionCall, limitMs: number, limitMsMax: number = limitMs): void {
    if (this.connection.isProxied && !this.reserveCapacity(call))
      return this.moveToNextSession(call, limitMs, limitMsMax);
    this.usedAt = this.platform.now();
    call.id = this.nextId++;
    call.beganAt = this.usedAt;
    call.deadline = this.usedAt + limitMs;
    call.deadlineMax = this.usedAt + limitMsMax;
    this.calls.set(call.id, call);
    this.queue.push(call);
    this.livenessTimer ??= this.scheduleLivenessCheck();
    const next = call.kind === "write" ? Math.min(limitMs, silenceMs) : limitMs;
    if (this.usedAt + next < this.wakeAt) this.scheduleTimeoutCheck(this.usedAt + next);
    if (this.scheduled || this.blocked) return;
    this.scheduled = true;
    this.platform.defer(() => {
      this.scheduled = false;
      this.rebuildCallMap();
      this.flush();
    });
  }

  /** Cancels a call. */
  stop(call: SessionCall): void {
    if (call.movedTo !== undefined && call.movedTo !== this) call.movedTo.stop(call);
    else if (this.removeCall(call)) call.onFailure({ kind: "stopped", sent: call.sent });
  }

  /** Cancels all calls and the stream. */
  stopAll(): void {
    for (const call of this.calls.values()) this.stop(call);
    this.stream.cancel();
  }

  /**
   * Sends the pending reads on a new session as well. The first response wins. If a large one begins to arrive here, its
   * copy would take half of the link (R87), so the other session ends unless it has further calls.
   */
  hedgeReads(other: Session, onWithdrawn: () => void): void {
    const time = this.platform.now();
    for (const call of this.calls.values()) {
      if (call.kind !== "read" || call.deadline <= time) continue;
      const onResponse = (answer: SessionAnswer, header: SessionHeader | null): void => {
        if (this.removeCall(call)) call.onResponse(answer, header);
      };
      // A failure of the duplicate is ignored, because the original call has its own timeout.
      other.send(
        new CallbackCall(call.operation, call.kind, { onResponse, onFailure: () => {} }),
        call.deadline - time,
        call.deadlineMax - time,
      );
    }
    const lastId = other.nextId - 1;
    this.withdrawHedge = () => {
      this.withdrawHedge = undefined;
      if (other.calls.size === 0 || other.calls.keys().some((id) => id > lastId)) return;
      other.close();
      other.stopAll();
      onWithdrawn();
    };
  }

  /** Stops accepting calls, and ends the stream once the pending calls have completed. */
  close(): void {
    if (this.state !== "open") return;
    this.state = "closed";
    this.events.closed();
    this.flush();
  }

  /**
   * Whether the call fits into the stream. A proxy resets a stream that exceeds its limit on the size or duration of a
   * request, which leaves the outcome of every pending write unknown. A larger operation gets a stream of its own.
   */
  private reserveCapacity({ operation }: SessionCall): boolean {
    // Calls that were accepted before the proxy was detected have an unknown size.
    if (!this.isOpen || (this.streamBytes === 0 && this.nextId > 1)) return false;
    if (this.platform.now() - this.openedAt >= proxiedStreamMsMax) return false;
    const trace = traceHeadersOf(operation);
    writeRequest(scratch, this.nextId, timeoutMsMax, operation, trace?.traceparent, trace?.tracestate);
    const bytes = scratch.finish().length + frameHeaderBytes;
    if (this.streamBytes > 0 && this.streamBytes + bytes > proxiedStreamBytesMax) return false;
    this.streamBytes += bytes;
    return true;
  }

  private moveToNextSession(call: SessionCall, limitMs: number, limitMsMax: number): void {
    this.close();
    const successor = this.events.successor();
    call.movedTo = successor;
    successor.send(call, limitMs, limitMsMax);
  }

  /**
   * Moves the pending calls to a new Map from time to time. The old tables of a long-lived Map would keep completed
   * calls and their values alive until a full garbage collection.
   */
  private rebuildCallMap(): void {
    if (this.nextId - this.renewedAtId < callsPerRenewal + 2 * this.calls.size) return;
    this.calls = new Map(this.calls);
    this.renewedAtId = this.nextId;
  }

  private flush(): void {
    const { queue, writer } = this;
    const time = this.platform.now();
    let taken = 0;
    while (taken < queue.length && !this.blocked && this.state !== "ended") {
      const call = queue[taken++];
      if (call === undefined || call.isAbandoned) continue;
      const { operation } = call;
      const [start, elements] = [writer.length, elementsOf(operation)];
      // A call that has waited behind an upload still gives the node time to run it.
      call.deadline = Math.max(call.deadline, postponedDeadline(time, call.deadlineMax));
      const nodeMs = nodeTimeoutMs(call.deadline - time);
      const trace = traceHeadersOf(operation);
      writeRequest(writer, call.id, nodeMs, operation, trace?.traceparent, trace?.tracestate);
      this.elements += elements;
      const isFull = writer.length > sessionMessageBytesMax || this.elements > elementsMax;
      if (isFull) this.splitMessage(call, start, elements);
      else call.sent = true;
    }
    this.queue = taken === queue.length ? [] : queue.slice(taken);
    this.write();
    if (this.state === "closed" && this.queue.length === 0) this.stream.end();
  }

  /** Sends the requests before `start`, and begins the next message with the call, which was encoded after them. */
  private splitMessage(call: SessionCall, start: number, elements: number): void {
    const message = this.writer.finish();
    if (start > 0) this.blocked = !this.stream.write(message.subarray(0, start));
    const bytes = message.length - start;
    // The node would end the stream, which leaves the outcomes of all its operations unknown.
    if (bytes > requestBytesMax || elements > elementsMax) {
      this.elements = 0;
      if (this.removeCall(call)) call.onFailure({ kind: "refused", error: tooLargeFailure(bytes, elements) });
      return;
    }
    this.writer.fields(message.subarray(start));
    this.elements = elements;
    call.sent = true;
  }

  private write(): void {
    this.elements = 0;
    if (this.writer.length > 0) this.blocked = !this.stream.write(this.writer.finish());
  }

  private receive(message: Buffer): void {
    this.lastMessageAt = this.platform.now();
    this.events.heard();
    // A decoding error ends the stream, because the responses in the message are lost.
    const { header, responses, draining, ownerUrl } = readResponses(message);
    if (ownerUrl !== undefined) this.events.hinted(ownerUrl);
    for (const response of responses) this.handleResponse(response, header ?? null);
    if (draining) this.handleDraining();
  }

  private handleResponse({ id, result }: ReceivedResponse, header: SessionHeader | null): void {
    const call = this.calls.get(id);
    // The call has expired or was cancelled.
    if (call === undefined) return;
    this.calls.delete(id);
    if (result === undefined)
      call.onFailure({ kind: "refused", error: createFailure(status.INTERNAL, "the node sent an empty response") });
    else if (result.kind !== "error") call.onResponse(result, header);
    else call.onFailure({ kind: "refused", error: result });
  }

  /** Handles a draining node: queued calls are retried elsewhere, and sent calls still get their responses. */
  private handleDraining(): void {
    this.events.draining();
    const queue = this.queue;
    this.queue = [];
    for (const call of queue) if (this.removeCall(call)) call.onFailure({ kind: "unsent" });
    this.close();
  }

  /** Handles the end of the stream. Status OK guarantees that the node started no operation that it did not answer. */
  private handleStreamEnd(how: Ended): void {
    if (this.state === "open") this.events.closed();
    this.state = "ended";
    this.platform.clear(this.timer);
    this.platform.clear(this.livenessTimer);
    const isUnsupported = how.kind === "error" && how.code === status.UNIMPLEMENTED;
    // A node without memory for another session still serves unary calls, such as deletions.
    const isOverLimit =
      how.kind === "error" && how.reason === "OVERLOADED" && how.outcome === "not-applied" && "limit" in how.metadata;
    const calls = [...this.calls.values()];
    this.calls.clear();
    this.events.ended(isUnsupported ? "unsupported" : how.kind === "ok" ? "ok" : "broken");
    for (const call of calls) {
      if (isUnsupported || isOverLimit) call.onFailure({ kind: "unsupported" });
      else call.onFailure(how.kind === "error" && call.sent ? { kind: "refused", error: how } : { kind: "unsent" });
    }
  }

  /** Removes a call. Returns false if it was no longer pending. */
  private removeCall(call: SessionCall): boolean {
    call.isAbandoned = true;
    return this.calls.delete(call.id);
  }

  private scheduleLivenessCheck(): Timer {
    const since = this.platform.now();
    return this.platform
      .setTimeout(() => {
        const isWaiting = this.calls.size > 0;
        this.livenessTimer = isWaiting ? this.scheduleLivenessCheck() : undefined;
        if (isWaiting && this.lastMessageAt < since) this.events.doubted();
      }, pingAfterMs)
      .unref();
  }

  private scheduleTimeoutCheck(at: number): void {
    this.platform.clear(this.timer);
    this.wakeAt = at;
    this.timer = this.platform.setTimeout(() => this.checkTimeouts(), Math.max(0, Math.ceil(at - this.platform.now())));
  }

  /** Runs on the timer that all calls share: expires calls, detects a silent node, and closes an idle session. */
  private checkTimeouts(): void {
    const time = this.platform.now();
    // Expired and cancelled calls must not accumulate while the stream is blocked.
    if (this.blocked) this.queue = this.queue.filter(({ isAbandoned }) => !isAbandoned);
    let next = Math.max(this.usedAt, this.calls.size > 0 ? time : 0) + sessionIdleMs;
    let isSilent = false;
    const isTransferring = this.connection.isTransferring === true;
    // A node answers every request by its timeout, so a response that is late among others is queued behind them.
    const isReceiving = isTransferring || time - this.lastMessageAt < pingAfterMs;
    for (const call of this.calls.values()) {
      if (call.deadline <= time && isReceiving) call.deadline = postponedDeadline(time, call.deadlineMax);
      if (call.deadline <= time) {
        this.removeCall(call);
        call.onFailure(call.sent ? { kind: "late" } : { kind: "unsent" });
        continue;
      }
      next = Math.min(next, call.deadline);
      if (call.kind === "read" || this.lastMessageAt >= call.beganAt) continue;
      const silentAt = call.beganAt + silenceMs;
      if (silentAt > time) next = Math.min(next, silentAt);
      else if (isTransferring) next = Math.min(next, time + silenceMs);
      else isSilent = true;
    }
    if (isSilent) this.events.silent();
    if (this.calls.size === 0 && this.usedAt + sessionIdleMs <= time) this.close();
    else if (this.state !== "ended") this.scheduleTimeoutCheck(Math.max(next, time + sweepMs));
  }
}

function tooLargeFailure(bytes: number, elements: number): SessionFailure {
  const [reason, unit, limit, actual] =
    bytes > requestBytesMax
      ? ["VALUE_TOO_LARGE", "bytes", requestBytesMax, bytes]
      : ["INVALID_ARGUMENT", "comparisons and operations", elementsMax - 1, elements - 1];
  const message = `a request must have at most ${limit} ${unit}, got ${actual}`;
  const metadata = { limit: String(limit), actual: String(actual) };
  return { ...createFailure(status.INVALID_ARGUMENT, message), reason, outcome: "not-applied", metadata };
}
