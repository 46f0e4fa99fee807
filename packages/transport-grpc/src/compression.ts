import type { OutgoingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import { checkCompression } from "@quorate/protos/compression";

/** The encodings that grpc-js announces in its response headers. */
export const acceptedEncodings: readonly string[] = ["identity", "deflate", "gzip"];

/** Makes the response to a compressed call list the accepted encodings. grpc-js omits them if it has only a status. */
export function announceEncodings(stream: ServerHttp2Stream, encoding: string): void {
  if (encoding === "identity") return;
  const respond = stream.respond.bind(stream);
  stream.respond = (headers, options) =>
    respond({ ...(headers as OutgoingHttpHeaders), "grpc-accept-encoding": acceptedEncodings.join() }, options);
}

/** Private fields of a call of grpc-js, whose version is pinned. */
interface CallInternals {
  readonly stream: ServerHttp2Stream;
  readonly incomingEncoding: string;
  decompressAndMaybePush(entry: { readonly compressedMessage: Buffer }): Promise<void>;
}

/** Rejects a message with an invalid Compressed-Flag, which grpc-js would read as uncompressed. */
export const rejectInvalidCompression: ServerInterceptor = (_, call) => {
  const internals = call as unknown as CallInternals;
  const read = internals.decompressAndMaybePush.bind(internals);
  announceEncodings(internals.stream, internals.incomingEncoding);
  internals.decompressAndMaybePush = async (entry) => {
    const fault = checkCompression(entry.compressedMessage.readUInt8(0), internals.incomingEncoding, acceptedEncodings);
    if (fault === undefined) await read(entry);
    else call.sendStatus({ code: status[fault.code], details: fault.details });
  };
  return call as ServerInterceptingCall;
};
