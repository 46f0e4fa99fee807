import { subscribe } from "node:diagnostics_channel";
import type { ServerHttp2Session, ServerHttp2Stream } from "node:http2";

/** The options of an HTTP/2 server that limit how many streams of a connection may end early. */
export const streamLimits = {
  // By default, Node.js drops a connection after 1,000 cancellations, with all its other calls. One signal can cancel
  // more, as can the clients of one proxy.
  streamResetBurst: 100_000,
  streamResetRate: 10_000,
  // A client can open more than the permitted streams before it has read the limit. It repeats the refused ones, so they
  // must not end its connection.
  maxSessionInvalidFrames: 100_000,
  maxSessionRejectedStreams: 100_000,
} as const;

/** The highest stream id. The OkHttp transport of grpc-java reads a higher limit as negative, and opens no more streams. */
const unlimitedStreams = 2 ** 31 - 1;

/** The event `stream` comes too late for a connection's first data: Node.js has created all its streams by then. */
const onStreamCreated = new WeakMap<object, () => void>();
subscribe("http2.server.stream.created", (message) => {
  const { stream } = message as { readonly stream: ServerHttp2Stream };
  onStreamCreated.get(stream.session ?? stream)?.();
});

/**
 * Returns a listener for new sessions that bounds the streams which all of them open in one turn of the event loop.
 * Node.js frees a stream only after the turn, even if it is refused, and a turn reads from every connection. Once a
 * lower limit is on its way to a client, HTTP/2 refuses its further streams without any memory. gRPC clients repeat those.
 * Otherwise a connection has no limit, because quorate's client takes a server with one for a proxy.
 */
export function limitStreamsPerTurn(streamsMax: number): (session: ServerHttp2Session) => void {
  let opened = 0;
  const reset = (): void => void (opened = 0);
  return (session) => {
    let isHeld = false;
    const release = (): void => {
      isHeld = false;
      if (!session.destroyed) session.settings({ maxConcurrentStreams: unlimitedStreams });
    };
    onStreamCreated.set(session, () => {
      if (opened++ === 0) setImmediate(reset);
      if (opened <= streamsMax || isHeld || session.destroyed) return;
      isHeld = true;
      session.settings({ maxConcurrentStreams: 0 }, release);
    });
  };
}
