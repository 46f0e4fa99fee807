import type { Frame, Link, Message, StoreId } from "@quorate/replica";
import { Dialer, endpointOf } from "./dialer.ts";
import { type Hello, spokenBy, storeIn } from "./hello.ts";
import type { GrpcTransportOptions } from "./options.ts";
import type { End, PeerStream } from "./peer-stream.ts";
import { SendQueue } from "./send-queue.ts";
import { StallDetector } from "./stall-detector.ts";
import { encodeWithin } from "./codec/split.ts";

/** What a link tells its transport. */
export interface LinkHooks {
  receive(bytes: Buffer, from: OutgoingLink): void;
  /** It has a stream, or tries to; `ended` follows. */
  opened(link: OutgoingLink): void;
  ended(link: OutgoingLink): void;
}

/** A doubted stream gets this long to speak once another could take over. */
const lastWordMs = 50;

/** What a replaced stream still says is heard for this long. */
const lingerMs = 3_000;

/**
 * The link to an address. Its stream opens when there is something to send, and again when it ended; a peer to whom
 * nobody writes is left alone. A stream that leaves questions unanswered is doubted: it is asked for a sign of life, and
 * another one is tried beside it, which takes over if that comes first. After a cut the network would wake the old one
 * seconds later.
 */
export class OutgoingLink implements Link {
  readonly address: string;
  /** What the other end of the present stream speaks, and what it spoke last while there is none. */
  protocol: number | undefined;
  store: StoreId | null = null;
  readonly #options: GrpcTransportOptions;
  readonly #hooks: LinkHooks;
  readonly #queue: SendQueue;
  readonly #stallDetector: StallDetector;
  readonly #dialer: Dialer;
  /** The one that frames go to. */
  #stream: PeerStream | undefined;
  /** While the stream is doubted. */
  #cancelDoubt: (() => void) | undefined;
  /** One that was greeted while there is a doubted one. */
  #rival: { readonly stream: PeerStream; readonly hello: Hello; readonly cancel: () => void } | undefined;
  /** Those that were replaced, until they are closed. */
  readonly #replaced = new Set<PeerStream>();
  #peer: Hello | undefined;
  /** What was last said of the peer; the same is not said twice. */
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

  /** Whether nothing would be lost by forgetting this link. */
  get isIdle(): boolean {
    return !this.#isBusy && this.#queue.isEmpty;
  }

  /** A peer has opened a stream to this node: if it is the one of this link, it is there. */
  heardOf(hello: Hello): void {
    const isSame = hello.store !== "" && hello.store === this.#peer?.store;
    if (this.#isClosed || !isSame) return;
    if (this.#stream === undefined) this.#dialer.hurry();
    // The process that the stream leads to is gone.
    else if (hello.process !== this.#peer?.process) this.#doubt();
  }

  /** Ends the streams that were opened with an earlier credential. A new one opens if there is something to send. */
  reopen(): void {
    if (this.#isClosed) return;
    this.#calm();
    this.#dialer.hurry();
    for (const stream of [...this.#replaced, this.#stream]) stream?.end(outdated);
  }

  /** Ends the stream and resolves when the peer did so too. */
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

  /** Ends everything at once; nothing is sent any more. */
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

  /** What is sent first waits for the first attempt, however long that takes. */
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

  /** The rival takes over. What the old stream did not answer is asked again; what it still says is heard. */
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

  /** The stream may be dead. */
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

  /** The stream is good, or there is none any more. */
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

  /** Tells whoever waits for the end of everything. */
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

/** Whether an answer comes by the same stream. */
function isAnswered({ kind, body }: Message): boolean {
  return kind === "question" && body.kind !== "forward";
}
