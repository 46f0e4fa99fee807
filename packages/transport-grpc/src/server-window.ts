import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { exchangeMethod } from "@quorate/protos/contract";
import { flowControlWindowBytes } from "./options.ts";

const created = "http2.server.stream.created";

/**
 * Raises the HTTP/2 flow control window of this process's servers above 64 KiB, as `channelOptions` does for clients.
 * grpc-js has no server option for it and exposes its connections only through stream notifications. Returns a function
 * that stops this for new streams.
 */
export function widenServerWindows(): () => void {
  subscribe(created, widen);
  return () => void unsubscribe(created, widen);
}

function widen(message: unknown): void {
  const { stream, headers } = message as { readonly stream: ServerHttp2Stream; readonly headers: IncomingHttpHeaders };
  const { session } = stream;
  if (headers[":path"] !== exchangeMethod.path || session === undefined || session.destroyed) return;
  // Only once per connection: too many unacknowledged SETTINGS frames would close it.
  if (session.state.effectiveLocalWindowSize === flowControlWindowBytes) return;
  session.setLocalWindowSize(flowControlWindowBytes);
  session.settings({ initialWindowSize: flowControlWindowBytes });
}
