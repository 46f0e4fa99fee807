import { majority } from "@quorate/synod";

/**
 * Round trips by which a node decides whether to forward an operation, and how long to wait. They are in milliseconds,
 * and the least that were measured: they show how far nodes are, not how busy they are, so that a busy cluster does not
 * begin to duel.
 */
export interface Distances {
  /** From asking the owner to its answer. */
  readonly owner: number;
  /** The latency from forwarding until the owner reports the operations as chosen. Undefined if it never has. */
  readonly forwarded: number | undefined;
  /** From asking the nearest quorum to its answers. */
  readonly own: number;
  /** From asking each other member to its answer, the owner included; infinity for those that never answered. */
  readonly others: readonly number[];
}

/** Within this distance a node is near: forwarding there costs less than a duel. */
const nearMs = 10;

/** The minimum timeout for an unresponsive owner, and the maximum for a nearby one. */
const timeoutMsMin = 30;
const timeoutMsMax = 80;

/** How many times longer to wait for an owner that sends other messages, but no answer to this one. */
const aliveFactor = 4;

/** The assumed rate at which an owner receives, replicates and syncs a large batch: 10 MB/s. */
const bytesPerMs = 10_000;

/** The limit on that allowance, which also delays the takeover from a dead owner. */
const transferMsMax = 200;

/** Whether an owner is so near that everything goes there. */
export function isNear(owner: number): boolean {
  return owner <= nearMs;
}

/** Whether forwarding to an owner that is not near beats two round trips to the nearest quorum: the first of a node that has no promise. */
export function isWorthForwarding({ owner, forwarded, own, others }: Distances): boolean {
  // The distance between the owner and another member is at least the difference of their distances from here.
  const nearest = others.reduce((least, other) => Math.min(least, Math.abs(other - owner) || owner), owner);
  return (forwarded ?? owner + nearest) < 2 * own;
}

/** From asking a quorum to the answers of its nearest, where each group of it needs its majority. */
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
  /** The timeout for an owner that sends no messages at all. */
  readonly silentMs: number;
  /** The timeout for any owner, even one that is known to be alive. */
  readonly longestMs: number;
}

/**
 * Computes the timeouts for an owner from the recent (`typicalMs`) and minimum (`leastMs`) forwarding latency.
 * `pendingBytes` is the size of all unanswered batches at that owner. A takeover would transfer a large value several
 * more times, so an owner that is busy with one gets longer.
 */
export function forwardTimeoutsOf(typicalMs: number | undefined, leastMs: number, pendingBytes = 0): ForwardTimeouts {
  const typical = Math.max(leastMs, typicalMs ?? leastMs);
  const most = Math.max(timeoutMsMax, 1.5 * leastMs + timeoutMsMin, 2 * typical);
  const transferMs = Math.min(transferMsMax, Math.floor(pendingBytes / bytesPerMs));
  const silentMs = Math.min(most, Math.max(timeoutMsMin, 1.5 * leastMs, 4 * typical)) + transferMs;
  return { silentMs, longestMs: aliveFactor * silentMs };
}
