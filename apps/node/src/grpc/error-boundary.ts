import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { statusText } from "@quorate/protos/contract";
import { resolveBundledFrame } from "../base/bundled-frame.ts";

/** Files that only read requests and write responses, in this project and in its libraries. */
const requestHandlingFiles =
  /[\\/](@grpc[\\/]grpc-js[\\/].*[\\/](server|stream-decoder|metadata)[\w-]*\.js|@grpc[\\/]reflection|fastify|@fastify|node[\\/](src|dist)[\\/](grpc|http)|services[\\/](src|dist)[\\/]api)\b/;
/** The consensus and storage code. After an uncaught error in it, the node's state cannot be trusted (R18). */
const consensusFiles = /[\\/](replica|store-level|synod|membership|transport-grpc|classic-level)[\\/]/;

/**
 * Sanitizes the status text of every call. A text that cannot be encoded would throw inside grpc-js and end the process
 * (R28).
 */
export const sanitizeStatus: ServerInterceptor = (_, call) => {
  const send = call.sendStatus.bind(call);
  call.sendStatus = (callStatus) => {
    const details = statusText(callStatus.details);
    send(details === callStatus.details ? callStatus : { ...callStatus, details });
  };
  // The call is not wrapped, because a wrapper would add work to every message of the peer streams.
  return call as ServerInterceptingCall;
};

/**
 * Whether an uncaught error affects only one request: it was thrown by request-handling code, with no consensus or
 * storage code on the stack. The client of that request times out.
 */
export function affectsOneRequest(error: unknown): boolean {
  if (!(error instanceof Error) || error.stack === undefined) return false;
  const frames = error.stack
    .split("\n")
    .filter((line) => /^\s+at /.test(line) && !/\(?node:|<anonymous>\)?$/.test(line))
    .map(resolveBundledFrame);
  const [thrower] = frames;
  return (
    thrower !== undefined && requestHandlingFiles.test(thrower) && !frames.some((frame) => consensusFiles.test(frame))
  );
}
