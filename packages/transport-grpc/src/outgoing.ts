import type { Frame, PeerConnection, Message, StoreId } from "@quorate/replica";
import { Dialer, endpointOf } from "./dialer.ts";
import { type Hello, spokenBy, storeIn } from "./hello.ts";
import type { GrpcTransportOptions } from "./options.ts";
import type { End, PeerStream } from "./peer-stream.ts";
import { SendQueue } from "./send-queue.ts";
import { StallDetector } from "./stall-detector.ts";
import { encodeWithin } from "./codec/split.ts";

/** A link's callbacks to its transport. */
export interface LinkHooks {
  receive(bytes: Buffer, from: OutgoingLink): void;
  /** Called when the link has a stream or starts dialing. `ended` follows. */
  opened(link: OutgoingLink): void;
  ended(link: OutgoingLink): void;
}

/** How long a stalled stream has to respond once a replacement is ready. */
const lastWordMs = 50;

/** How long frames from a replaced stream are still received. */
const lingerMs = 3_000;

/**
 * The link to a peer address. Its stream is opened, and reopened, only when there is something to send. If requests go
 * unanswered, the link sends a health check and dials a second stream, which takes over if it is ready first. After a
 * partition heals, TCP would take seconds to revive the old stream.
 */
export class OutgoingLink implements PeerConnection {
  readonly address: string;
  /** The peer's protocol version on the current stream, or on the last one if there is none. */
  protocol: number | undefined;
  store: StoreId | null = null;
  readonly #options: GrpcTransportOptions;
  readonly #hooks: LinkHooks;
  readonly #queue: SendQueue;
  readonly #stallDetector: StallDetector;
  readonly #dialer: Dialer;
  /** The stream that frames are sent on. */
  #stream: PeerStream | undefined;
  /** Set while the stream is suspected of having stalled. */
  #cancelDoubt: (() => void) | undefined;
  /** A stream that completed its handshake while the current one is suspected. */
  #rival: { readonly stream: PeerStream; readonly hello: Hello; readonly cancel: () => void } | undefined;
  /** Replaced streams that are not closed yet. */
  readonly #replaced = new Set<PeerStream>();
  #peer: Hello | undefined;
  /** The last event reported for the peer, to suppress repeats. */
  #reported: "peer-up" | End["kind"] | undefined;
  #onEnded: (() => void) | undefined;
  #isClosed = false;

