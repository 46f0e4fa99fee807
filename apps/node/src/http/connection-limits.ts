import type { Socket } from "node:net";
import type { FastifyInstance } from "fastify";
import type { Crowd } from "../net/connection-limiter.ts";
import { ServiceError } from "@quorate/services/base/error";
import type { Services } from "@quorate/services/assembly/services";

/** Whether a node is well is told as long as there is any place at all. */
const always: ReadonlySet<string> = new Set(["/livez", "/readyz", "/healthz", "/metrics"]);

/** Answers OVERLOADED on connections beyond the crowd's limit, and closes those that nobody uses to make room. */
export function limitConnections(server: FastifyInstance, node: Services, crowd: Crowd): void {
  // By their remote addresses: where TLS is spoken, a request has another socket than its connection.
  const spare = new Set<string>();
  server.server.prependListener("connection", (socket: Socket) => {
    const place = crowd.admit(socket);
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
    throw new ServiceError("OVERLOADED", `${node.name} has too many connections; use another node, or fewer`);
  });
}

/** By which the same connection is known, whatever is spoken on it. */
export function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
