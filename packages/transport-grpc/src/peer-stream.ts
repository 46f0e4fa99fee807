import { Client, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { messageOf } from "@quorate/primitives";
import { exchangeMethod, overBytes } from "@quorate/protos/contract";
import { withCredential } from "./authentication.ts";
import { type Hello, handshakeMetadataOf, readHello } from "./hello.ts";
import { type GrpcTransportOptions, channelOptions } from "./options.ts";
import { PeerCredentials } from "./peer-credentials.ts";
import type { FrameSink } from "./send-queue.ts";
import { placeOf, targetOf } from "./target.ts";

/** Why a stream ended, and whether one end rejected the other. */
export interface StreamEnd {
  readonly kind: "peer-down" | "refused";
  readonly reason: string;
}

/** The end of a stream without an error. After {@link PeerStream.finish}, it shows that the peer has read every frame. */
export const endedByPeer: StreamEnd = { kind: "peer-down", reason: "the peer ended the stream" };

/** A stream's callbacks to its link. None is called after `onEnded`. */
export interface StreamHooks {
  onHandshake(stream: PeerStream, hello: Hello): void;
  onReceived(stream: PeerStream, bytes: Buffer): void;
  onEnded(stream: PeerStream, end: StreamEnd): void;
}

/** Every node serves this method. Any other gRPC server responds with a status that also proves it is reachable. */
const healthCheckMethod = overBytes("/grpc.health.v1.Health/Check");
const reachableStatuses: ReadonlySet<status> = new Set([status.UNIMPLEMENTED, status.NOT_FOUND]);
const healthCheckTimeoutMs = 3_000;

/** The statuses with which a peer rejects this node's credentials or protocol version. */
const rejectionStatuses: ReadonlySet<status> = new Set([status.UNAUTHENTICATED, status.FAILED_PRECONDITION]);

/** One stream to a peer and its dedicated connection, from the connection attempt until it ends. */
export class PeerStream implements FrameSink {
  readonly startedAtMs: number;
  readonly #client: Client;
  readonly #credentials: PeerCredentials;
  readonly #stream: ClientDuplexStream<Buffer, Buffer>;
  readonly #hooks: StreamHooks;
  readonly #cancelHandshake: () => void;
  #hasHandshake = false;
  #hasEnded = false;

  /** Throws if the address is invalid. The peer must complete the handshake within `timeoutMs`. */
  constructor(
    address: string,
    { identity, clock, limits, encrypt, authentication }: GrpcTransportOptions,
    timeoutMs: number,
    hooks: StreamHooks,
  ) {
    this.startedAtMs = clock.now();
    this.#hooks = hooks;
    this.#credentials = new PeerCredentials(placeOf(address), encrypt);
    this.#client = new Client(targetOf(address), this.#credentials, channelOptions(limits));
    const { path, requestSerialize, responseDeserialize } = exchangeMethod;
    const hello = withCredential(handshakeMetadataOf(identity()), authentication?.credential(address));
    const stream = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, hello);
    this.#stream = stream;
    this.#cancelHandshake = clock.after(timeoutMs, () => {
      this.end({ kind: "peer-down", reason: `no answer within ${timeoutMs} ms` });
    });
    // Without this listener, a stream error would crash the process.
    stream.on("error", (error: ServiceError) => {
      // A revoked stream is reopened immediately, because this node has usually just learned the new credential, or is
      // about to.
      const isRejected = rejectionStatuses.has(error.code) && !this.#hasHandshake;
      this.end({ kind: isRejected ? "refused" : "peer-down", reason: messageOf(error) });
    });
    stream.on("end", () => this.end(endedByPeer));
    stream.on("metadata", (metadata) => this.#onHandshake(metadata));
    stream.on("data", (bytes: Buffer) => {
      if (!this.#hasEnded && this.#hasHandshake) hooks.onReceived(this, bytes);
    });
  }

  /** Whether the peer has accepted the connection. */
  get hasConnected(): boolean {
    return this.#credentials.hasConnected;
  }

  /** All that has arrived on the connection, including pings and incomplete frames. */
  get receivedBytes(): number {
    return this.#credentials.receivedBytes;
  }

  write(frame: Buffer, done: () => void): unknown {
    return this.#stream.write(frame, done);
  }

  /**
   * Sends a health check on the same connection and calls `onAlive` on a response, even if the stream is backlogged.
   */
  sendHealthCheck(onAlive: () => void): void {
    const empty = Buffer.alloc(0);
    const { path, requestSerialize: encode, responseDeserialize: decode } = healthCheckMethod;
    const onResponse = (error: ServiceError | null): void => {
      if (!this.#hasEnded && (error === null || reachableStatuses.has(error.code))) onAlive();
    };
    const options = { deadline: Date.now() + healthCheckTimeoutMs };
    this.#client.makeUnaryRequest(path, encode, decode, empty, new Metadata(), options, onResponse);
  }

  /** Half-closes the stream. The peer then ends it. */
  finish(): void {
    this.#stream.end();
  }

  /** Closes the stream and its connection immediately, and notifies the link. */
  end(end: StreamEnd): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#cancelHandshake();
    this.#stream.cancel();
    this.#client.close();
    this.#credentials.breakConnections();
    this.#hooks.onEnded(this, end);
  }

  #onHandshake(metadata: Metadata): void {
    if (this.#hasEnded) return;
    const handshake = readHello(metadata);
    if (handshake.kind === "refused") return this.end(handshake);
    this.#cancelHandshake();
    this.#hasHandshake = true;
    this.#hooks.onHandshake(this, handshake.hello);
  }
}
