import type { Socket } from "node:net";
import type { FastifyInstance } from "fastify";
import { type ConnectionLimiter, remoteAddressOf, tooManyConnectionsError } from "../net/connection-limiter.ts";
import type { Services } from "@quorate/services/internal";

/** Health probes and metrics are also served on connections beyond the client limit. */
const alwaysServedPaths: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz", "/metrics"]);

/** Responds with OVERLOADED on connections beyond the client limit, and closes idle connections to free slots. */
export function limitConnections(server: FastifyInstance, node: Services, limiter: ConnectionLimiter): void {
  // Keyed by remote address, because with TLS a request's socket is not the accepted socket.
  const spare = new Set<string>();
  server.server.prependListener("connection", (socket: Socket) => {
    const admission = limiter.admit(socket);
    if (admission === "served") return;
    server.server.closeIdleConnections();
    if (admission === "none") return void socket.destroy();
    const remote = remoteAddressOf(socket);
    spare.add(remote);
    socket.once("close", () => spare.delete(remote));
  });
  server.addHook("onRequest", async ({ raw }, reply) => {
    if (spare.size === 0 || !spare.has(remoteAddressOf(raw.socket))) return;
    reply.header("connection", "close");
    if (alwaysServedPaths.has(raw.url ?? "")) return;
    throw tooManyConnectionsError(node);
  });
}
