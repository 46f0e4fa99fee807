import {
  type WatchCreateReceived,
  type WatchEvent,
  type WatchRequestReceived,
  type WatchResponse,
  type WatchTold,
  isMalformed,
} from "@quorate/protos/codecs";
import { smallBytes } from "../../store/admission/cost.ts";
import type { Unsent } from "../../store/admission/responses.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { ServiceError, invalidArgument } from "../../store/base/error.ts";
import { startAuthorizedWatch } from "../watch.ts";
import { type Subscription, type WatchNotification, sizeOfEvent } from "../../store/watch/watch.ts";
import { type Stream, countUnsent, malformedError, toWireError } from "../operation.ts";
import { headerIfReady } from "./header.ts";

/** A message is sent once it reaches about this size, so it exceeds it by at most one large value. */
const messageBytesMax = 256 * 1024;
/**
 * No watch is polled while the client leaves this many bytes unread, or any while the node is short of memory for them.
 * Meanwhile the replica keeps the last state of each key.
 */
const unreadBytesMax = 512 * 1024;
/** An idle stream sends an empty message at this interval. */
export const heartbeatMs = 1_000;
/**
 * The stream yields to the event loop after this many new watches. Thousands at once would delay the heartbeats until
 * the client reconnects, and creates all of them again.
 */
const createsPerTurn = 64;

/** The server's end of one `Watch.Watch` stream, which multiplexes any number of watches. */
export class WatchStream {
  /** Settles when the stream must end. */
  readonly ended: Promise<void>;
  readonly #context: RequestContext;
  readonly #stream: Stream<WatchRequestReceived, WatchResponse>;
  readonly #unsent: Unsent;
  readonly #watches = new Map<number, Subscription>();
  /**
   * The watches whose client requested progress. The replica also reports progress periodically for all watches, and
   * those reports are not sent.
   */
  readonly #progressRequested = new Set<number>();
  readonly #ending = Promise.withResolvers<void>();
  #unregister: () => void = () => {};
  #cancelHeartbeat: () => void = () => {};
  #batch: WatchTold[] = [];
  #batchBytes = 0;
  #creates = 0;
  /** Callbacks that resume the paused watches once the client has read enough. */
  readonly #blocked: (() => void)[] = [];
  #isScheduled = false;
  #isInputEnded = false;
  #isEnded = false;
  #hasWrittenSinceHeartbeat = false;

