import type { ServerDuplexStream } from "@grpc/grpc-js";
import {
  type WatchCreateReceived,
  type WatchEvent,
  type WatchHandlers,
  type WatchRequestReceived,
  type WatchResponse,
  type WatchTold,
  isMalformed,
} from "@quorate/protos/contract";
import { nodeFor } from "@quorate/services/api/view";
import { watchFor } from "@quorate/services/watch/authorized-watch";
import { smallBytes } from "@quorate/services/base/byte-budget";
import { ServiceError } from "@quorate/services/base/error";
import type { WatchNotification, Subscription } from "@quorate/services/watch/watch";
import { errorResponse, malformedError } from "./adapter.ts";
import { knownHeader } from "./header.ts";
import { failureOf } from "@quorate/services/api/operate";
import type { RequestContext } from "@quorate/services/assembly/services";

/** A message is sent when it has grown to about this, and it has one large value more at most. */
const messageBytesMax = 1024 * 1024;
/** While the caller leaves this much unread no watch is asked for more; the replica keeps the last state of each key. */
const unreadBytesMax = 4 * 1024 * 1024;
/** Whoever has nothing to tell says so after this. */
const heartbeatMs = 1_000;
/** About what the numbers, the tags, the revision and the position of an event take. */
const eventBytes = 96;

type Stream = ServerDuplexStream<WatchRequestReceived, WatchResponse>;

/** The handlers of `quorate.v1.Watch`. */
export function watchHandlers(node: RequestContext): WatchHandlers {
  return { Watch: (call) => void new WatchStream(nodeFor(node, call), call) };
}

/** The node's end of one stream of watches. */
class WatchStream {
  readonly #node: RequestContext;
  readonly #call: Stream;
  #leave: () => void = () => {};
  readonly #watches = new Map<number, Subscription>();
  /** Those of whose progress the caller wants to hear. The replica tells all of it now and then, thousands at once. */
  readonly #asked = new Set<number>();
  #told: WatchTold[] = [];
  #toldBytes = 0;
  #unreadBytes = 0;
  #isScheduled = false;
  /** Called when the caller has read enough for more. */
  #waiting: (() => void)[] = [];
  #isInputOver = false;
  #isOver = false;
  /** Whether anything was sent since the heart beat last. */
  #isFresh = false;
  #calm: () => void = () => {};

