import {
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from "node:http2";
import { toError } from "@quorate/primitives";
import { decodeErrorDetails, errorDetailsKey } from "@quorate/protos/calls";
import { type Call, type CallEvents, type Ended, createFailure } from "./call.ts";
import { FrameReader, frame } from "../frames.ts";
import { slowMessageMs, unsentBytesMax } from "../limits.ts";
import { status } from "../status.ts";

/** The callbacks of a call over HTTP/2. */
interface Http2CallEvents extends CallEvents {
  /** The response headers arrived. */
  responded(headers: IncomingHttpHeaders): void;
  /**
   * A part of a response has arrived, or the empty message by which a node acknowledges a part of a request.
   * `isSlow` is false until the message has been on its way for longer than on any fast link.
   */
  progressed(isSlow: boolean): void;
}

/** The gRPC status for an HTTP error from a proxy or other non-gRPC server. Codes and messages match grpc-js. */
const codeByHttpStatus: ReadonlyMap<number | undefined, number> = new Map([
  [400, status.INTERNAL],
  [401, status.UNAUTHENTICATED],
  [403, status.PERMISSION_DENIED],
  [404, status.UNIMPLEMENTED],
  [429, status.UNAVAILABLE],
  [502, status.UNAVAILABLE],
  [503, status.UNAVAILABLE],
  [504, status.UNAVAILABLE],
]);

/** A gRPC call on an HTTP/2 stream. */
export class Http2Call implements Call {
  private readonly connection: ClientHttp2Session;
  private readonly events: Http2CallEvents;
  private readonly stream: ClientHttp2Stream | undefined;
  private readonly frames = new FrameReader(rejectCompressed);
  /** Node.js defers the event for the response headers to the next tick, so data can overtake it on a busy connection. */
  private readonly earlyChunks: Buffer[] = [];
  private messageBeganAt: number | undefined;
  private httpStatus: number | undefined;
  private trailers: IncomingHttpHeaders | undefined;
  private fault: Error | undefined;

  constructor(connection: ClientHttp2Session, headers: OutgoingHttpHeaders, events: Http2CallEvents) {
    this.connection = connection;
    this.events = events;
    this.stream = this.openStream(headers);
    if (this.stream === undefined) queueMicrotask(() => events.ended({ kind: "unsent" }));
  }

  write(message: Uint8Array): boolean {
    const { stream } = this;
    // The stream's own high-water mark is so low that the connection would idle between two large messages.
    return stream === undefined || stream.write(frame(message)) || stream.writableLength < unsentBytesMax;
  }

  end(): void {
    this.stream?.end();
  }

  pause(): void {
    this.stream?.pause();
  }

  resume(): void {
    this.stream?.resume();
  }

  cancel(): void {
    // `close` ignores a stream that the server has completed, which would wait for its paused data to be read.
    if (this.stream?.closed === true && this.stream.isPaused()) this.stream.destroy();
    else this.stream?.close(constants.NGHTTP2_CANCEL);
  }

  /** Opens the stream. Returns undefined if the connection takes no more streams. */
  private openStream(requestHeaders: OutgoingHttpHeaders): ClientHttp2Stream | undefined {
    let stream: ClientHttp2Stream;
    try {
      stream = this.connection.request(requestHeaders);
    } catch {
      return undefined;
    }
    // The close event reports the same error.
    stream.on("error", () => undefined);
    // Some versions of Node.js throw on a closed connection, and others return a stream without an id. All return one
    // after the last id, and leave the connection open.
    if (stream.pending) {
      this.connection.close();
      return undefined;
    }
    stream.on("response", (headers) => {
      this.httpStatus = headers[":status"];
      this.events.responded(headers);
      // A trailers-only response carries its status in the headers.
      if (headers["grpc-status"] !== undefined) this.trailers = headers;
      for (const chunk of this.earlyChunks.splice(0)) this.receive(chunk);
    });
    stream.on("trailers", (trailers) => (this.trailers = trailers));
    stream.on("data", (chunk: Buffer) => this.receive(chunk));
    stream.on("drain", () => this.events.drained?.());
    // The server may end the call while the request stream is still open.
    stream.on("end", () => {
      if (!stream.writableEnded) this.cancel();
    });
    stream.on("close", () => this.events.ended(this.classifyEnd(stream.rstCode)));
    return stream;
  }

  private receive(chunk: Buffer): void {
    if (this.httpStatus === undefined) this.earlyChunks.push(chunk);
    if (this.fault !== undefined || this.httpStatus !== 200) return;
    try {
      const frames = this.frames.push(chunk);
      if (frames.length > 0) this.messageBeganAt = undefined;
      if (this.frames.bufferedBytes > 0) {
        const time = performance.now();
        this.events.progressed(time - (this.messageBeganAt ??= time) >= slowMessageMs);
      } else if (frames.at(-1)?.message.length === 0) this.events.progressed(true);
      for (const { message } of frames) this.events.message(message);
      if (this.frames.bufferedBytes > 0) this.events.arriving?.(this.frames.bufferedBytes);
    } catch (error) {
      this.fault = toError(error);
      this.cancel();
    }
  }

  private classifyEnd(resetCode: number): Ended {
    const { connection, httpStatus, trailers, fault } = this;
    if (fault !== undefined) return createFailure(status.INTERNAL, `the response cannot be read: ${fault.message}`);
    if (trailers !== undefined) return parseTrailers(trailers);
    // REFUSED_STREAM guarantees that the request was not processed, unless a proxy sends it after a response.
    if (resetCode === constants.NGHTTP2_REFUSED_STREAM && httpStatus === undefined) return { kind: "unsent" };
    if (httpStatus === 413) {
      return createFailure(
        status.UNKNOWN,
        "Received HTTP status code 413: the request exceeds the body size limit of a proxy",
      );
    }
    if (httpStatus !== undefined && httpStatus !== 200) {
      return createFailure(
        codeByHttpStatus.get(httpStatus) ?? status.UNKNOWN,
        `Received HTTP status code ${httpStatus}`,
      );
    }
    if (connection.destroyed) return createFailure(status.UNAVAILABLE, "Connection dropped");
    if (resetCode === constants.NGHTTP2_CANCEL) return createFailure(status.CANCELLED, "Call cancelled");
    return createFailure(status.INTERNAL, `Received RST_STREAM with code ${resetCode}`);
  }
}

/**
 * Decodes the trailers. The reason and outcome come from their own trailers, because some proxies drop the binary
 * details.
 */
function parseTrailers(trailers: IncomingHttpHeaders): Ended {
  const code = Number(trailers["grpc-status"]);
  if (code === status.OK) return { kind: "ok" };
  const packed = firstHeaderValue(trailers[errorDetailsKey]);
  const details = packed === undefined ? undefined : decodeErrorDetails(Buffer.from(packed, "base64"));
  return {
    ...createFailure(
      Number.isInteger(code) ? code : status.UNKNOWN,
      decodeGrpcMessage(firstHeaderValue(trailers["grpc-message"]) ?? ""),
    ),
    reason: firstHeaderValue(trailers["quorate-reason"]) ?? details?.reason ?? "",
    outcome: firstHeaderValue(trailers["quorate-outcome"]) ?? "",
    metadata: details?.metadata ?? {},
  };
}

function firstHeaderValue(header: string | string[] | undefined): string | undefined {
  return typeof header === "object" ? header[0] : header;
}

function decodeGrpcMessage(message: string): string {
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}

/** The client never offers compression. */
function rejectCompressed(_length: number, flag: number): void {
  if (flag !== 0) throw new Error("compressed responses are not supported");
}
