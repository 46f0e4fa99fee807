import type { Http2Server, IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { Server, ServerOptions } from "@grpc/grpc-js";
import { timerMsMax } from "@quorate/primitives";
import { defaultTransportLimits } from "@quorate/transport-grpc";
import { streamLimits } from "../net/stream-limits.ts";
import { keepaliveOptions, replaceKeepalive } from "./keepalive.ts";
import { customizeHttp2Servers, renewStreamTables } from "./private-fields.ts";

/** Handles a new stream instead of grpc-js, if it returns true. */
type Answer = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => boolean;

/**
 * Corrects how grpc-js uses HTTP/2, and passes each of its HTTP/2 servers to `onCreated`. Call it before the server
 * accepts connections.
 */
export function adjustHttp2Servers(
  server: Server,
  options: ServerOptions,
  answer: Answer,
  onCreated: (created: Http2Server) => void,
): void {
  const keepaliveTimeoutMs = options["grpc.keepalive_timeout_ms"] ?? defaultTransportLimits.keepaliveTimeoutMs;
  customizeHttp2Servers(server, { ...streamLimits, ...keepaliveOptions }, (created) => {
    created.prependListener("stream", (_, headers) => dropDistantTimeout(headers));
    interceptStreams(created, answer);
    created.on("session", (session) => replaceKeepalive(session, keepaliveTimeoutMs));
    onCreated(created.on("session", renewStreamTables));
  });
}

function interceptStreams(server: Http2Server, answer: Answer): void {
  const emit = server.emit.bind(server) as (event: string, ...args: unknown[]) => boolean;
  const emitUnanswered = (event: string, ...args: unknown[]): boolean =>
    (event === "stream" && answer(args[0] as ServerHttp2Stream, args[1] as IncomingHttpHeaders)) ||
    emit(event, ...args);
  server.emit = emitUnanswered as typeof server.emit;
}

const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 };

/**
 * Removes a timeout of 24.8 days or more, so that the call has no deadline. Call it before grpc-js reads the headers:
 * it truncates the milliseconds to 32 bits, which can end the call immediately.
 */
function dropDistantTimeout(headers: IncomingHttpHeaders): void {
  const text = headers["grpc-timeout"];
  if (typeof text !== "string") return;
  if (Number(text.slice(0, -1)) * (unitsMs[text.slice(-1)] ?? 0) > timerMsMax) delete headers["grpc-timeout"];
}
