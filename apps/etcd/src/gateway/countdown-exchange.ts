import { withTimeout } from "@quorate/primitives";
import type { PeerTransport } from "../log/api.ts";
import { timers } from "../log/timing.ts";
import { parseCodecs } from "../wire/codec.ts";

/** The time that one gateway has left for a lease since the renewal at a log position. */
export interface Countdown {
  readonly id: bigint;
  readonly renewedAt: number;
  readonly remainingMs: number;
}

const codec = parseCodecs(`syntax = "proto3";
message Countdown { int64 id = 1; int64 renewed_at = 2; int64 remaining_ms = 3; }
message Countdowns { repeated Countdown countdowns = 1; }`)<{ countdowns: readonly Countdown[] }>("Countdowns");

const timeoutMs = 1_000;
/** Keeps a response within the size limit of a peer message. */
const countdownsMax = 500_000;

export function encodeCountdowns(countdowns: readonly Countdown[]): Uint8Array {
  return codec.encode({ countdowns: countdowns.slice(0, countdownsMax) });
}

/** Resolves with the countdowns of the gateway at `url`, or with none if it does not respond in time. */
export async function fetchCountdowns(
  transport: PeerTransport,
  url: string,
  request: Uint8Array,
): Promise<readonly Countdown[]> {
  const call = new AbortController();
  try {
    const response = await withTimeout(timers, timeoutMs, transport(url, request, call.signal), () => call.abort());
    return response ? codec.decode(response).countdowns : [];
  } catch {
    return [];
  }
}
