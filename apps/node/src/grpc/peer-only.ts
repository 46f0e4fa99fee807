import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";

/** Refuses calls that only nodes may make, on connections of others. */
export function refuseNodesCalls(paths: readonly string[]): ServerInterceptor {
  return ({ path }, call) => {
    if (paths.includes(path)) {
      const details =
        "only nodes speak to a node so, with a certificate of --peer-trusted-ca-file: start this one with --peer-cert-file";
      call.start = () => call.sendStatus({ code: status.PERMISSION_DENIED, details, metadata: null });
    }
    return call as ServerInterceptingCall;
  };
}
