import type { Http2Server } from "node:http2";
import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { statusText } from "@quorate/protos/contract";
import type { Services } from "@quorate/services/internal";
import { isolateRequestEvents, isolateServerEvents } from "../net/isolate.ts";

/**
 * Sanitizes the status text of every call. A text that cannot be encoded would throw inside grpc-js and abort the call
 * (R28).
 */
export const sanitizeStatus: ServerInterceptor = (_, call) => {
  const send = call.sendStatus.bind(call);
  const sendSanitized: typeof send = (callStatus) => {
    const details = statusText(callStatus.details);
    send(details === callStatus.details ? callStatus : { ...callStatus, details });
  };
  call.sendStatus = sendSanitized;
  // The call is not wrapped, because a wrapper would add work to every message of the peer streams.
  return call as ServerInterceptingCall;
};

/**
 * Makes an exception in grpc-js or in an interceptor abort only its call (R28). The events of an open peer stream are
 * exempt: they run the consensus code, whose state cannot be trusted after an exception (R18).
 */
export function isolateCalls({ log }: Services, server: Http2Server, peerPaths: readonly string[]): void {
  isolateServerEvents(log, server);
  server.prependListener("stream", (stream, headers) => {
    if (!peerPaths.includes(headers[":path"] ?? "")) isolateRequestEvents(log, stream);
  });
}