  constructor(node: RequestContext, call: Stream) {
    this.#node = node;
    this.#call = call;
    // Without a listener an error of the stream would end the process.
    call.on("error", (error) => {
      node.log.debug({ err: error, method: call.getPath() }, "a stream broke");
      this.#end();
    });
    call.on("cancelled", () => this.#end());
    call.on("data", (request: WatchRequestReceived) => this.#receive(request));
    call.on("end", () => {
      // Many tools have said all when they begin to listen.
      this.#isInputOver = true;
      this.#finishIfDone();
    });
    try {
      this.#leave = node.watchers.join(() => this.#drain());
      if (!this.#isOver) this.#beat();
    } catch (error) {
      this.#refuse(error);
    }
  }

  #receive(request: WatchRequestReceived): void {
    if (this.#isOver) return;
    try {
      if (isMalformed(request)) throw malformedError(request.malformed);
      const { create, cancel, progress } = request;
      if (create) this.#create(create);
      else if (cancel !== undefined) this.#cancel(cancel);
      else if (progress !== undefined) this.#ask(progress);
      else throw new ServiceError("INVALID_ARGUMENT", "the request has nothing in it that this node knows");
    } catch (error) {
      this.#flush();
      this.#refuse(error);
    }
  }

  /** Ends the whole stream. */
  #refuse(error: unknown): void {
    this.#call.emit("error", errorResponse(this.#node, this.#call.getPath(), error));
    this.#end();
  }

  #create(request: WatchCreateReceived): void {
    const { id, keysOnly, after, machine, key, prefix } = request;
    if (this.#watches.has(id)) throw new ServiceError("INVALID_ARGUMENT", `this stream has a watch ${id} already`);
    try {
      if (request.target === undefined) {
        throw new ServiceError("INVALID_ARGUMENT", "give what to watch: a key, a prefix or a machine", {
          field: "target",
        });
      }
      const what = machine ? { name: machine.id, prefix: machine.prefix } : { name: key, prefix: prefix ?? "" };
      const watched = watchFor(this.#node, { ...what, machine: machine?.name, keysOnly, after });
      this.#watches.set(id, watched);
      void this.#tellAll(id, watched);
    } catch (error) {
      this.#fail(id, error);
    }
  }

  #ask(id: number): void {
    this.#asked.add(id);
    this.#watches.get(id)?.progress();
  }

  #cancel(id: number): void {
    this.#asked.delete(id);
    this.#watches.get(id)?.close();
    this.#watches.delete(id);
    this.#finishIfDone();
  }

  /** Never rejects. */
  async #tellAll(id: number, watched: Subscription): Promise<void> {
    try {
      for (;;) {
        if (this.#unreadBytes + this.#toldBytes >= unreadBytesMax) await this.#room();
        const events = await watched.next();
        if (events === undefined || this.#watches.get(id) !== watched) return;
        for (const event of events) if (event.kind !== "progress" || this.#asked.delete(id)) this.#tell(id, event);
      }
    } catch (error) {
      if (this.#watches.get(id) !== watched) return;
      this.#cancel(id);
      this.#fail(id, error);
    }
  }

  #room(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #tell(id: number, told: WatchNotification): void {
    const event = wireEvent(told);
    const last = this.#told.at(-1);
    if (last?.id === id) last.events?.push(event);
    else this.#told.push({ id, events: [event] });
    this.#toldBytes += eventBytes + (event.key?.length ?? 0) + ((event.value as Uint8Array | undefined)?.length ?? 0);
    if (this.#toldBytes >= messageBytesMax) this.#flush();
    else this.#flushLater();
  }

  #fail(id: number, thrown: unknown): void {
    const { kind: _, ...error } = failureOf(this.#node, undefined, thrown);
    this.#told.push({ id, events: [], error });
    this.#flushLater();
  }

  /** What many watches have to tell in one tick travels together. */
  #flushLater(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#flush();
      this.#finishIfDone();
    });
  }

  #flush(): void {
    if (this.#isOver || this.#told.length === 0) return;
    const [watches, bytes] = [this.#told, this.#toldBytes];
    this.#told = [];
    this.#toldBytes = 0;
    this.#unreadBytes += bytes;
    const back = bytes > smallBytes ? this.#node.answering.lend(bytes) : undefined;
    this.#write({ watches }, () => {
      back?.();
      this.#unreadBytes -= bytes;
      if (this.#unreadBytes < unreadBytesMax) for (const goOn of this.#waiting.splice(0)) goOn();
    });
  }

  #write(message: WatchResponse, onTaken?: () => void): void {
    this.#isFresh = true;
    this.#call.write({ header: knownHeader(this.#node) ?? null, ...message }, onTaken);
  }

  /** At once, too: whoever called wants to know whether anybody is there. */
  #beat(): void {
    // Whoever reads nothing needs no more to read.
    if (!this.#isFresh && this.#call.writableLength === 0) this.#write({});
    this.#isFresh = false;
    this.#calm = this.#node.clock.after(heartbeatMs, () => this.#beat());
  }

  #drain(): void {
    if (this.#isOver) return;
    this.#flush();
    this.#write({ draining: true });
    this.#call.end();
    this.#end();
  }

  #finishIfDone(): void {
    if (!this.#isInputOver || this.#isOver || this.#watches.size > 0 || this.#told.length > 0) return;
    this.#call.end();
    this.#end();
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#calm();
    this.#leave();
    for (const watched of this.#watches.values()) watched.close();
    this.#watches.clear();
    this.#told = [];
    for (const goOn of this.#waiting.splice(0)) goOn();
    // Without a reader the stream would never notice its end.
    this.#call.resume();
  }
}

function wireEvent(told: WatchNotification): WatchEvent {
  switch (told.kind) {
    case "put": {
      const { name: key, value, revision, version, position } = told;
      return { kind: "PUT", key, ...(value === undefined ? {} : { value }), revision, version, position };
    }
    case "delete":
      return { kind: "DELETE", key: told.name, position: told.position };
    default:
      return { kind: kinds[told.kind], position: told.position };
  }
}

const kinds = { reset: "RESET", synced: "SYNCED", progress: "PROGRESS" } as const;
