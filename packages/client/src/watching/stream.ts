import type { SessionFailure, WatchEventReceived } from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import type { Endpoint } from "../connection/endpoint.ts";
import { NodeStream } from "../connection/node-stream.ts";
import type { Connection } from "../connection/transport.ts";
import { decodeHeader } from "../connection/unary-call.ts";
import { parseUint64 } from "../input/integer.ts";
import { heartbeatMs, missedHeartbeatsMax } from "../limits.ts";
import type { Timer } from "../platform.ts";
import type { Listener, Told } from "./source.ts";

const { path, requestSerialize, responseDeserialize } = services.Watch.Watch;

/** The callbacks of an open stream. */
export interface StreamEvents {
  /** The node reports a different configuration or cluster than before. The owner may close the stream. */
  onHeaderChanged(stream: WatchStream): void;
  /** The node rejected or ended one watch. The stream continues without it. */
  onWatchRejected(stream: WatchStream, listener: Listener, error: SessionFailure): void;
  /** A listener's buffer is full. The stream continues without that watch. */
  onBufferFull(listener: Listener, hasSpace: Promise<void>): void;
  /** The stream has ended. */
  onEnded(stream: WatchStream, why: "draining" | "broken"): void;
}

/** The client side of one `Watch.Watch` stream, which carries all watches on one node. */
export class WatchStream extends NodeStream {
  /** Whether the stream can still deliver events. */
  isOpen = true;
  protected readonly target: { readonly path: string } = { path };
  private readonly events: StreamEvents;
  private readonly connection: Connection | undefined;
  private readonly listeners = new Map<number, Listener>();
  private readonly ids = new Map<Listener, number>();
  private nextId = 1;
  private missedHeartbeats = 0;
  private timer: Timer | undefined;

  constructor(endpoint: Endpoint, events: StreamEvents) {
    super(endpoint);
    this.events = events;
    this.connection = endpoint.current;
  }

  /** Creates a watch for the listener, resuming from its position. */
  createWatch(listener: Listener): void {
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

  cancelWatch(listener: Listener): void {
    const id = this.ids.get(listener);
    if (id === undefined) return;
    this.removeWatch(id, listener);
    this.call?.write(requestSerialize({ cancel: id }));
  }

  /** Closes the stream without invoking `onEnded`. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.endpoint.platform.clear(this.timer);
    this.call?.cancel();
  }

  protected receive(bytes: Buffer): void {
    if (!this.isOpen) return;
    this.missedHeartbeats = 0;
    this.timer ??= this.endpoint.platform.setInterval(() => this.checkHeartbeat(), heartbeatMs).unref();
    this.endpoint.lastMessageAt = this.endpoint.platform.now();
    const { header, watches, draining } = responseDeserialize(bytes);
    const { epoch, clusterId } = this.header ?? {};
    this.header = decodeHeader(header);
    if (this.hasBegun && (this.header?.epoch !== epoch || this.header?.clusterId !== clusterId))
      this.events.onHeaderChanged(this);
    if (!this.isOpen) return;
    for (const { id, events, error } of watches) {
      const listener = this.listeners.get(id);
      // The watch was cancelled.
      if (listener === undefined) continue;
      if (events.length > 0) listener.receive(events.map(decodeEvent));
      if (error !== null) {
        this.removeWatch(id, listener);
        this.events.onWatchRejected(this, listener, { kind: "error", ...error });
        continue;
      }
      const hasSpace = listener.waitForSpace();
      if (hasSpace === undefined) continue;
      this.cancelWatch(listener);
      this.events.onBufferFull(listener, hasSpace);
    }
    if (draining) this.end("draining");
  }

  protected onEnded(): void {
    this.end("broken");
  }

  /** Counts timer ticks instead of elapsed time, so that a blocked event loop counts as only one missed heartbeat. */
  private checkHeartbeat(): void {
    // Heartbeats wait behind a large event or response.
    if (this.connection?.isTransferring === true) this.missedHeartbeats = 0;
    else if (++this.missedHeartbeats > missedHeartbeatsMax) this.end("broken");
  }

  private end(why: "draining" | "broken"): void {
    if (!this.isOpen) return;
    this.close();
    this.events.onEnded(this, why);
  }

  private removeWatch(id: number, listener: Listener): void {
    this.listeners.delete(id);
    this.ids.delete(listener);
  }
}

function decodeEvent(event: WatchEventReceived): Told {
  return { ...event, version: parseUint64(event.version) };
}
