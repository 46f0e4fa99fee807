import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { smallBytes } from "@quorate/services/internal";

/** The prefix of a gRPC message: a compression flag and a four-byte length. */
export const prefixBytes = 5;

/** Splits the data of a call into messages with their prefixes. It is a private field of a grpc-js call. */
interface Decoder {
  readonly readState: unknown;
  write: (chunk: Buffer) => Buffer[];
}

/**
 * Passes a small message that arrives in one piece directly to its handler. grpc-js would take it apart and join it
 * again, with several native calls. This interceptor needs the original grpc-js call, so earlier interceptors must not
 * wrap it.
 */
export const skipReassembly: ServerInterceptor = (_, call) => {
  const { decoder } = call as unknown as { readonly decoder?: Decoder };
  if (decoder?.readState === undefined) return call as ServerInterceptingCall;
  const betweenMessages = decoder.readState;
  const reassemble = decoder.write.bind(decoder);
  // Without a copy, the message would retain the data of the other calls that arrived with it.
  const write = (chunk: Buffer): Buffer[] =>
    decoder.readState === betweenMessages && isOneSmallMessage(chunk) ? [Buffer.from(chunk)] : reassemble(chunk);
  decoder.write = write;
  return call as ServerInterceptingCall;
};

function isOneSmallMessage(chunk: Buffer): boolean {
  const bytes = chunk.length - prefixBytes;
  return bytes >= 0 && bytes <= smallBytes && chunk.readUInt32BE(1) === bytes;
}
