import { constants } from "node:http2";
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from "node:http2";
import { decodeErrorDetails, errorDetailsKey } from "@quorate/protos/calls";
import { type Call, type CallEvents, type Ended, failure } from "./call.ts";
import { FrameReader, frameOf } from "./frames.ts";
import { unsentBytesMax } from "../limits.ts";
import { status } from "../status.ts";
import type { TraceHeaders } from "./tracing.ts";

/** The callbacks of a call over HTTP/2. */
interface Http2CallEvents extends CallEvents {
  /** The response headers arrived. */
  responded(headers: IncomingHttpHeaders): void;
}

/** What HTTP says of a call that never reached a gRPC server. Codes and words are those of the gRPC library. */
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

/** A gRPC call as a stream of HTTP/2. */
export class Http2Call implements Call {
  private readonly connection: ClientHttp2Session;
  private readonly events: Http2CallEvents;
  private readonly stream: ClientHttp2Stream | undefined;
  private readonly frames = new FrameReader();
  private httpStatus: number | undefined;
  private trailers: IncomingHttpHeaders | undefined;
  private fault: Error | undefined;

  constructor(
    connection: ClientHttp2Session,
    path: string,
    timeoutMs: number | undefined,
    events: Http2CallEvents,
    token: string | undefined,
    trace: TraceHeaders | undefined,
  ) {
    this.connection = connection;
    this.events = events;
    this.stream = this.begin(path, timeoutMs, token, trace);
    if (this.stream === undefined) queueMicrotask(() => events.ended({ kind: "unsent" }));
  }

  write(message: Uint8Array): boolean {
    const { stream } = this;
    // Its own answer would leave the connection idle between two large messages.
    return stream === undefined || stream.write(frameOf(message)) || stream.writableLength < unsentBytesMax;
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
    this.stream?.close(constants.NGHTTP2_CANCEL);
  }

  /** Undefined if the connection was closed meanwhile. */
  private begin(
    path: string,
    timeoutMs: number | undefined,
    token: string | undefined,
    trace: TraceHeaders | undefined,
  ): ClientHttp2Stream | undefined {
    let stream: ClientHttp2Stream;
    try {
      stream = this.connection.request({
        ":method": "POST",
        ":path": path,
        "content-type": "application/grpc",
        te: "trailers",
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        // At most eight digits are allowed.
        ...(timeoutMs === undefined ? {} : { "grpc-timeout": `${Math.min(timeoutMs, 99_999_999)}m` }),
        ...trace,
      });
    } catch {
      return undefined;
    }
    stream.on("response", (headers) => {
      this.httpStatus = headers[":status"];
      this.events.responded(headers);
      // A call that ends at once has its trailers there.
      if (headers["grpc-status"] !== undefined) this.trailers = headers;
    });
    stream.on("trailers", (trailers) => (this.trailers = trailers));
    stream.on("data", (piece: Buffer) => this.receive(piece));
    stream.on("drain", () => this.events.drained?.());
    // A server may end a call of which there could be more.
    stream.on("end", () => {
      if (!stream.writableEnded) this.cancel();
    });
    // Its end says the same.
    stream.on("error", () => undefined);
    stream.on("close", () => this.events.ended(this.endOf(stream.rstCode)));
    return stream;
  }

  private receive(piece: Buffer): void {
    if (this.fault !== undefined || this.httpStatus !== 200) return;
    try {
      for (const message of this.frames.push(piece)) this.events.message(message);
    } catch (error) {
      this.fault = error instanceof Error ? error : new Error(String(error));
      this.cancel();
    }
  }

  private endOf(resetCode: number): Ended {
    const { connection, httpStatus, trailers, fault } = this;
    if (fault !== undefined) return failure(status.INTERNAL, `the answer cannot be read: ${fault.message}`);
    if (trailers !== undefined) return endOfTrailers(trailers);
    // The server promises that it has not begun. One that has answered already had, whatever a proxy makes of its end.
    if (resetCode === constants.NGHTTP2_REFUSED_STREAM && httpStatus === undefined) return { kind: "unsent" };
    if (httpStatus === 413) {
      return failure(
        status.UNKNOWN,
        "Received HTTP status code 413: the request exceeds the body size limit of a proxy",
      );
    }
    if (httpStatus !== undefined && httpStatus !== 200) {
      return failure(codeByHttpStatus.get(httpStatus) ?? status.UNKNOWN, `Received HTTP status code ${httpStatus}`);
    }
    if (connection.destroyed) return failure(status.UNAVAILABLE, "Connection dropped");
    if (resetCode === constants.NGHTTP2_CANCEL) return failure(status.CANCELLED, "Call cancelled");
    return failure(status.INTERNAL, `Received RST_STREAM with code ${resetCode}`);
  }
}

/** What the trailers say: the two plain ones decide, the details, which some proxies drop, add the facts. */
function endOfTrailers(trailers: IncomingHttpHeaders): Ended {
  const code = Number(trailers["grpc-status"]);
  if (code === status.OK) return { kind: "ok" };
  const packed = text(trailers[errorDetailsKey]);
  const details = packed === undefined ? undefined : decodeErrorDetails(Buffer.from(packed, "base64"));
  return {
    ...failure(Number.isInteger(code) ? code : status.UNKNOWN, decoded(text(trailers["grpc-message"]) ?? "")),
    reason: text(trailers["quorate-reason"]) ?? details?.reason ?? "",
    outcome: text(trailers["quorate-outcome"]) ?? "",
    metadata: details?.metadata ?? {},
  };
}

function text(header: string | string[] | undefined): string | undefined {
  return typeof header === "object" ? header[0] : header;
}

function decoded(message: string): string {
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}
