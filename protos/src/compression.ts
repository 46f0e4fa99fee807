// gRPC's rules for the Compressed-Flag of a message (doc/compression.md in gRPC's repository).

/** The gRPC status with which a call ends. */
export interface CompressionFault {
  readonly code: "UNIMPLEMENTED" | "INTERNAL";
  readonly details: string;
}

/**
 * Returns why a server cannot read a request message with this flag. `encoding` is the header `grpc-encoding`. A server
 * must list `accepted` in the header `grpc-accept-encoding` of its response to a call that has an encoding.
 */
export function checkCompression(
  flag: number,
  encoding: string,
  accepted: readonly string[],
): CompressionFault | undefined {
  if (flag === 0) return undefined;
  if (flag !== 1) return { code: "INTERNAL", details: `the Compressed-Flag of a message must be 0 or 1, got ${flag}` };
  if (encoding === "identity" || encoding === "")
    return {
      code: "INTERNAL",
      details: "the Compressed-Flag of a message is set, but grpc-encoding names no compression",
    };
  if (accepted.includes(encoding)) return undefined;
  return { code: "UNIMPLEMENTED", details: `grpc-encoding must be one of ${accepted.join(", ")}, got ${encoding}` };
}
