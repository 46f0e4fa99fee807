import { Metadata, status } from "@grpc/grpc-js";
import type { ServerDuplexStream } from "@grpc/grpc-js";
import { messageOf } from "@quorate/primitives";
import type { Frame, PeerConnection, ProposerId, StoreId } from "@quorate/replica";
import { type Hello, codecProtocol, handshakeMetadataOf, readHello, highestProtocolOf, storeIdOf } from "./hello.ts";
import type { GrpcTransportOptions } from "./options.ts";
import { type QueueGroup, SendQueue } from "./send-queue.ts";
import { encodeWithinLimit } from "./codec/split.ts";

/** A link's callbacks to its transport. */
export interface IncomingHooks {
  readonly queues: QueueGroup;
  receive(bytes: Buffer, from: IncomingLink): void;
  /** Called once. */
  ended(link: IncomingLink): void;
  /** Returns the newest open stream from the process that opened an ended one. */
  successorOf(link: IncomingLink): IncomingLink | undefined;
}

/** How long a trusted peer has to learn a new credential and replace its stream. */
const renewalMs = 10_000;

/**
 * A stream opened by a peer. Responses use the stream on which the request arrived or, once that has ended, the one that
 * has replaced it.
 */
export class IncomingLink implements PeerConnection {
  readonly address: string;
  readonly localProtocol: number = codecProtocol;
  readonly protocol: number;
  readonly process: ProposerId;
  store: StoreId | null;
  readonly #call: ServerDuplexStream<Buffer, Buffer>;
  readonly #options: GrpcTransportOptions;
  readonly #queue: SendQueue;
  readonly #hooks: IncomingHooks;
  #cancelRenewal: (() => void) | undefined;
  #isUp = true;

  /** The handshake must be complete, with `hello` from the peer. */
  constructor(
    call: ServerDuplexStream<Buffer, Buffer>,
    hello: Hello,
    options: GrpcTransportOptions,
    hooks: IncomingHooks,
  ) {
    this.address = call.getPeer();
    this.protocol = highestProtocolOf(hello);
    this.store = storeIdOf(hello);
    this.#call = call;
    this.#options = options;
    this.#hooks = hooks;
    this.process = hello.process;
    const onDropped = (frames: number): void =>
      this.#reportDropped(frames, "the peer is disconnected or reads too slowly");
    const { clock, limits } = options;
    this.#queue = new SendQueue({
      group: hooks.queues,
      bytesMax: limits.queueBytesMax,
      clock,
      onDropped,
      resendsUnanswered: false,
    });
    this.#queue.attach(call);
    // Without a listener, a stream error would crash the process.
    call.on("error", (error) => this.#end(messageOf(error)));
    call.on("cancelled", () => this.#end("the peer cancelled the stream, or its connection broke"));
    call.on("end", () => this.#end("the peer ended the stream"));
    call.on("data", (bytes: Buffer) => {
      if (this.#isUp) hooks.receive(bytes, this);
    });
  }

  send(frame: Frame): void {
    if (!this.#isUp) return this.#hooks.successorOf(this)?.send(frame);
    const encoded = encodeWithinLimit(frame, this.#options.limits.frameBytesMax, (reason) =>
      this.#reportDropped(1, reason),
    );
    for (const part of encoded) this.#queue.push(part);
  }

  /** Ends the stream after gRPC has sent the frames it has buffered. */
  close(): void {
    this.#end("this node is closing its peer streams");
  }

  /** Calls `onOverdue` unless the peer replaces the stream in time. A further call does not extend the time. */
  awaitRenewal(onOverdue: () => void): void {
    this.#cancelRenewal ??= this.#options.clock.after(renewalMs, onOverdue);
  }

  /** Ends the stream of a peer that is no longer trusted. Frames that still arrive are dropped. */
  revoke(reason: string): void {
    rejectCall(this.#call, status.UNAUTHENTICATED, "UNAUTHENTICATED", reason);
  }

  #end(reason: string): void {
    if (!this.#isUp) return;
    this.#isUp = false;
    this.#cancelRenewal?.();
    this.#hooks.ended(this);
    const successor = this.#hooks.successorOf(this);
    if (successor === undefined) this.#queue.reset();
    else this.#queue.moveTo(successor.#queue);
    this.#call.end();
    this.#options.onEvent({ kind: "peer-down", direction: "incoming", address: this.address, reason });
  }

  #reportDropped(frames: number, reason: string): void {
    this.#options.onEvent({ kind: "dropped", address: this.address, frames, reason });
  }
}

/** Performs the handshake on an incoming stream. Returns the peer's handshake, or undefined if it was rejected. */
export function acceptHandshake(
  call: ServerDuplexStream<Buffer, Buffer>,
  { identity, onEvent }: GrpcTransportOptions,
): Hello | undefined {
  const handshake = readHello(call.metadata);
  const address = call.getPeer();
  if (handshake.kind === "greeted") {
    // A rejected caller gets none, because it would count its attempt as a success, and redial without a backoff.
    call.sendMetadata(handshakeMetadataOf(identity()));
    onEvent({ kind: "peer-up", direction: "incoming", address, hello: handshake.hello });
    return handshake.hello;
  }
  onEvent({ kind: "refused", direction: "incoming", address, reason: handshake.reason });
  rejectCall(call, status.FAILED_PRECONDITION, "PROTOCOL_MISMATCH", handshake.reason);
  return undefined;
}

/** Ends a stream with a status and a reason. */
export function rejectCall(
  call: ServerDuplexStream<Buffer, Buffer>,
  code: status,
  reason: string,
  details: string,
): void {
  const metadata = new Metadata();
  metadata.set("quorate-reason", reason);
  call.on("error", () => undefined);
  call.on("data", () => undefined);
  call.emit("error", { code, details, metadata });
}
