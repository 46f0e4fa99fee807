import type { SessionFailure, SessionHeader, WatchEventReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import type { Call } from "../connection/call.ts";
import type { Endpoint } from "../connection/endpoint.ts";
import type { Answer } from "../connection/method.ts";
import { headerOf } from "../connection/unary-call.ts";
import { offAbort, onAbort } from "../abort.ts";
import { integer } from "../input/integer.ts";
import { heartbeatMs, silentBeatsMax } from "../limits.ts";
import type { Timer } from "../platform.ts";
import type { Listener, Told } from "./source.ts";

const { path, requestSerialize, responseDeserialize } = services.Watch.Watch;

/** The callbacks of an open stream. */
export interface StreamEvents {
  /** The node reports a different configuration or cluster than before. The owner may close the stream. */
  moved(stream: Stream): void;
  /** The node rejected or ended one watch. The stream continues without it. */
  refused(stream: Stream, listener: Listener, error: SessionFailure): void;
  /** A listener's buffer is full. The stream continues without that watch. */
  full(listener: Listener, room: Promise<void>): void;
  /** The stream has ended. */
  ended(stream: Stream, why: "draining" | "broken"): void;
}

/** The client side of one `Watch.Watch` stream, which carries all watches on one node. */
export class Stream {
  readonly endpoint: Endpoint;
  /** The header of the last message. */
  header: SessionHeader | null = null;
  private readonly events: StreamEvents;
  private hasBegun = false;
  private call: Call | undefined;
  private readonly listeners = new Map<number, Listener>();
  private readonly ids = new Map<Listener, number>();
  private nextId = 1;
  private silentBeats = 0;
  private timer: Timer | undefined;
  private isOver = false;

  private constructor(endpoint: Endpoint, events: StreamEvents) {
    this.endpoint = endpoint;
    this.events = events;
  }

  /** Resolves with the stream when its first message arrives. */
  static open(endpoint: Endpoint, limitMs: number, signal: AbortSignal, events: StreamEvents): Promise<Answer<Stream>> {
    return new Promise((resolve) => {
      const stream = new Stream(endpoint, events);
      const settle = (answer: Answer<Stream>): void => {
        endpoint.platform.clear(timer);
        offAbort(signal, stop);
        if (answer.kind !== "answered") stream.leave();
        resolve(answer);
      };
      const stop = (): void => settle({ kind: "stopped", sent: true });
      const timer = endpoint.platform.setTimeout(() => settle({ kind: "late" }), Math.max(0, limitMs));
      onAbort(signal, stop);
      stream.call = endpoint.begin(path, {
        message: (bytes) => {
          stream.receive(bytes);
          if (!stream.hasBegun) settle({ kind: "answered", response: stream });
          stream.hasBegun = true;
        },
        ended: (how) => {
          if (stream.hasBegun) stream.end("broken");
          else settle(how.kind === "error" ? { kind: "refused", error: how } : { kind: "unsent" });
        },
      });
      if (stream.call === undefined) settle({ kind: "unsent" });
    });
  }

  /** Creates a watch for the listener, resuming from its position. */
  create(listener: Listener): void {
    if (this.ids.has(listener)) return;
    const id = this.nextId++;
    this.listeners.set(id, listener);
    this.ids.set(listener, id);
    const { target, position: after } = listener;
    listener.awaitedMark = { kind: "SYNCED", requestedAt: new Date() };
    this.call?.write(requestSerialize({ create: { ...target, id, after } }));
  }

  requestProgress(listener: Listener): void {
    const id = this.ids.get(listener);
    if (id === undefined) return;
    listener.awaitedMark = { kind: "PROGRESS", requestedAt: new Date() };
    this.call?.write(requestSerialize({ progress: id }));
  }

  cancel(listener: Listener): void {
    const id = this.ids.get(listener);
    if (id === undefined) return;
    this.forget(id, listener);
    this.call?.write(requestSerialize({ cancel: id }));
  }

  /** Whether the stream can still deliver events. */
  get isOpen(): boolean {
    return !this.isOver;
  }

  /** Closes the stream without invoking `onEnded`. */
  leave(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.endpoint.platform.clear(this.timer);
    this.call?.cancel();
  }

  private receive(bytes: Buffer): void {
    if (this.isOver) return;
    this.silentBeats = 0;
    this.timer ??= this.endpoint.platform.setInterval(() => this.beat(), heartbeatMs).unref();
    this.endpoint.heardAt = this.endpoint.platform.now();
    const { header, watches, draining } = responseDeserialize(bytes);
    const { epoch, clusterId } = this.header ?? {};
    this.header = headerOf(header);
    if (this.hasBegun && (this.header?.epoch !== epoch || this.header?.clusterId !== clusterId))
      this.events.moved(this);
    if (this.isOver) return;
    for (const { id, events, error } of watches) {
      const listener = this.listeners.get(id);
      // The watch was cancelled.
      if (listener === undefined) continue;
      if (events.length > 0) listener.take(events.map(toldOf));
      if (error !== null) {
        this.forget(id, listener);
        this.events.refused(this, listener, { kind: "error", ...error });
        continue;
      }
      const room = listener.room();
      if (room === undefined) continue;
      this.cancel(listener);
      this.events.full(listener, room);
    }
    if (draining) this.end("draining");
  }

  /** Counts timer ticks instead of elapsed time, so that a blocked event loop counts as only one missed heartbeat. */
  private beat(): void {
    if (++this.silentBeats > silentBeatsMax) this.end("broken");
  }

  private end(why: "draining" | "broken"): void {
    if (this.isOver) return;
    this.leave();
    this.events.ended(this, why);
  }

  private forget(id: number, listener: Listener): void {
    this.listeners.delete(id);
    this.ids.delete(listener);
  }
}

function toldOf({ version, ...event }: WatchEventReceived): Told {
  return { ...event, version: integer(version) };
}
