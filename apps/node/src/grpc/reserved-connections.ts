import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import { type ConnectionLimiter, tooManyConnectionsError } from "../net/connection-limiter.ts";
import type { Services } from "@quorate/services/internal";
import { toErrorResponse } from "./adapter.ts";

/** Rejects all calls except those in `paths` with OVERLOADED. It is used for connections beyond the client limit. */
export function rejectAllExcept(
  paths: readonly string[],
  node: Services,
  limiter: ConnectionLimiter,
): ServerInterceptor {
  return ({ path }, call) => {
    if (paths.includes(path)) limiter.markAsPeer(call.getPeer());
    else {
      call.start = () => {
        const { details = "", metadata = null } = toErrorResponse(node, path, tooManyConnectionsError(node));
        call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details, metadata });
      };
    }
    return call as ServerInterceptingCall;
  };
}
