import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";

/** The callbacks of a socket share one listener, because a client can pipeline thousands of requests. */
const callbacksBySocket = new WeakMap<Socket, Set<() => void>>();

/**
 * Calls the listener once, when the response or its socket closes, or immediately if one is closed already. A pipelined
 * response that has not started emits no event if its connection closes after a CONNECT request.
 */
export function onceResponseClosed(socket: Socket, response: ServerResponse, listener: () => void): void {
  if (response.destroyed || socket.destroyed) return listener();
  const callbacks = callbacksBySocket.getOrInsertComputed(socket, createCallbacks);
  const close = (): void => {
    if (callbacks.delete(close)) listener();
  };
  callbacks.add(close);
  response.once("close", close);
}

function createCallbacks(socket: Socket): Set<() => void> {
  const callbacks = new Set<() => void>();
  socket.once("close", () => {
    for (const close of callbacks) close();
  });
  return callbacks;
}
