import type { ServerHttp2Stream } from "node:http2";
import { unzipSync } from "node:zlib";
import { status } from "@grpc/grpc-js";
import { checkCompression } from "@quorate/protos/compression";
import { smallBytes } from "@quorate/services/internal";
import { acceptedEncodings, announceEncodings } from "@quorate/transport-grpc/internal";
import { countReceived } from "../base/received-bytes.ts";

/** The prefix of a gRPC message: a compression flag and a four-byte length. */
const prefixBytes = 5;
const noBytes = Buffer.alloc(0);

/** The consumer of a call's messages. After `fail` or `end`, nothing more is called. */
export interface MessageSink {
  /**
   * Reserves memory for a message that is not small, and calls `proceed` once it has, possibly synchronously. A message
   * for which it never does so is never delivered.
   */
  reserve(bytes: number, proceed: () => void): void;
  deliver(message: Buffer): void;
  end(): void;
  fail(code: status, details: string): void;
}

/**
 * Splits the data of a call into messages, one for each {@link read}. Unlike the decoder of grpc-js, it reads and
 * inflates a large message only when there is memory for it, and copies it once.
 */
export class MessageReader {
  readonly #stream: ServerHttp2Stream;
  readonly #sink: MessageSink;
  readonly #encoding: string;
  readonly #bytesMax: number;
  /** The data that has arrived and is not part of `#message` yet. */
  #unread: Buffer = noBytes;
  #message: Buffer | undefined;
  #filled = 0;
  #isCompressed = false;
  #isReserved = false;
  #state: "idle" | "reading" | "reserving" | "stopped" = "idle";
  #isAdvancing = false;
  #hasEnded = false;

  constructor(stream: ServerHttp2Stream, encoding: string, bytesMax: number, sink: MessageSink) {
    this.#stream = stream;
    this.#sink = sink;
    this.#encoding = encoding;
    this.#bytesMax = bytesMax;
    announceEncodings(stream, encoding);
    stream.on("data", (chunk: Buffer) => {
      countReceived(chunk.length);
      if (this.#state === "stopped") return;
      this.#unread = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
      this.#advance();
    });
    stream.on("end", () => {
      this.#hasEnded = true;
      this.#advance();
    });
  }

  /** Requests the next message, or the end. */
  read(): void {
    if (this.#state !== "idle") return;
    this.#state = "reading";
    this.#advance();
  }

  /** Discards what has arrived, and all that follows. */
  stop(): void {
    this.#state = "stopped";
    this.#unread = noBytes;
    this.#message = undefined;
    this.#stream.resume();
  }

  #advance(): void {
    // The sink may ask for the next message while it receives one.
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    try {
      while (this.#state === "reading" && this.#step());
    } finally {
      this.#isAdvancing = false;
    }
    if (this.#state === "reading" && this.#hasEnded) {
      this.#state = "stopped";
      this.#sink.end();
    } else if (this.#state === "reading") this.#stream.resume();
    else if (this.#state !== "stopped") this.#stream.pause();
  }

  /** Returns false if it needs more data. */
  #step(): boolean {
    if (this.#message === undefined) {
      if (this.#unread.length < prefixBytes) return false;
      const bytes = this.#unread.readUInt32BE(1);
      this.#isCompressed = this.#unread[0] !== 0;
      const fault = checkCompression(this.#unread.readUInt8(0), this.#encoding, acceptedEncodings);
      if (fault !== undefined) return this.#fail(status[fault.code], fault.details);
      if (bytes > this.#bytesMax)
        return this.#fail(
          status.RESOURCE_EXHAUSTED,
          `Received message larger than max (${bytes} vs ${this.#bytesMax})`,
        );
      // The size of a compressed message is unknown until it is inflated.
      if (bytes > smallBytes && !this.#isReserved) return this.#reserve(this.#isCompressed ? this.#bytesMax : bytes);
      // Without a copy, a small message would retain the data of the other calls that arrived with it.
      this.#message = Buffer.allocUnsafe(bytes);
      this.#filled = -prefixBytes;
    }
    const from = Math.max(0, -this.#filled);
    const copied = this.#unread.copy(this.#message, this.#filled + from, from);
    // Even an empty view would retain all that was read from the socket with it.
    this.#unread = from + copied === this.#unread.length ? noBytes : this.#unread.subarray(from + copied);
    this.#filled += from + copied;
    if (this.#filled < this.#message.length) return false;
    return this.#isCompressed ? this.#inflate(this.#message) : this.#deliver(this.#message);
  }

  #inflate(compressed: Buffer): boolean {
    let message: Buffer;
    try {
      message = unzipSync(compressed, { maxOutputLength: this.#isReserved ? this.#bytesMax : smallBytes });
    } catch (error) {
      if (!(error instanceof RangeError)) return this.#fail(status.INTERNAL, "Failed to decompress message");
      if (!this.#isReserved) return this.#reserve(this.#bytesMax);
      const details = `Received message that decompresses to a size larger than ${this.#bytesMax}`;
      return this.#fail(status.RESOURCE_EXHAUSTED, details);
    }
    // A small result is a view of zlib's larger buffer.
    return this.#deliver(message.length <= smallBytes ? Buffer.from(message) : message);
  }

  #reserve(bytes: number): true {
    this.#state = "reserving";
    this.#sink.reserve(bytes, () => {
      if (this.#state !== "reserving") return;
      this.#isReserved = true;
      this.#state = "reading";
      this.#advance();
    });
    return true;
  }

  #deliver(message: Buffer): true {
    this.#message = undefined;
    this.#isReserved = false;
    this.#state = "idle";
    this.#sink.deliver(message);
    return true;
  }

  #fail(code: status, details: string): true {
    this.stop();
    this.#sink.fail(code, details);
    return true;
  }
}