  constructor(address: string, options: GrpcTransportOptions, hooks: LinkHooks) {
    this.address = address;
    this.#options = options;
    this.#hooks = hooks;
    const { clock, limits } = options;
    const onDropped = (frames: number): void => this.#dropped(frames, "the peer is unreachable or reads too slowly");
    this.#queue = new SendQueue({ bytesMax: limits.queueBytesMax, clock, onDropped, repeats: true });
    this.#stallDetector = new StallDetector(clock, () => this.#doubt());
    this.#dialer = new Dialer(endpointOf(address, options), options, {
      isWanted: () => this.#isWanted(),
      greeted: (stream, hello) => this.#greeted(stream, hello),
      received: (stream, bytes) => this.#received(stream, bytes),
      ended: (stream, end) => this.#ended(stream, end),
      failed: (end) => this.#report(end),
      turned: (isOn) => (isOn ? hooks.opened(this) : this.#settle()),
    });
  }

  send(frame: Frame): void {
    if (this.#isClosed) return;
    const encoded = encodeWithin(frame, this.#options.limits.frameBytesMax, (reason) => this.#dropped(1, reason));
    for (const bytes of encoded) {
      this.#queue.push(bytes);
      if (this.#stream !== undefined && frame.messages.some(isAnswered)) this.#stallDetector.asked(bytes.length);
    }
    if (this.#stream === undefined && !this.#queue.isEmpty) this.#dialer.begin();
  }

  /** Whether the link has no streams and no queued frames, and so can be evicted. */
  get isIdle(): boolean {
    return !this.#isBusy && this.#queue.isEmpty;
  }

  /** Called when a peer opens a stream to this node. If it is this link's peer, it is known to be up. */
  heardOf(hello: Hello): void {
    const isSame = hello.store !== "" && hello.store === this.#peer?.store;
    if (this.#isClosed || !isSame) return;
    if (this.#stream === undefined) this.#dialer.hurry();
    // The process at the other end of the stream has exited.
    else if (hello.process !== this.#peer?.process) this.#doubt();
  }

  /** Ends the streams that were opened with an earlier credential. A new one opens if there is something to send. */
  reopen(): void {
    if (this.#isClosed) return;
    this.#calm();
    this.#dialer.hurry();
    for (const stream of [...this.#replaced, this.#stream]) stream?.end(outdated);
  }

  /** Ends the stream and resolves when the peer has ended it too. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#calm();
    for (const stream of this.#replaced) stream.end(leaving);
    const stream = this.#stream;
    if (stream === undefined) return this.#dialer.stop(leaving.reason);
    await new Promise<void>((resolve) => {
      this.#onEnded = resolve;
      stream.finish();
    });
  }

  /** Closes all streams immediately, without sending queued frames. */
  abort(reason: string): void {
    this.#isClosed = true;
    this.#calm();
    for (const stream of [...this.#replaced, this.#stream]) stream?.end({ kind: "peer-down", reason });
    this.#dialer.stop(reason);
  }

  get #isBusy(): boolean {
    return this.#stream !== undefined || this.#dialer.isOn || this.#replaced.size > 0;
  }

  #isWanted(): boolean {
    if (this.#isClosed) return false;
    if (this.#stream !== undefined) return this.#cancelDoubt !== undefined;
    this.#expire();
    return !this.#queue.isEmpty;
  }

  /** Drops stale frames. The first frames wait for the first connection attempt, however long it takes. */
  #expire(): void {
    if (this.#reported !== undefined) this.#queue.expire();
  }

  #greeted(stream: PeerStream, hello: Hello): void {
    if (this.#isClosed) return stream.end(leaving);
    if (this.#stream === undefined) return this.#take(stream, hello);
    this.#rival = { stream, hello, cancel: this.#options.clock.after(lastWordMs, () => this.#replace()) };
  }

  #take(stream: PeerStream, hello: Hello): void {
    this.#queue.detach();
    this.#expire();
    this.#stream = stream;
    this.#peer = hello;
    this.protocol = spokenBy(hello);
    this.store = storeIn(hello);
    if (this.#reported !== "peer-up") {
      this.#options.onEvent({ kind: "peer-up", direction: "outgoing", address: this.address, hello });
    }
    this.#reported = "peer-up";
    this.#queue.attach(stream);
  }

  /** Switches to the new stream. Unanswered frames are resent, and frames from the old stream are still received. */
  #replace(): void {
    const [old, rival] = [this.#stream, this.#rival];
    if (rival === undefined) return;
    this.#rival = undefined;
    rival.cancel();
    this.#calm();
    this.#stallDetector.stop();
    if (old !== undefined) {
      this.#replaced.add(old);
      this.#options.clock.after(lingerMs, () => old.end(leaving));
    }
    this.#take(rival.stream, rival.hello);
  }

  #received(stream: PeerStream, bytes: Buffer): void {
    if (stream === this.#stream) {
      this.#stallDetector.heard();
      this.#queue.answered();
      if (this.#cancelDoubt !== undefined) this.#calm();
    }
    this.#hooks.receive(bytes, this);
  }

  /** Called when the stream may have stalled. */
  #doubt(): void {
    const stream = this.#stream;
    if (stream === undefined || this.#cancelDoubt !== undefined || this.#isClosed) return;
    const { clock, limits } = this.#options;
    this.#cancelDoubt = clock.after(limits.handshakeMs, () => {
      stream.end({ kind: "peer-down", reason: `no response from the peer within ${limits.handshakeMs} ms` });
    });
    stream.askForLife(() => {
      if (stream !== this.#stream || this.#cancelDoubt === undefined) return;
      this.#stallDetector.heard();
      this.#calm();
    });
    this.#dialer.begin(true);
  }

  /** Clears the suspicion, because the stream responded or was closed. */
  #calm(): void {
    this.#cancelDoubt?.();
    this.#cancelDoubt = undefined;
    const rival = this.#rival;
    this.#rival = undefined;
    rival?.cancel();
    rival?.stream.end(leaving);
    if (this.#stream !== undefined) this.#dialer.stop("the existing stream is still working");
  }

  #ended(stream: PeerStream, end: End): void {
    if (stream === this.#rival?.stream) {
      this.#rival.cancel();
      this.#rival = undefined;
    } else if (stream === this.#stream) {
      this.#stream = undefined;
      this.store = null;
      this.#cancelDoubt?.();
      this.#cancelDoubt = undefined;
      this.#stallDetector.stop();
      this.#queue.detach();
      if (this.#rival !== undefined) return this.#replace();
      this.#report(end);
      if (this.#isWanted()) this.#dialer.begin(true);
    } else this.#replaced.delete(stream);
    this.#settle();
  }

  /** Notifies callers that are waiting for all streams to end. */
  #settle(): void {
    if (this.#isBusy) return;
    this.#queue.reset();
    this.#onEnded?.();
    this.#hooks.ended(this);
  }

  #report({ kind, reason }: End): void {
    if (this.#reported !== kind) this.#options.onEvent({ kind, direction: "outgoing", address: this.address, reason });
    this.#reported = kind;
  }

  #dropped(frames: number, reason: string): void {
    if (this.#isClosed) return;
    this.#options.onEvent({ kind: "dropped", address: this.address, frames, reason });
  }
}

const leaving: End = { kind: "peer-down", reason: "the stream is no longer needed" };
const outdated: End = { kind: "peer-down", reason: "this node's credentials have changed" };

/** Whether the message gets a prompt response on the same stream. */
function isAnswered({ kind, body }: Message): boolean {
  return kind === "question" && body.kind !== "forward" && body.kind !== "relay";
}
