import { Metadata, type ServerErrorResponse } from "@grpc/grpc-js";
import { encodeErrorDetails, errorDetailsKey } from "@quorate/protos/contract";

/** An error as the contract describes it. */
interface WireError {
  readonly code: number;
  readonly message: string;
  readonly reason: string;
  readonly outcome: string;
  readonly metadata: Readonly<Record<string, string>>;
}

/** Converts an error into a gRPC status, with the reason and the outcome in its trailers. */
export function errorResponseOf({ code, message, reason, outcome, metadata: facts }: WireError): ServerErrorResponse {
  const metadata = new Metadata();
  metadata.set("quorate-reason", reason);
  metadata.set("quorate-outcome", outcome);
  // A stock client with a retry policy honors this.
  if (facts["retryAfterMs"] !== undefined) metadata.set("grpc-retry-pushback-ms", facts["retryAfterMs"]);
  metadata.set(errorDetailsKey, encodeErrorDetails({ code, message, reason, metadata: facts }));
  // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- the contract holds gRPC status codes as plain numbers
  return { name: reason, message, code, details: message, metadata };
}
