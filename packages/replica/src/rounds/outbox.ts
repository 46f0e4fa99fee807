import type { Frame, FrameHeader, Message } from "../api/frame.ts";
import type { Clock, Link as Way, Observer } from "../api/ports.ts";
import { weightOf } from "./weight.ts";

interface OpenFrame {
  readonly header: FrameHeader;
  readonly messages: Message[];
  bytes: number;
  /** The number of messages that are read requests or responses. */
  reads: number;
}

/** A generous estimate of a header's size on the wire, in bytes, with its sightings. */
const headerWeight = 1024;

/**
 * A frame with this many reads is sent immediately, so that both ends work in parallel. Writes wait for the end of the
 * tick, so that more of them share a sync.
 */
const readsMax = 64;
const readKinds: ReadonlySet<Message["body"]["kind"]> = new Set(["read", "confirm", "observed", "confirmed"]);

/**
 * Batches the messages of one tick into one frame per connection (`docs/internals/architecture.md`). A frame ends early
 * if its header changes, if it would exceed the size limit, or if it has enough reads. The order within a connection is
 * preserved.
 *
 * `attempted` replies are sent first, and all other messages one tick later. If this node stops in between, no store
 * then holds an attempt whose origin was not notified, which would leave the origin's clients with unknown outcomes.
 */
export class Outbox {
  readonly #clock: Clock;
  readonly #bytesMax: number;
  readonly #complete: (header: FrameHeader) => Omit<Frame, "messages">;
  readonly #observe: Observer;
  #open = new Map<Way, OpenFrame[]>();
  /** The frames of `attempted` replies. */
  #told = new Map<Way, OpenFrame[]>();
  /** The frames to send in the next tick, after this tick's `attempted` replies. */
  #held = new Map<Way, OpenFrame[]>();
  #isDeferred = false;

  constructor(options: {
    readonly clock: Clock;
    readonly bytesMax: number;
    readonly complete: (header: FrameHeader) => Omit<Frame, "messages">;
    readonly observe: Observer;
  }) {
    this.#clock = options.clock;
    this.#bytesMax = options.bytesMax;
    this.#complete = options.complete;
    this.#observe = options.observe;
  }

  post(link: Way, header: FrameHeader, message: Message): void {
    this.#flushLater();
    const open = message.body.kind === "attempted" ? this.#told : this.#open;
    const frames = open.get(link) ?? [];
    if (frames.length === 0) open.set(link, frames);
    const last = frames.at(-1);
    const bytes = weightOf(message);
    const isRead = readKinds.has(message.body.kind);
    if (last === undefined || !sameHeader(last.header, header) || last.bytes + bytes > this.#bytesMax) {
      frames.push({ header, messages: [message], bytes: headerWeight + bytes, reads: isRead ? 1 : 0 });
      return;
    }
    last.messages.push(message);
    last.bytes += bytes;
    if (!isRead || ++last.reads < readsMax || this.#told.size + this.#held.size > 0) return;
    this.#open.delete(link);
    this.#send(link, frames);
  }

  #flushLater(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.#clock.defer(() => this.#flush());
  }

  #flush(): void {
    this.#isDeferred = false;
    const [held, told, open] = [this.#held, this.#told, this.#open];
    [this.#held, this.#told, this.#open] = [new Map(), new Map(), new Map()];
    for (const [link, frames] of [...held, ...told]) this.#send(link, frames);
    if (told.size === 0) {
      for (const [link, frames] of open) this.#send(link, frames);
      return;
    }
    // Send the delayed frames in the next tick even if it has new `attempted` replies. The current replies reach the
    // sockets before then.
    this.#held = open;
    this.#flushLater();
  }

  #send(link: Way, frames: readonly OpenFrame[]): void {
    for (const { header, messages } of frames) {
      this.#observe({ kind: "frame-sent", messages: messages.length });
      link.send({ ...this.#complete(header), messages });
    }
  }
}

function sameHeader(a: FrameHeader, b: FrameHeader): boolean {
  return (
    a === b || (a.to === b.to && a.epoch === b.epoch && a.configuration === b.configuration && a.cluster === b.cluster)
  );
}
