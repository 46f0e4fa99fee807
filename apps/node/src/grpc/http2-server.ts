import type { Http2Server, ServerHttp2Session } from "node:http2";
import type { Server } from "@grpc/grpc-js";
import { services } from "@quorate/protos/calls";
import type { Services } from "@quorate/services/internal";
import { streamResetLimits } from "../net/stream-resets.ts";
import { warnOfMissingField } from "./private-fields.ts";
import { renewStreamTables } from "./stream-tables.ts";
import { dropDistantTimeout } from "./timeout-header.ts";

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
