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

/** Why a stream ended, and whether one of the two ends will not talk to the other. */
export interface End {
  readonly kind: "peer-down" | "refused";
  readonly reason: string;
}

/** What a stream tells its link. Nothing comes after `ended`. */
export interface StreamHooks {
  greeted(stream: PeerStream, hello: Hello): void;
  received(stream: PeerStream, bytes: Buffer): void;
  ended(stream: PeerStream, end: End): void;
}

/** Served by every node, and answered by whatever else listens: with a status that only a server gives. */
const lifeSignPath = "/grpc.health.v1.Health/Check";
const lifeSigns: ReadonlySet<status> = new Set([status.UNIMPLEMENTED, status.NOT_FOUND]);
const lifeSignMs = 3_000;

/** One stream to a peer, from the first attempt to its end, with the connection made for it. */
export class PeerStream implements FrameSink {
  readonly startedAtMs: number;
  readonly #client: Client;
  readonly #credentials: PeerCredentials;
  readonly #stream: ClientDuplexStream<Buffer, Buffer>;
  readonly #hooks: StreamHooks;
  readonly #cancelHandshake: () => void;
  #hasGreeted = false;
  #isOver = false;

  /** Throws on an address that is none. The peer is to greet within `timeoutMs`. */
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
    // Without this listener an error of the stream ends the process.
    stream.on("error", (error: ServiceError) => {
      // A revoked stream is reopened at once: this node has usually just learned the new credential, or is about to.
      const isRefused = error.code === status.UNAUTHENTICATED && !this.#hasGreeted;
      this.end({ kind: isRefused ? "refused" : "peer-down", reason: reasonOf(error) });
    });
    stream.on("end", () => this.end({ kind: "peer-down", reason: "the peer ended the stream" }));
    stream.on("metadata", (metadata) => this.#greeted(metadata));
    stream.on("data", (bytes: Buffer) => {
      if (!this.#isOver && this.#hasGreeted) hooks.received(this, bytes);
    });
  }

  /** Whether the other end has taken a connection. */
  get hasConnected(): boolean {
    return this.#credentials.hasConnected;
  }

  write(frame: Buffer, done: () => void): unknown {
    return this.#stream.write(frame, done);
  }

  /** Calls back if the connection carries a question and its answer, however busy the stream's other end is. */
  askForLife(onAlive: () => void): void {
    const empty = Buffer.alloc(0);
    const same = (bytes: Buffer): Buffer => bytes;
    const answered = (error: ServiceError | null): void => {
      if (!this.#isOver && (error === null || lifeSigns.has(error.code))) onAlive();
    };
    const options = { deadline: Date.now() + lifeSignMs };
    this.#client.makeUnaryRequest(lifeSignPath, same, same, empty, new Metadata(), options, answered);
  }

  /** Says that nothing more is sent; the peer ends the stream. */
  finish(): void {
    this.#stream.end();
  }

  /** Ends the stream and its connection at once, and tells so. */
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
