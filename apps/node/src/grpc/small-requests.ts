import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { smallBytes } from "@quorate/services/internal";

/** The prefix of a gRPC message: a compression flag and a four-byte length. */
export const prefixBytes = 5;

/** Splits the data of a call into messages with their prefixes. It is a private field of a grpc-js call. */
interface Decoder {
  write: (chunk: Buffer) => Buffer[];
}

/**
 * Passes a small request that arrives in one piece directly to its handler. grpc-js would take it apart and join it
 * again, with an allocation outside the heap. This interceptor needs the original grpc-js call, so earlier interceptors
 * must not wrap it.
 */
export const skipReassembly: ServerInterceptor = ({ requestStream }, call) => {
  const { decoder } = call as unknown as { readonly decoder?: Decoder };
  if (requestStream || typeof decoder?.write !== "function") return call as ServerInterceptingCall;
  const write = decoder.write.bind(decoder);
  const writeFirst = (chunk: Buffer): Buffer[] => {
    decoder.write = write;
    // Without a copy, the request would retain the data of the other calls that arrived with it.
    return isOneSmallMessage(chunk) ? [Buffer.from(chunk)] : write(chunk);
  };
  decoder.write = writeFirst;
  return call as ServerInterceptingCall;
};

function isOneSmallMessage(chunk: Buffer): boolean {
  const bytes = chunk.length - prefixBytes;
  return bytes >= 0 && bytes <= smallBytes && chunk.readUInt32BE(1) === bytes;
}
