import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import type { Crowd } from "../net/connection-limiter.ts";
import { ServiceError } from "@quorate/services/base/error";
import { errorResponse } from "./adapter.ts";
import type { Services } from "@quorate/services/assembly/services";

/** Answers every call of another method than these with OVERLOADED, on connections beyond the crowd's limit. */
export function refuseAllBut(paths: readonly string[], node: Services, crowd: Crowd): ServerInterceptor {
  return ({ path }, call) => {
    if (paths.includes(path)) crowd.keep(call.getPeer());
    else {
      call.start = () => {
        const error = new ServiceError(
          "OVERLOADED",
          `${node.name} has too many connections; use another node, or fewer`,
        );
        const { details = "", metadata = null } = errorResponse(node, path, error);
        call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details, metadata });
      };
    }
    return call as ServerInterceptingCall;
  };
}
