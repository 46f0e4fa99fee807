import type { MethodDefinition } from "@grpc/grpc-js";

const identity = (bytes: Buffer): Buffer => bytes;

function defineMethod(name: string, isStream: boolean): MethodDefinition<Buffer, Buffer> {
  return {
    path: `/quorate.bench.Echo/${name}`,
    requestStream: isStream,
    responseStream: isStream,
    requestSerialize: identity,
    requestDeserialize: identity,
    responseSerialize: identity,
    responseDeserialize: identity,
  };
}

/** A service that echoes raw bytes, without serialization. */
export const echo: {
  readonly Unary: MethodDefinition<Buffer, Buffer>;
  readonly Stream: MethodDefinition<Buffer, Buffer>;
} = { Unary: defineMethod("Unary", false), Stream: defineMethod("Stream", true) };
