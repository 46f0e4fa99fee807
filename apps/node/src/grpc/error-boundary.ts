import type { Http2Server } from "node:http2";
import type { Server, ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { statusText } from "@quorate/protos/contract";
import type { Services } from "@quorate/services/internal";
import { isolateRequestEvents, isolateServerEvents } from "../net/isolate.ts";
import { warnOfMissingField } from "./private-fields.ts";
import { dropDistantTimeout } from "./timeout-header.ts";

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
 * exempt: they run the consensus code, whose state cannot be trusted after an exception (R18). Call it before the server
 * accepts connections. It also corrects the timeouts that grpc-js would misread.
 */
export function isolateCalls(node: Services, server: Server, peerPaths: readonly string[]): void {
  // grpc-js does not expose its HTTP/2 servers.
  const internals = server as unknown as { createHttp2Server?: (...args: unknown[]) => Http2Server };
  const create = internals.createHttp2Server?.bind(server);
  if (create === undefined)
    return warnOfMissingField(node, "the HTTP/2 server of grpc-js", "the isolation of errors in gRPC calls");
  internals.createHttp2Server = (...args) => {
    const http2Server = create(...args);
    isolateServerEvents(node.log, http2Server);
    return http2Server.prependListener("stream", (stream, headers) => {
      dropDistantTimeout(headers);
      if (!peerPaths.includes(headers[":path"] ?? "")) isolateRequestEvents(node.log, stream);
    });
  };
}
