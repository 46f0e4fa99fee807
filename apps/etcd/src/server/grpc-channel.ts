import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { gunzipSync } from "node:zlib";
import { messageOf, timerMsMax } from "@quorate/primitives";
import { type Part, noBytes } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import type { Channel } from "./calls.ts";
import { FrameReader, acceptedEncodings, frame, requireAcceptedCompression } from "./grpc-frames.ts";

const responseHeaders = { ":status": 200, "content-type": "application/grpc" };
const encodingHeaders = { ...responseHeaders, "grpc-accept-encoding": acceptedEncodings.join() };
const responseOptions = { waitForTrailers: true, sendDate: false };
const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 };
const messageLengthMax = 1_024;

/** A gRPC call. Requests may be compressed with gzip; responses never are. */
export class GrpcChannel implements Channel {
  readonly input: ServerHttp2Stream;
  readonly output: ServerHttp2Stream;
  readonly timeoutMs: number | undefined;
  readonly requiresLeader: boolean;
  readonly #encoding: string;
  readonly #maxBytes: number;
  readonly #frames: FrameReader;
  #reserve: ((bytes: number) => void) | undefined;

  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, maxBytes: number) {
    this.input = this.output = stream;
    this.timeoutMs = parseTimeout(String(headers["grpc-timeout"]));
    this.requiresLeader = headers["hasleader"] === "true";
    this.#encoding = String(headers["grpc-encoding"] ?? "identity");
    this.#maxBytes = maxBytes;
    this.#frames = new FrameReader(maxBytes, (bytes) => this.#reserve?.(bytes));
  }

  get bufferedBytes(): number {
    return this.#frames.bufferedBytes;
  }

  *read(chunk: Buffer, reserve?: (bytes: number) => void): Iterable<Uint8Array> {
    this.#reserve = reserve;
    for (const { flag, message } of this.#frames.push(chunk)) {
      requireAcceptedCompression(flag, this.#encoding);
      // gzip ends with the size of its content. If that is wrong, the caller still counts the result.
      if (flag !== 0 && message.length >= 4)
        reserve?.(Math.min(this.#maxBytes, message.readUInt32LE(message.length - 4)));
      yield flag === 0 ? message : this.#decompress(message);
    }
  }

  write(response: Uint8Array): void {
    this.#writeBytes(frame(response));
  }

  startParts(byteLength: number): (part: Part) => void {
    const prefix = frame(noBytes);
    prefix.writeUInt32BE(byteLength, 1);
    this.#writeBytes(prefix);
    return ({ bytes }) => this.#writeBytes(bytes);
  }

  end(error: EtcdError | undefined): void {
    const stream = this.output;
    if (stream.closed || stream.destroyed) return;
    const sendStatus = (): void => {
      if (stream.headersSent) stream.sendTrailers(statusOf(error));
      else stream.respond({ ...this.#responseHeaders, ...statusOf(error) }, { endStream: true });
      // The stream would stay open until the client ends its side. Node.js sends trailers in the next turn.
      if (!stream.readableEnded) setImmediate(() => stream.close());
    };
    if (stream.headersSent) stream.on("wantTrailers", sendStatus).end();
    else sendStatus();
  }

  get #responseHeaders(): OutgoingHttpHeaders {
    return this.#encoding === "identity" ? responseHeaders : encodingHeaders;
  }

  #writeBytes(bytes: Uint8Array): void {
    const stream = this.output;
    if (stream.closed || stream.destroyed || bytes.length === 0) return;
    if (!stream.headersSent) stream.respond(this.#responseHeaders, responseOptions);
    stream.write(bytes);
  }

  #decompress(message: Buffer): Buffer {
    try {
      return gunzipSync(message, { maxOutputLength: this.#maxBytes });
    } catch (error) {
      throw new EtcdError(
        error instanceof RangeError ? 8 : 13,
        `grpc: cannot decompress the request: ${messageOf(error)}`,
      );
    }
  }
}

function statusOf(error: EtcdError | undefined): OutgoingHttpHeaders {
  if (error === undefined) return { "grpc-status": "0" };
  const message = error.message.slice(0, messageLengthMax).trim().toWellFormed();
  return { "grpc-status": error.code, "grpc-message": message.replaceAll(/[^ -$&-~]+/g, encodeURIComponent) };
}

function parseTimeout(text: string): number | undefined {
  const timeoutMs = Math.ceil(Number(text.slice(0, -1)) * (unitsMs[text.slice(-1)] ?? Number.NaN));
  return timeoutMs >= 0 && timeoutMs <= timerMsMax ? timeoutMs : undefined;
}
