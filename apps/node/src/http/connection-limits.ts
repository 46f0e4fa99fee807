import type { Socket } from "node:net";
import type { FastifyInstance } from "fastify";
import type { ConnectionLimiter } from "../net/connection-limiter.ts";
import { ServiceError, type Services } from "@quorate/services/internal";

/** Probes and metrics are also served on the spare connections. */
const always: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz", "/metrics"]);

/** Responds with OVERLOADED on connections beyond the client limit, and closes idle connections to free slots. */
export function limitConnections(server: FastifyInstance, node: Services, limiter: ConnectionLimiter): void {
  // Keyed by remote address, because with TLS a request's socket is not the accepted socket.
  const spare = new Set<string>();
  server.server.prependListener("connection", (socket: Socket) => {
    const place = limiter.admit(socket);
    if (place === "served") return;
    server.server.closeIdleConnections();
    if (place === "none") return void socket.destroy();
    const remote = remoteOf(socket);
    spare.add(remote);
    socket.once("close", () => spare.delete(remote));
  });
  server.addHook("onRequest", async ({ raw }, reply) => {
    if (spare.size === 0 || !spare.has(remoteOf(raw.socket))) return;
    reply.header("connection", "close");
    if (always.has(raw.url ?? "")) return;
    throw new ServiceError(
      "OVERLOADED",
      `${node.name} has too many connections; use another node or open fewer connections`,
    );
  });
}

/** Identifies a connection, with or without TLS. */
export function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
