import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import type { Services } from "@quorate/services/internal";
import { type ConnectionLimiter, tooManyConnectionsError } from "../net/connection-limiter.ts";
import { toErrorResponse } from "./adapter.ts";

/** Rejects peer RPCs. It is used by the server that handles connections without a peer certificate. */
export function rejectPeerCalls(paths: readonly string[]): ServerInterceptor {
  return ({ path }, call) => {
    if (paths.includes(path)) {
      const details =
        "peer RPCs require a certificate issued by the CA in --peer-trusted-ca-file; start the calling node with --peer-cert-file";
      call.start = () => call.sendStatus({ code: status.PERMISSION_DENIED, details, metadata: null });
    }
    return call as ServerInterceptingCall;
  };
}

/**
 * Passes the calls in `paths` to `admit`, and rejects all others with OVERLOADED. It is used for connections beyond the
 * client limit.
 */
export function rejectAllExcept(
  paths: readonly string[],
  node: Services,
  limiter: ConnectionLimiter,
  admit: ServerInterceptor,
): ServerInterceptor {
  return (method, call) => {
    if (paths.includes(method.path)) {
      limiter.markAsPeer(call.getPeer());
      return admit(method, call);
    }
    call.start = () => {
      const { details = "", metadata = null } = toErrorResponse(node, method.path, tooManyConnectionsError(node));
      call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details, metadata });
    };
    return call as ServerInterceptingCall;
  };
}
