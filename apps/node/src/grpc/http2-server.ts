import type { Http2Server, IncomingHttpHeaders, ServerHttp2Session } from "node:http2";
import type { Server } from "@grpc/grpc-js";
import { services } from "@quorate/protos/calls";
import type { Services } from "@quorate/services/internal";
import { timerMsMax } from "@quorate/primitives";
import { streamResetLimits } from "../net/stream-resets.ts";
import { warnOfMissingField } from "./private-fields.ts";
import { renewStreamTables } from "./stream-tables.ts";

/** grpc-js exposes neither its HTTP/2 servers nor their options. */
interface Internals {
  readonly commonServerOptions?: object;
  createHttp2Server?: (...args: unknown[]) => Http2Server;
}

/**
 * Corrects how grpc-js uses HTTP/2, and passes each of its HTTP/2 servers to `onCreated`. Call it before the server
 * accepts connections.
 */
export function adjustHttp2Servers(node: Services, server: Server, onCreated: (created: Http2Server) => void): void {
  const internals = server as unknown as Internals;
  const create = internals.createHttp2Server?.bind(server);
  if (create === undefined)
    return warnOfMissingField(node, "the HTTP/2 server of grpc-js", "the isolation of errors in gRPC calls");
  Object.assign(internals.commonServerOptions ?? {}, streamResetLimits);
  internals.createHttp2Server = (...args) => {
    const created = create(...args);
    created.prependListener("stream", (_, headers) => dropDistantTimeout(headers));
    onCreated(created.on("session", skipUnanswerablePings).on("session", renewStreamTables));
    return created;
  };
}

/**
 * grpc-js destroys a connection whose keepalive ping fails, which happens to two kinds of healthy ones. Node.js sends
 * no ping after a GOAWAY. And nginx applies backpressure by not reading, so a ping waits behind the part of a backup
 * that a slow client has not received. TCP detects a dead host in these cases.
 */
function skipUnanswerablePings(session: ServerHttp2Session): void {
  let backups = 0;
  session.on("stream", (stream, headers) => {
    if (headers[":path"] !== services.Maintenance.Backup.path) return;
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
