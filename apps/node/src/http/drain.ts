import type { Server } from "node:http";
import type { Socket } from "node:net";
import { getUnfinishedMessage } from "./connection.ts";
import { remoteAddressOf } from "../net/connection-limiter.ts";

/**
 * Returns a function that starts draining: each connection is closed as soon as it has no request in progress. Node.js
 * itself would keep connections that have not sent a request yet.
 */
export function createDrainer(server: Server): () => void {
  /** Keyed by remote address, so that a TLS socket replaces the TCP socket that it wraps. */
  const open = new Map<string, Socket>();
  let isDraining = false;
  const trackSocket = (socket: Socket): void => {
    if (isDraining) return void socket.destroy();
    const remote = remoteAddressOf(socket);
    open.set(remote, socket);
    socket.once("close", () => {
      if (open.get(remote) === socket) open.delete(remote);
    });
  };
  server.on("connection", trackSocket).on("secureConnection", trackSocket);
  return () => {
    isDraining = true;
    for (const socket of open.values()) closeWhenIdle(socket);
  };
}

function closeWhenIdle(socket: Socket): void {
  const part = getUnfinishedMessage(socket);
  if (part === undefined) socket.destroySoon();
  else part.once("close", () => closeWhenIdle(socket));
}
