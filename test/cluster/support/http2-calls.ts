import { type ClientHttp2Session, type IncomingHttpHeaders, connect, constants } from "node:http2";
import { gzipSync } from "node:zlib";
import { frame } from "@quorate/client/frames";

/** A gRPC call that no client library checks, retries or holds back. */
export interface Http2Call {
  readonly path: string;
  /** The framed messages. */
  readonly body: Uint8Array;
  /** The timeout that the server is told. Default: none. */
  readonly deadlineMs?: number;
  /** `unread`: the client reads no response. `unfinished`: it withholds the last byte of the request. */
  readonly stall?: "unread" | "unfinished";
}

export type Encoding = "plain" | "gzip";

/** Frames a message. */
export function encodeBody(message: Uint8Array, encoding: Encoding): Buffer {
  return encoding === "gzip" ? frame(gzipSync(message, { level: 1 }), 1) : frame(message);
}

/** Opens a connection, whose failure is reported by its calls. */
export function connectHttp2(url: string): ClientHttp2Session {
  return connect(url, { maxSessionMemory: 2 ** 20, peerMaxConcurrentStreams: 2 ** 20 }).on("error", () => undefined);
}

/**
 * Resolves with `ok`, with a node's reason and outcome as in `OVERLOADED not-applied`, with the code and the beginning of
 * another gRPC error, or with `no status`.
 */
export function callHttp2(session: ClientHttp2Session, call: Http2Call, timeoutMs: number): Promise<string> {
  const { path, body, deadlineMs, stall } = call;
  if (session.closed || session.destroyed) return Promise.resolve("no status");
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
    ...(deadlineMs !== undefined && { "grpc-timeout": `${deadlineMs}m` }),
    ...(body[0] === 1 && { "grpc-encoding": "gzip" }),
  });
  if (stall === "unfinished") stream.write(body.subarray(0, -1));
  else stream.end(body);
  if (stall !== "unread") stream.resume();
  return new Promise((resolve) => {
    const end = (label: string): void => {
      clearTimeout(timer);
      resolve(label);
      if (!stream.writableFinished || label === "no status") stream.close(constants.NGHTTP2_CANCEL);
    };
    const timer = setTimeout(end, timeoutMs, "no status");
    const onHeaders = (headers: IncomingHttpHeaders): void => {
      if ("grpc-status" in headers) end(describeStatus(headers));
    };
    stream.on("response", onHeaders).on("trailers", onHeaders);
    stream.on("error", () => undefined).on("close", () => end("no status"));
  });
}

function describeStatus(headers: IncomingHttpHeaders): string {
  const { "grpc-status": code, "grpc-message": message = "", "quorate-reason": reason } = headers;
  if (code === "0") return "ok";
  if (reason !== undefined) return `${String(reason)} ${String(headers["quorate-outcome"])}`;
  const words = decodeURIComponent(String(message)).replaceAll(/\d+/g, "N");
  return `${String(code)} ${words.slice(0, 36)}`;
}
