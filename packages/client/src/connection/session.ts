import { WireWriter, operatePath, readResponses, writeRequest } from "@quorate/protos/calls";
import type { ReceivedResponse, SessionAnswer, SessionHeader } from "@quorate/protos/contract";
import { failure } from "./call.ts";
import type { Call, Ended } from "./call.ts";
import type { Connection } from "./transport.ts";
import {
  answerReserveMs,
  doubtMs,
  proxiedStreamBytesMax,
  sessionIdleMs,
  sessionMessageBytesMax,
  silenceMs,
  sweepMs,
  timeoutMsMax,
} from "../limits.ts";
import { SessionCall, sizeOf } from "./session-call.ts";
import { status } from "../status.ts";
import { traceHeadersOf } from "./tracing.ts";
import { now } from "../wait.ts";

/** The prefix of a gRPC message: a compression flag and the length. */
const frameHeaderBytes = 5;
/** Encodes requests only to measure them. */
const scratch = new WireWriter();

/** What a session tells of itself. */
export interface SessionEvents {
  /** A message came. */
  heard(): void;
  /** Nothing was heard since a write was sent, for as long as an endpoint is trusted to be alive. */
  silent(): void;
  /** Nothing came for a while, though an answer is due: the connection may be dead. */
  doubted(): void;
  /** The node is about to stop. */
  draining(): void;
  /** It takes no more calls, but may still answer some. */
  closed(): void;
  /** The session for calls that no longer fit into this one. */
  successor(): Session;
  /** It is over, and all its calls have been told. Called once, after `closed`. */
  ended(how: "ok" | "broken" | "unsupported"): void;
}

/** The client's end of one `Session.Operate` stream. All calls of a tick travel in one message. */
export class Session {
  private readonly connection: Connection;
  private readonly events: SessionEvents;
  private readonly stream: Call;
  private readonly writer = new WireWriter();
  private readonly calls = new Map<number, SessionCall>();
  /** Those of the calls that were not handed to the stream; some of them may have been given up. */
  private queue: SessionCall[] = [];
  private nextId = 1;
  /** An upper bound of the stream's size once the queue is written. */
  private streamBytes = 0;
  private scheduled = false;
  private blocked = false;
  private state: "open" | "closed" | "ended" = "open";
  private usedAt: number = now();
  private heardAt: number = Number.NEGATIVE_INFINITY;
  private timer: NodeJS.Timeout | undefined;
  private doubt: NodeJS.Timeout | undefined;
  private wakeAt: number = Number.POSITIVE_INFINITY;

  constructor(connection: Connection, events: SessionEvents) {
    this.connection = connection;
    this.events = events;
    this.stream = connection.call(operatePath, undefined, {
      message: (bytes) => this.receive(bytes),
      drained: () => {
        this.blocked = false;
        this.flush();
      },
      ended: (how) => this.end(how),
    });
    this.wake(this.usedAt + sessionIdleMs);
  }

  /** Whether it takes calls. */
  get isOpen(): boolean {
    return this.state === "open";
  }

  /** Takes a call, to be given up at the limit. Its answer comes later, never within. */
  send(call: SessionCall, limitMs: number): void {
    if (this.connection.isProxied && !this.reserve(call)) return this.passOn(call, limitMs);
    this.usedAt = now();
    call.id = this.nextId++;
    call.beganAt = this.usedAt;
    call.deadline = this.usedAt + limitMs;
    this.calls.set(call.id, call);
    this.queue.push(call);
    this.doubt ??= this.listen();
    const next = call.kind === "write" ? Math.min(limitMs, silenceMs) : limitMs;
    if (this.usedAt + next < this.wakeAt) this.wake(this.usedAt + next);
    if (this.scheduled || this.blocked) return;
    this.scheduled = true;
    setImmediate(() => {
      this.scheduled = false;
      this.flush();
    });
  }

  /** Gives a call up. */
  stop(call: SessionCall): void {
    if (call.movedTo !== undefined && call.movedTo !== this) call.movedTo.stop(call);
    else if (this.drop(call)) call.failed({ kind: "stopped", sent: call.sent });
  }

  /** Gives all calls up, and ends at once. */
  stopAll(): void {
    for (const call of this.calls.values()) this.stop(call);
    this.stream.cancel();
  }

  /** Asks by another session, too, what can be asked twice. */
  repeatReads(other: Session): void {
    const time = now();
    for (const call of this.calls.values()) {
      if (call.kind !== "read" || call.deadline <= time) continue;
      const answered = (answer: SessionAnswer, header: SessionHeader | null): void => {
        if (this.drop(call)) call.answered(answer, header);
      };
      other.send(new RepeatedCall(call, answered), call.deadline - time);
    }
  }

  /** Takes no more calls, and ends once those it has are answered. */
  close(): void {
    if (this.state !== "open") return;
    this.state = "closed";
    this.events.closed();
    this.flush();
  }

  /**
   * Whether the call fits into the stream. A proxy resets a stream that exceeds its body size limit, which leaves the
   * outcome of every pending write unknown. An operation above the limit gets a stream of its own.
   */
  private reserve({ operation }: SessionCall): boolean {
    // Calls that were accepted before the proxy was detected have an unknown size.
    if (!this.isOpen || (this.streamBytes === 0 && this.nextId > 1)) return false;
    const trace = traceHeadersOf(operation);
    writeRequest(scratch, this.nextId, timeoutMsMax, operation, trace?.traceparent, trace?.tracestate);
    const bytes = scratch.finish().length + frameHeaderBytes;
    if (this.streamBytes > 0 && this.streamBytes + bytes > proxiedStreamBytesMax) return false;
    this.streamBytes += bytes;
    return true;
  }

