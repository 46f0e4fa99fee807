import { Client, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { exchangeMethod } from "@quorate/protos/contract";
import { withCredential } from "./authentication.ts";
import { type Hello, greetingOf, readHello } from "./hello.ts";
import { channelOptions } from "./options.ts";
import type { GrpcTransportOptions } from "./options.ts";
import { PeerCredentials } from "./peer-credentials.ts";
import type { FrameSink } from "./send-queue.ts";
import { reasonOf } from "./codec/split.ts";
import { placeOf, targetOf } from "./target.ts";

/** Why a stream ended, and whether one end rejected the other. */
export interface End {
  readonly kind: "peer-down" | "refused";
  readonly reason: string;
}

/** A stream's callbacks to its link. None is called after `onEnded`. */
export interface StreamHooks {
  greeted(stream: PeerStream, hello: Hello): void;
  received(stream: PeerStream, bytes: Buffer): void;
  ended(stream: PeerStream, end: End): void;
}

/** Every node serves this method. Any other gRPC server responds with a status that also proves it is reachable. */
const lifeSignPath = "/grpc.health.v1.Health/Check";
const lifeSigns: ReadonlySet<status> = new Set([status.UNIMPLEMENTED, status.NOT_FOUND]);
const lifeSignMs = 3_000;

/** One stream to a peer and its dedicated connection, from the connection attempt until it ends. */
export class PeerStream implements FrameSink {
  readonly startedAtMs: number;
  readonly #client: Client;
  readonly #credentials: PeerCredentials;
  readonly #stream: ClientDuplexStream<Buffer, Buffer>;
  readonly #hooks: StreamHooks;
  readonly #cancelHandshake: () => void;
  #hasGreeted = false;
  #isOver = false;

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
    const hello = withCredential(greetingOf(identity()), authentication?.credential());
    const stream = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, hello);
    this.#stream = stream;
    this.#cancelHandshake = clock.after(timeoutMs, () => {
      this.end({ kind: "peer-down", reason: `no answer within ${timeoutMs} ms` });
    });
    // Without this listener, a stream error would crash the process.
    stream.on("error", (error: ServiceError) => {
      // A revoked stream is reopened immediately, because this node has usually just learned the new credential, or is
      // about to.
      const isRefused = error.code === status.UNAUTHENTICATED && !this.#hasGreeted;
      this.end({ kind: isRefused ? "refused" : "peer-down", reason: reasonOf(error) });
    });
    stream.on("end", () => this.end({ kind: "peer-down", reason: "the peer ended the stream" }));
    stream.on("metadata", (metadata) => this.#greeted(metadata));
    stream.on("data", (bytes: Buffer) => {
      if (!this.#isOver && this.#hasGreeted) hooks.received(this, bytes);
    });
  }

  /** Whether the peer has accepted the connection. */
  get hasConnected(): boolean {
    return this.#credentials.hasConnected;
  }

  write(frame: Buffer, done: () => void): unknown {
    return this.#stream.write(frame, done);
  }

  /**
   * Sends a health check on the same connection and calls `onAlive` on a response, even if the stream is backlogged.
   */
  askForLife(onAlive: () => void): void {
    const empty = Buffer.alloc(0);
    const same = (bytes: Buffer): Buffer => bytes;
    const answered = (error: ServiceError | null): void => {
      if (!this.#isOver && (error === null || lifeSigns.has(error.code))) onAlive();
    };
    const options = { deadline: Date.now() + lifeSignMs };
    this.#client.makeUnaryRequest(lifeSignPath, same, same, empty, new Metadata(), options, answered);
  }

  /** Half-closes the stream. The peer then ends it. */
  finish(): void {
    this.#stream.end();
  }

  /** Closes the stream and its connection immediately, and notifies the link. */
  end(end: End): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cancelHandshake();
    this.#stream.cancel();
    this.#client.close();
    this.#credentials.breakConnections();
    this.#hooks.ended(this, end);
  }

  #greeted(metadata: Metadata): void {
    if (this.#isOver) return;
    const greeting = readHello(metadata);
    if (greeting.kind === "refused") return this.end(greeting);
    this.#cancelHandshake();
    this.#hasGreeted = true;
    this.#hooks.greeted(this, greeting.hello);
  }
}
