import type { IncomingHttpHeaders } from "node:http2";
import { timerMsMax } from "@quorate/primitives";

const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 };

/**
 * Removes a timeout of 24.8 days or more, so that the call has no deadline. Call it before grpc-js reads the headers:
 * it truncates the milliseconds to 32 bits, which can end the call immediately.
 */
export function dropDistantTimeout(headers: IncomingHttpHeaders): void {
  const text = headers["grpc-timeout"];
  if (typeof text !== "string") return;
  if (Number(text.slice(0, -1)) * (unitsMs[text.slice(-1)] ?? 0) > timerMsMax) delete headers["grpc-timeout"];
}
