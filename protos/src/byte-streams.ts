import type { MethodDefinition } from "@grpc/grpc-js";
import { services } from "./services.ts";

/**
 * Passes bytes through. With a real decoder, grpc-js would end the stream on a malformed message before the handler
 * could respond.
 */
function identity(bytes: Buffer): Buffer {
  return bytes;
}

/** Defines a gRPC method whose messages are raw bytes. It is bidirectional streaming by default. */
export function overBytes(
  path: string,
  { requestStream = true, responseStream = true }: Partial<MethodDefinition<Buffer, Buffer>> = {},
): MethodDefinition<Buffer, Buffer> {
  return {
    path,
    requestStream,
    responseStream,
    requestSerialize: identity,
    requestDeserialize: identity,
    responseSerialize: identity,
    responseDeserialize: identity,
  };
}

/**
 * `Session.Operate` over raw bytes. Encode and decode requests with `writeRequest` and `readRequests`, and responses
 * with `writeResponse` and `readResponses`.
 */
export const operateMethod: MethodDefinition<Buffer, Buffer> = overBytes(services.Session.Operate.path);

/** `Peer.Exchange` over raw bytes. Each message is one encoded `Frame`. */
export const exchangeMethod: MethodDefinition<Buffer, Buffer> = overBytes(services.Peer.Exchange.path);
