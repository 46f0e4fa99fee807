import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";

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
