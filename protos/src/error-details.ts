import { errorInfoType, statusType } from "./error-types.ts";
import { cutText } from "./status-text.ts";

/** The trailer that carries the details of an error. */
export const errorDetailsKey = "grpc-status-details-bin";

/** The `ErrorInfo.domain` of all quorate errors. */
export const errorDomain = "quorate.dev";

/** The structured details of a gRPC error: a stable reason code and metadata. */
export interface ErrorDetails {
  /** The gRPC status code, repeated inside the details by convention. */
  readonly code: number;
  readonly message: string;
  readonly reason: string;
  readonly metadata: Readonly<Record<string, string>>;
}

// The size limit of the encoded details. HTTP/2 peers commonly reject headers above 8 KiB, base64 adds a third, and
// other trailers need space too.
const detailsBytesMax = 4096;
const messageLengthMax = 512;
const errorInfoUrl = "type.googleapis.com/google.rpc.ErrorInfo";

/**
 * Encodes a `google.rpc.Status` with one `ErrorInfo`, for the {@link errorDetailsKey} trailer. If it would exceed 4
 * KiB, the metadata is omitted and the message truncated, so that the trailers are always delivered.
 */
export function encodeErrorDetails(details: ErrorDetails): Buffer {
  const encoded = encode(details);
  if (encoded.length <= detailsBytesMax) return encoded;
  return encode({ ...details, message: cutText(details.message, messageLengthMax), metadata: {} });
}

/**
 * Decodes the output of {@link encodeErrorDetails}. Returns undefined if it is malformed or from another error domain.
 */
export function decodeErrorDetails(bytes: Uint8Array): ErrorDetails | undefined {
  try {
    const { code, message, details } = statusType.deserialize(Buffer.from(bytes));
    for (const { type_url: url, value } of details) {
      if (url !== errorInfoUrl) continue;
      const { reason, domain, metadata } = errorInfoType.deserialize(value);
      if (domain === errorDomain) return { code, message, reason, metadata };
    }
  } catch {
    // Ignore malformed details. Only a proxy can produce them, never a node.
  }
  return undefined;
}

function encode({ code, message, reason, metadata }: ErrorDetails): Buffer {
  const facts = Object.fromEntries(Object.entries(metadata).map(([name, value]) => [name, value.toWellFormed()]));
  const info = errorInfoType.serialize({ reason, domain: errorDomain, metadata: facts });
  const details = [{ type_url: errorInfoUrl, value: info }];
  return statusType.serialize({ code, message: message.toWellFormed(), details });
}