  /** Throws if the node accepts no watches now. */
  constructor(context: RequestContext, stream: Stream<WatchRequestReceived, WatchResponse>) {
    this.ended = this.#ending.promise;
    this.#context = context;
    this.#stream = stream;
    this.#unsent = countUnsent(context.gate.watchEvents, stream);
    this.#unregister = context.watchers.addStream(() => this.#announceDraining());
    stream.onClose(() => this.#end());
    stream.read(
      (request) => this.#receive(request),
      () => {
        // Tools such as grpcurl half-close the stream before they read, so the watches stay open.
        this.#isInputEnded = true;
        this.#endIfDone();
      },
    );
    if (!this.#isEnded) this.#sendHeartbeat();
  }

  #receive(request: WatchRequestReceived): void {
    if (this.#isEnded) return;
    try {
      if (isMalformed(request)) throw malformedError(request.malformed);
      const { create, cancel, progress } = request;
      if (create) this.#createWatch(create);
      else if (cancel !== undefined) this.#cancelWatch(cancel);
      else if (progress !== undefined) this.#requestProgress(progress);
      else throw new ServiceError("INVALID_ARGUMENT", "a watch request must set `create`, `cancel` or `progress`");
    } catch (error) {
      this.#flush();
      this.#end(error as Error);
    }
  }

  #createWatch({ id, keysOnly, after, target, machine, key, prefix }: WatchCreateReceived): void {
    if (this.#watches.has(id))
      throw new ServiceError("INVALID_ARGUMENT", `watch id ${id} is already in use on this stream`);
    if (++this.#creates % createsPerTurn === 0) {
      this.#stream.pause();
      this.#context.clock.defer(() => this.#stream.resume());
    }
    try {
      if (target === undefined)
        throw invalidArgument("target", "a watch requires a key, a prefix or a state machine name");
      const range = machine
        ? { name: machine.id, prefix: machine.prefix, results: machine.results }
        : { name: key, prefix: prefix ?? "" };
      const request = { ...range, machine: machine?.name, keysOnly, after, waitForSpace: this.#waitForSpace };
      const watch = startAuthorizedWatch(this.#context, request);
      this.#watches.set(id, watch);
      void this.#forwardEvents(id, watch);
    } catch (error) {
      this.#failWatch(id, error);
    }
  }

  #requestProgress(id: number): void {
    // Unknown ids are not recorded, because nothing would remove them.
    if (this.#watches.has(id)) this.#progressRequested.add(id);
    this.#watches.get(id)?.progress();
  }

  #cancelWatch(id: number): void {
    this.#progressRequested.delete(id);
    this.#watches.get(id)?.close();
    this.#watches.delete(id);
    this.#endIfDone();
  }

  readonly #waitForSpace = (): Promise<void> | undefined => {
    if (this.#isEnded) return undefined;
    const bytesMax = this.#context.gate.watchEvents.isFull ? smallBytes : unreadBytesMax;
    return this.#unsent.bytes < bytesMax ? undefined : new Promise((resolve) => this.#blocked.push(resolve));
  };

  /** Sends the events of a watch to the client until the watch ends. Never rejects. */
  async #forwardEvents(id: number, watch: Subscription): Promise<void> {
    try {
      while (await this.#forwardBatch(id, watch));
    } catch (error) {
      if (this.#watches.get(id) !== watch) return;
      // The error is queued before the watch is removed, because removing the last watch ends a half-closed stream that
      // has nothing to send.
      this.#failWatch(id, error);
      this.#cancelWatch(id);
    }
  }

  /** Resolves with whether the watch continues. In a loop, its variables would keep the last values of an idle watch. */
  async #forwardBatch(id: number, watch: Subscription): Promise<boolean> {
    const events = await watch.next();
    if (events === undefined || this.#watches.get(id) !== watch) return false;
    for (const event of events) {
      if (event.kind !== "progress" || this.#progressRequested.delete(id)) this.#queueEvent(id, event);
    }
    return true;
  }

  #queueEvent(id: number, event: WatchNotification): void {
    const [last, bytes] = [this.#batch.at(-1), sizeOfEvent(event)];
    if (last?.id === id) last.events?.push(toWireEvent(event));
    else this.#batch.push({ id, events: [toWireEvent(event)] });
    this.#batchBytes += bytes;
    this.#unsent.add(bytes);
    if (this.#batchBytes >= messageBytesMax) this.#flush();
    else this.#scheduleFlush();
  }

  #failWatch(id: number, thrown: unknown): void {
    const { kind: _, ...error } = toWireError(this.#context, "watch", thrown);
    this.#batch.push({ id, events: [], error });
    this.#scheduleFlush();
  }

  /** Schedules a flush, so that the events of all watches in one event loop tick share a message. */
  #scheduleFlush(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#context.clock.defer(() => {
      this.#isScheduled = false;
      this.#flush();
      this.#endIfDone();
    });
  }

  #flush(): void {
    if (this.#isEnded || this.#batch.length === 0) return;
    const [watches, bytes] = [this.#batch, this.#batchBytes];
    this.#batch = [];
    this.#batchBytes = 0;
    this.#write({ watches }, () => {
      this.#unsent.remove(bytes);
      if (this.#unsent.bytes < unreadBytesMax) for (const resume of this.#blocked.splice(0)) resume();
    });
  }

  #write(message: WatchResponse, onSent?: () => void): void {
    this.#hasWrittenSinceHeartbeat = true;
    this.#stream.write({ header: headerIfReady(this.#context) ?? null, ...message }, onSent);
  }

  /** The first heartbeat is immediate, so that the client knows that the stream is open. */
  #sendHeartbeat(): void {
    if (!this.#hasWrittenSinceHeartbeat && this.#stream.unsent === 0) this.#write({});
    this.#hasWrittenSinceHeartbeat = false;
    this.#cancelHeartbeat = this.#context.clock.after(heartbeatMs, () => this.#sendHeartbeat());
  }

  #announceDraining(): void {
    if (this.#isEnded) return;
    this.#flush();
    this.#write({ draining: true });
    this.#end();
  }

  #endIfDone(): void {
    if (this.#isInputEnded && this.#watches.size === 0 && this.#batch.length === 0) this.#end();
  }

  #end(error?: Error): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#cancelHeartbeat();
    this.#unregister();
    for (const watch of this.#watches.values()) watch.close();
    this.#watches.clear();
    this.#batch = [];
    this.#unsent.remove(this.#batchBytes);
    for (const resume of this.#blocked.splice(0)) resume();
    if (error === undefined) this.#ending.resolve();
    else this.#ending.reject(error);
  }
}

const kinds = { reset: "RESET", synced: "SYNCED", progress: "PROGRESS" } as const;

function toWireEvent(event: WatchNotification): WatchEvent {
  const { position } = event;
  if (event.kind !== "put" && event.kind !== "delete") return { kind: kinds[event.kind], position };
  const more = event.more && { more: true };
  if (event.kind === "delete") return { kind: "DELETE", key: event.name, position, ...more };
  const { name: key, value, revision, version, outputJson } = event;
  const result = outputJson !== undefined && { outputJson };
  return { kind: "PUT", key, ...(value && { value }), revision, version, position, ...more, ...result };
}
