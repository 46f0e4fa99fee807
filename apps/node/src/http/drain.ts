import type { Server } from "node:http";
import type { Socket } from "node:net";
import { underWayOn } from "./connection.ts";
import { remoteOf } from "./connection-limits.ts";

/**
 * Makes a stop of this server wait for requests alone. The returned function is called when it begins, and closes every
 * connection as soon as no request is under way on it; Node.js itself keeps those on which there was none yet.
 */
export function leaving(server: Server): () => void {
  /** By remote addresses: where TLS is spoken, a request has another socket than its connection, which this takes over. */
  const open = new Map<string, Socket>();
  let hasBegun = false;
  const remember = (socket: Socket): void => {
    if (hasBegun) return void socket.destroy();
    const remote = remoteOf(socket);
    open.set(remote, socket);
    socket.once("close", () => {
      if (open.get(remote) === socket) open.delete(remote);
    });
  };
  server.on("connection", remember).on("secureConnection", remember);
  return () => {
    hasBegun = true;
    for (const socket of open.values()) leave(socket);
  };
}

function leave(socket: Socket): void {
  const part = underWayOn(socket);
  if (part === undefined) socket.destroySoon();
  else part.once("close", () => leave(socket));
}
