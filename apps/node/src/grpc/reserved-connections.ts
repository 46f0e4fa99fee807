import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import type { ConnectionLimiter } from "../net/connection-limiter.ts";
import { ServiceError, type Services } from "@quorate/services/internal";
import { errorResponse } from "./adapter.ts";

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
        const error = new ServiceError(
          "OVERLOADED",
          `${node.name} has too many connections; use another node or open fewer connections`,
        );
        const { details = "", metadata = null } = errorResponse(node, path, error);
        call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details, metadata });
      };
    }
    return call as ServerInterceptingCall;
  };
}
