import { timerMsMax } from "@quorate/primitives";

/** The header for a call's timeout. One that exceeds a timer's range is sent as none. */
export function timeoutHeader(timeoutMs: number | undefined): { readonly "grpc-timeout"?: string } {
  if (timeoutMs === undefined || timeoutMs > timerMsMax) return {};
  // The gRPC protocol allows at most eight digits.
  return { "grpc-timeout": timeoutMs < 1e8 ? `${timeoutMs}m` : `${Math.floor(timeoutMs / 1_000)}S` };
}
