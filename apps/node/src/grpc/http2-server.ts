import type { Http2Server, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from "node:http2";
import type { Server } from "@grpc/grpc-js";
import { services } from "@quorate/protos/calls";
import { timerMsMax } from "@quorate/primitives";
import { streamLimits } from "../net/stream-limits.ts";
import { customizeHttp2Servers, renewStreamTables } from "./private-fields.ts";

const backupPaths: ReadonlySet<unknown> = new Set([
  services.Maintenance.Backup.path,
  services.Maintenance.SaveBackup.path,
]);

/** Handles a new stream instead of grpc-js, if it returns true. */
type Answer = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => boolean;

/**
 * Corrects how grpc-js uses HTTP/2, and passes each of its HTTP/2 servers to `onCreated`. Call it before the server
 * accepts connections.
 */
export function adjustHttp2Servers(server: Server, answer: Answer, onCreated: (created: Http2Server) => void): void {
  customizeHttp2Servers(server, streamLimits, (created) => {
    created.prependListener("stream", (_, headers) => dropDistantTimeout(headers));
    interceptStreams(created, answer);
    onCreated(created.on("session", skipUnanswerablePings).on("session", renewStreamTables));
  });
}

function interceptStreams(server: Http2Server, answer: Answer): void {
  const emit = server.emit.bind(server) as (event: string, ...args: unknown[]) => boolean;
  const emitUnanswered = (event: string, ...args: unknown[]): boolean =>
    (event === "stream" && answer(args[0] as ServerHttp2Stream, args[1] as IncomingHttpHeaders)) ||
    emit(event, ...args);
  server.emit = emitUnanswered as typeof server.emit;
}

/**
 * grpc-js destroys a connection whose keepalive ping fails, which happens to two kinds of healthy ones. Node.js sends
 * no ping after a GOAWAY. And nginx applies backpressure by not reading, so a ping waits behind the part of a backup
 * that a slow client has not received. TCP detects a dead host in these cases.
 */
function skipUnanswerablePings(session: ServerHttp2Session): void {
  let backups = 0;
  session.on("stream", (stream, headers) => {
    if (!backupPaths.has(headers[":path"])) return;
    backups++;
    stream.once("close", () => backups--);
  });
  const ping = session.ping.bind(session);
  const pingIfAnswerable = (onReply: (error: Error | null) => void): boolean => {
    if (!session.closed && backups === 0) return ping(onReply);
    process.nextTick(onReply, null);
    return true;
  };
  session.ping = pingIfAnswerable as typeof ping;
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