  private passOn(call: SessionCall, limitMs: number): void {
    this.close();
    const successor = this.events.successor();
    call.movedTo = successor;
    successor.send(call, limitMs);
  }

  private flush(): void {
    const { queue, writer } = this;
    const time = now();
    let taken = 0;
    while (taken < queue.length && !this.blocked && this.state !== "ended") {
      const call = queue[taken++];
      if (call === undefined || call.over) continue;
      const { operation } = call;
      // What is larger than a message travels alone.
      if (writer.length > 0 && writer.length + sizeOf(operation) > sessionMessageBytesMax) this.write();
      const left = call.deadline - time;
      const nodeMs = Math.max(1, Math.floor(left - Math.min(answerReserveMs, left / 4)));
      const trace = traceHeadersOf(operation);
      writeRequest(writer, call.id, nodeMs, operation, trace?.traceparent, trace?.tracestate);
      call.sent = true;
    }
    this.queue = taken === queue.length ? [] : queue.slice(taken);
    this.write();
    if (this.state === "closed" && this.queue.length === 0) this.stream.end();
  }

  private write(): void {
    if (this.writer.length > 0) this.blocked = !this.stream.write(this.writer.finish());
  }

  private receive(message: Buffer): void {
    this.heardAt = now();
    this.events.heard();
    // Whatever cannot be read, the answers in it are lost: the stream ends.
    const { header, responses, draining } = readResponses(message);
    for (const response of responses) this.answer(response, header ?? null);
    if (draining) this.leave();
  }

  private answer({ id, result }: ReceivedResponse, header: SessionHeader | null): void {
    const call = this.calls.get(id);
    // It was given up.
    if (call === undefined) return;
    this.calls.delete(id);
    if (result === undefined) call.failed({ kind: "refused", error: failure(status.INTERNAL, "the answer is empty") });
    else if (result.kind === "error") call.failed({ kind: "refused", error: result });
    else call.answered(result, header);
  }

  /** What was not sent goes elsewhere, what was is still answered. */
  private leave(): void {
    this.events.draining();
    const queue = this.queue;
    this.queue = [];
    for (const call of queue) if (this.drop(call)) call.failed({ kind: "unsent" });
    this.close();
  }

  /** The stream is over. If it ended well, the node started nothing that it has not answered. */
  private end(how: Ended): void {
    if (this.state === "open") this.events.closed();
    this.state = "ended";
    clearTimeout(this.timer);
    clearTimeout(this.doubt);
    const isUnsupported = how.kind === "error" && how.code === status.UNIMPLEMENTED;
    const calls = [...this.calls.values()];
    this.calls.clear();
    this.events.ended(isUnsupported ? "unsupported" : how.kind === "ok" ? "ok" : "broken");
    for (const call of calls) {
      if (isUnsupported) call.failed({ kind: "unsupported" });
      else call.failed(how.kind === "error" && call.sent ? { kind: "refused", error: how } : { kind: "unsent" });
    }
  }

  /** Whether it was still waited for. */
  private drop(call: SessionCall): boolean {
    call.over = true;
    return this.calls.delete(call.id);
  }

  private listen(): NodeJS.Timeout {
    const since = now();
    return setTimeout(() => {
      const isWaiting = this.calls.size > 0;
      this.doubt = isWaiting ? this.listen() : undefined;
      if (isWaiting && this.heardAt < since) this.events.doubted();
    }, doubtMs).unref();
  }

  private wake(at: number): void {
    clearTimeout(this.timer);
    this.wakeAt = at;
    this.timer = setTimeout(() => this.sweep(), Math.max(0, Math.ceil(at - now())));
  }

  /** The one timer of all calls: gives up those that are late, notices silence, and closes what is not used. */
  private sweep(): void {
    const time = now();
    // What was given up while the stream takes nothing must not be kept until it does.
    if (this.blocked) this.queue = this.queue.filter(({ over }) => !over);
    let next = Math.max(this.usedAt, this.calls.size > 0 ? time : 0) + sessionIdleMs;
    let isSilent = false;
    for (const call of this.calls.values()) {
      if (call.deadline <= time) {
        this.drop(call);
        call.failed(call.sent ? { kind: "late" } : { kind: "unsent" });
        continue;
      }
      next = Math.min(next, call.deadline);
      if (call.kind === "read" || this.heardAt >= call.beganAt) continue;
      const silentAt = call.beganAt + silenceMs;
      if (silentAt > time) next = Math.min(next, silentAt);
      else isSilent = true;
    }
    if (isSilent) this.events.silent();
    if (this.calls.size === 0 && this.usedAt + sessionIdleMs <= time) this.close();
    else if (this.state !== "ended") this.wake(Math.max(next, time + sweepMs));
  }
}

/** A read that is asked a second time. How the first ends is not its business, unless it is answered. */
class RepeatedCall extends SessionCall {
  readonly answered: SessionCall["answered"];

  constructor({ operation, kind }: SessionCall, answered: SessionCall["answered"]) {
    super(operation, kind);
    this.answered = answered;
  }

  failed(): void {}
}
