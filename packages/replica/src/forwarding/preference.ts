import { majority, type StoreId } from "@quorate/synod";
import type { Dependencies } from "../membership/dependencies.ts";

/**
 * The round-trip times, in milliseconds, from which a node decides whether to forward an operation and how long to
 * wait. They are the minimum measured values, so they reflect distance rather than load. Otherwise the proposers of a
 * busy cluster would start to duel.
 */
export interface Distances {
  /** The round-trip time to the key's owner, the node that holds the promise for its next round. */
  readonly owner: number;
  /** The latency from forwarding until the owner reports the operations as chosen. Undefined if it never has. */
  readonly forwarded: number | undefined;
  /** The round-trip time to the nearest quorum. */
  readonly own: number;
  /** The round-trip time to each other member, including the owner. It is infinite for members that never responded. */
  readonly others: readonly number[];
}

/**
 * The round-trip time up to which a node counts as near. Forwarding to it costs less than competing with it for
 * ballots.
 */
const nearMs = 10;

/** The minimum timeout for a node that does not answer forwarded operations, and the maximum if that node is nearby. */
const timeoutMsMin = 30;
const timeoutMsMax = 80;

/**
 * The factor by which the forwarding timeout grows for a node that sends other messages, but no response to this
 * request.
 */
const aliveFactor = 4;

/** The assumed rate at which a node receives, replicates and syncs a large forwarded batch: 10 MB/s. */
const bytesPerMs = 10_000;

/** The maximum extra time allowed for transferring large batches. It also delays the takeover from a failed node. */
const transferMsMax = 200;

/** Whether a node with this round-trip time is near enough that forwarding to it is always worthwhile. */
export function isNear(roundTripMs: number): boolean {
  return roundTripMs <= nearMs;
}

/**
 * Whether forwarding to a distant node that holds the key's promise is faster than the two round trips to the nearest
 * quorum that a node without a promise needs.
 */
export function isWorthForwarding({ owner, forwarded, own, others }: Distances): boolean {
  // The distance between the owner and another member is at least the difference of their distances from here.
  const nearest = others.reduce((least, other) => Math.min(least, Math.abs(other - owner) || owner), owner);
  return (forwarded ?? owner + nearest) < 2 * own;
}

/** Returns the round-trip time to the nearest quorum, which needs a majority of each group. */
export function quorumDistance<Store>(
  groups: readonly (readonly Store[])[],
  distanceOf: (store: Store) => number,
): number {
  const distances = groups.map((group) => {
    const ascending = group.map(distanceOf).toSorted((a, b) => a - b);
    return ascending[majority(group.length) - 1] ?? 0;
  });
  return Math.max(...distances);
}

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
  const upperBoundMs = Math.max(timeoutMsMax, 1.5 * leastMs + timeoutMsMin, 2 * typical);
  const transferMs = Math.min(transferMsMax, Math.floor(pendingBytes / bytesPerMs));
  const silentMs = Math.min(upperBoundMs, Math.max(timeoutMsMin, 1.5 * leastMs, 4 * typical)) + transferMs;
  return { silentMs, longestMs: aliveFactor * silentMs };
}

/**
 * Computes the timeouts for forwarding to a node from its measured latencies. These are capped at the round timeout,
 * because a sample that spans a process pause can be arbitrarily long, and the key is blocked during the wait.
 */
export function forwardTimeoutsFor(
  { peers, roundMs }: Pick<Dependencies, "peers" | "roundMs">,
  owner: StoreId,
  pendingBytes = 0,
): ForwardTimeouts {
  const { leastMs = 2 * (peers.roundTripMsOf(owner) ?? 0), typicalMs = leastMs } = peers.forwardLatencyOf(owner);
  return computeForwardTimeouts(Math.min(typicalMs, roundMs), Math.min(leastMs, roundMs), pendingBytes);
}
