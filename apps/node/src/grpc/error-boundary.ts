import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { statusText } from "@quorate/protos/contract";

/** Files whose errors are those of one answer: what reads requests and writes responses, here and in the libraries. */
const answering =
  /[\\/](@grpc[\\/]grpc-js[\\/].*[\\/](server|stream-decoder|metadata)[\w-]*\.js|@grpc[\\/]reflection|fastify|@fastify|node[\\/](src|dist)[\\/](grpc|http)|services[\\/](src|dist)[\\/]api)\b/;
/** Files that keep promises: after an error in the midst of them nothing can be believed (R18). */
const engine = /[\\/](replica|store-level|synod|membership|transport-grpc|classic-level)[\\/]/;

/**
 * Every status of every service, those of the library itself included, passes here: one that cannot be encoded would
 * throw where nobody catches it, and end the process (R28).
 */
export const soundStatus: ServerInterceptor = (_, call) => {
  const send = call.sendStatus.bind(call);
  call.sendStatus = (answer) => {
    const details = statusText(answer.details);
    send(details === answer.details ? answer : { ...answer, details });
  };
  // The same call, because one around it would handle every message of the streams between nodes once more.
  return call as ServerInterceptingCall;
};

/**
 * Whether an error that nobody caught cost no more than the answer it happened in: it was thrown by code that only
 * reads requests or writes answers, not called from within the engine. The caller's deadline ends its wait.
 */
export function isOfOneAnswer(error: unknown): boolean {
  if (!(error instanceof Error) || error.stack === undefined) return false;
  const frames = error.stack
    .split("\n")
    .filter((line) => /^\s+at /.test(line) && !/\(?node:|<anonymous>\)?$/.test(line));
  const [thrower] = frames;
  return thrower !== undefined && answering.test(thrower) && !frames.some((frame) => engine.test(frame));
}
