import type { StoreId } from "@quorate/synod";
import { tuning } from "../api/tuning.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

const { timeoutMsMin, timeoutMsMax, timeoutFactor, slowFactor, bytesPerMs, transferMsMax } = tuning;

export interface ForwardTimeouts {
  /** The timeout if the receiving node sends no messages at all. */
  readonly silentMs: number;
  /** The timeout that applies even if the receiving node is known to be alive. */
  readonly longestMs: number;
}

/**
 * Computes the timeouts for forwarding to a node from the recent (`typicalMs`) and minimum (`leastMs`) forwarding
 * latency. `pendingBytes` is the size of all unanswered batches at that node. Taking over its keys would transfer a
 * large value several more times, so a node that is busy with one gets longer.
 */
export function computeForwardTimeouts(
  typicalMs: number | undefined,
  leastMs: number,
  pendingBytes = 0,
): ForwardTimeouts {
  const typical = Math.max(leastMs, typicalMs ?? leastMs);
  const upperBoundMs = Math.max(timeoutMsMax, slowFactor * typical);
  const transferMs = Math.min(transferMsMax, Math.floor(pendingBytes / bytesPerMs));
  const silentMs = Math.min(upperBoundMs, Math.max(timeoutMsMin, timeoutFactor * typical)) + transferMs;
  return { silentMs, longestMs: timeoutFactor * silentMs };
}

/**
 * Computes the timeouts for forwarding to a node from its measured latencies. These are capped at the round timeout,
 * because a sample that spans a process pause can be arbitrarily long, and the key is blocked during the wait.
 */
export function forwardTimeoutsFor(
  { peers, roundMs, latencyMs }: Pick<Dependencies, "peers" | "roundMs" | "latencyMs">,
  owner: StoreId,
  pendingBytes = 0,
): ForwardTimeouts {
  // Until it is measured, assume one round trip to the node and one from there to a quorum.
  const assumedMs = 2 * Math.max(peers.roundTripMsOf(owner) ?? 0, latencyMs());
  const { leastMs = assumedMs, typicalMs = leastMs } = peers.forwardLatencyOf(owner);
  return computeForwardTimeouts(Math.min(typicalMs, roundMs), Math.min(leastMs, roundMs), pendingBytes);
}
