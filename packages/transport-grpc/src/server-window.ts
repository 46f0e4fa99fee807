import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { flowControlWindowBytes } from "./options.ts";

const created = "http2.server.stream.created";
const widened = new WeakSet<object>();

/**
 * Raises the HTTP/2 flow control window from 64 KiB to `bytes` (default: 1 MiB) for each connection on which a server
 * of this process receives a call of the gRPC method `path`. grpc-js has no server option for it and exposes its
 * connections only through stream notifications. Returns a function that stops this for new streams.
 */
export function widenServerWindows(path: string, bytes: number = flowControlWindowBytes): () => void {
  const onStreamCreated = (message: unknown): void => {
    const { stream, headers } = message as {
      readonly stream: ServerHttp2Stream;
      readonly headers: IncomingHttpHeaders;
    };
    const { session } = stream;
    if (headers[":path"] !== path || session === undefined || session.destroyed) return;
    // Only once per connection: too many unacknowledged SETTINGS frames would close it.
    if (widened.has(session)) return;
    widened.add(session);
    session.setLocalWindowSize(Math.max(bytes, session.state.effectiveLocalWindowSize ?? 0));
    session.settings({ initialWindowSize: bytes });
  };
  subscribe(created, onStreamCreated);
  return () => void unsubscribe(created, onStreamCreated);
}
