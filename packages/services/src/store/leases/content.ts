import type { Current } from "@quorate/replica";
import type { Span } from "../auth/rights.ts";

// The stored forms of leases and locks. Pure.

/** The prefix of all registers that expire (R24). */
export const timePrefix = "time/";
export const leasePrefix: string = `${timePrefix}lease/`;
export const lockPrefix: string = `${timePrefix}lock/`;
/** The prefix of idempotency records. No lease id that a user can choose starts with "~". */
export const recordPrefix: string = `${leasePrefix}~done.`;

/** Whether every node tracks this register in memory: a lease, a lock, a page of its queue or a forwarding session. */
export function isTrackedInMemory(register: string): boolean {
  return register.startsWith(timePrefix) && !register.startsWith(recordPrefix);
}

/** A keep-alive rewrites the payload unchanged. Every other write must go through {@link encodeWithoutRenewal}. */
export interface Lease {
  readonly ttlMs: number;
  /** The registers of the keys that were written with this lease. Some may have been deleted or overwritten since. */
  readonly registers: readonly string[];
  /** A random id that distinguishes this lease from earlier and later ones with the same lease id. */
  readonly grant?: string | undefined;
  /** Every lock queue entry of this lease records its grant. A stored lease may lack it. */
  readonly strict?: true | undefined;
  /** The id of the user who was granted the lease; absent if authentication was disabled. */
  readonly owner?: string | undefined;
  /** The keys and prefixes of the write permissions under which locks were acquired with this lease. */
  readonly lockSpans?: readonly Span[] | undefined;
  /**
   * Set by a write that was not a renewal: `version` is the version that this write produced, and `revision` is that of
   * the last renewal.
   */
  readonly renewal?: { readonly revision: string; readonly version: number };
  /**
   * Set once some of the lease's keys have been deleted because it expired or was revoked. It then accepts no renewals or
   * keys, but keeps its locks until the last key is gone (R71).
   */
  readonly isEnding?: true;
  /** The lease that replaces this one when it ends. */
  readonly successor?: Lease | undefined;
}

/** An entry in the wait queue of a lock. It is valid as long as its lease exists. */
export interface QueueEntry {
  readonly lease: string;
  /** Distinguishes callers that share a lease. */
  readonly by: string;
  /** The fencing token, which is higher than that of every earlier entry. */
  readonly fence: number;
  readonly value: string;
  /** Identifies the grant of the lease with which the entry was created. See {@link Lease.grant}. */
  readonly grant?: string | undefined;
  /**
   * The requests that have claimed this entry and not withdrawn, oldest first. A request that succeeds never withdraws.
   * If the list is absent, an unknown number of callers may rely on the entry.
   */
  readonly requests?: readonly string[] | undefined;
}

/**
 * The stored form of a lock. A free lock is deleted once the cluster-wide lower bound for new fencing tokens has
 * reached its last token (R72).
 */
export interface Lock {
  /** The last fencing token issued. */
  readonly fence: number;
  /** The wait queue in arrival order, except for the entries in `pages`. The first entry holds the lock. */
  readonly places: readonly QueueEntry[];
  /**
   * Set while a new lock has not yet read the lower bound for its fencing tokens. The random id distinguishes it from
   * earlier locks of its name.
   */
  readonly creation?: string | undefined;
  /** The parts of a long queue that are stored in registers of their own. */
  readonly pages?: readonly PageIndex[] | undefined;
  /**
   * Advanced whenever pages are added or invalidated. A page can be added only in the generation for which it was
   * written. Default: 0.
   */
  readonly generation?: number | undefined;
}

/** What a lock records about one page of its queue. */
export interface PageIndex {
  readonly id: string;
  /** The fencing token of the first entry. */
  readonly base: number;
  /** The fencing token of each entry, relative to `base`. */
  readonly offsets: readonly number[];
  /** A short hash of each entry's `lease` and `by`, concatenated. */
  readonly hashes: string;
  /** The encoded size of the entries. */
  readonly bytes: number;
}

const noLock: Lock = { fence: 0, places: [] };

export function encodeContent(content: Lease | Lock): Uint8Array {
  return Buffer.from(JSON.stringify(content));
}

/** Each put with a lease reads and rewrites it, mostly unchanged, and parsing many keys costs more than the put itself. */
let lastParsed: { readonly payload: Buffer; readonly lease: Lease } | undefined;

/** The result may be shared with other callers. */
export function parseLease({ payload }: Pick<Current, "payload">): Lease {
  if (lastParsed?.payload.equals(payload) !== true) {
    const copy = Buffer.from(payload);
    lastParsed = { payload: copy, lease: JSON.parse(copy.toString()) as Lease };
  }
  return lastParsed.lease;
}

export function parseLock(current: Pick<Current, "payload"> | undefined): Lock {
  return current === undefined ? noLock : (JSON.parse(Buffer.from(current.payload).toString()) as Lock);
}

/** The lease with this key attached; the same object if it already is. */
export function withRegister(lease: Lease, register: string): Lease {
  if (lease.registers.includes(register)) return lease;
  return { ...lease, registers: [...lease.registers, register] };
}

/** Whether ending the lease only deletes its own register. */
export function isSelfContained({ registers, successor }: Lease): boolean {
  return registers.length === 0 && successor === undefined;
}

/** Identifies the grant or keep-alive from which the TTL counts, by the revision that it produced (R24). */
export function renewalOf(current: Current, { renewal }: Lease = parseLease(current)): string {
  // A keep-alive copies the field but raises the version.
  return renewal?.version === current.version ? renewal.revision : current.revision;
}

/** The payload that replaces `current` with `lease` without renewing it. */
export function encodeWithoutRenewal(current: Current, lease: Lease): Uint8Array {
  return encodeContent({ ...lease, renewal: { revision: renewalOf(current), version: current.version + 1 } });
}

/** Whether a queue entry was created with this lease, and not with an expired one of the same id. */
export function belongsToGrant(
  entry: Pick<QueueEntry, "grant">,
  { grant, strict }: Pick<Lease, "grant" | "strict">,
): boolean {
  return entry.grant === undefined ? strict !== true : entry.grant === grant;
}
