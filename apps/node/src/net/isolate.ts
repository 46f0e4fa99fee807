import type { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { Stream } from "node:stream";
import type { Logger } from "../base/log.ts";

/** Passes the exceptions of an emitter's listeners, including those that libraries add, to `onError`. */
export function catchListenerErrors(
  emitter: EventEmitter,
  onError: (error: unknown, args: readonly unknown[]) => void,
): void {
  const emit = emitter.emit.bind(emitter);
  const emitSafely = (...args: Parameters<typeof emit>): boolean => {
    try {
      return emit(...args);
    } catch (error) {
      onError(error, args.slice(1));
      return true;
    }
  };
  // V8 allocates a function literal in the old generation if it is assigned directly to a property. It would keep the
  // whole request in memory until the next full garbage collection.
  emitter.emit = emitSafely;
}

/** A socket, an HTTP request or response, or an HTTP/2 stream. */
type RequestStream = EventEmitter & { destroy(error?: Error): unknown };

/**
 * Makes an exception in a listener of an HTTP or HTTP/2 server abort the request or connection that the event delivers.
 * An exception in any other event concerns the whole server, and is rethrown.
 */
export function isolateServerEvents(log: Logger, server: EventEmitter): void {
  catchListenerErrors(server, (error, args) => {
    const streams = args.filter((each): each is RequestStream => each instanceof Stream);
    if (streams.length === 0) throw error;
    abortRequest(log, streams, error);
  });
}

/** Makes an exception in a listener of a request's streams abort that request. */
export function isolateRequestEvents(log: Logger, ...streams: readonly RequestStream[]): void {
  for (const stream of streams) catchListenerErrors(stream, (error) => abortRequest(log, streams, error));
}

function abortRequest(log: Logger, streams: readonly RequestStream[], error: unknown): void {
  log.error({ err: error }, "aborted a request after an error in its handler");
  // Without an error, an HTTP/2 stream would appear to have ended normally.
  for (const stream of streams) stream.on("error", () => {}).destroy(new Error("the request was aborted"));
}

/** Wraps the handler of a connection so that an exception closes that connection instead of ending the process. */
export function isolateErrors<Connection extends Socket>(
  log: Logger,
  handle: (socket: Connection) => void,
): (socket: Connection) => void {
  return (socket) => {
    try {
      handle(socket);
    } catch (error) {
      log.error({ err: error, from: socket.remoteAddress }, "closed a connection after an error in its handler");
      socket.destroy();
    }
  };
}
