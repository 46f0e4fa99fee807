import type { Current } from "@quorate/replica";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import { ttlRenewalOf } from "../kv/ttl.ts";
import type { ObservedRenewal } from "./ages.ts";
import { type Lease, isSelfContained, parseLease, leasePrefix, renewalOf } from "./content.ts";

// Which registers expire, and from which write their TTL counts (R24). Pure.

/** If the deletion of a lease makes no progress for this long, another member resumes it. */
const resumeMs = 5_000;

/** A larger value is deleted alone, because a transaction sends and stores the values that it replaces (M2). */
const batchableBytesMax = 1_024;

/** The TTL of a register, and the write from which it counts. */
export type Countdown = Omit<ObservedRenewal, "atMs"> & Pick<Lease, "isEnding">;

/** Returns the renewal and TTL of a register, or undefined if it does not expire by itself. */
export function countdownOf(register: string, current: Current | undefined): Countdown | undefined {
  if (current === undefined) return undefined;
  if (register.startsWith(leasePrefix)) {
    const lease = parseLease(current);
    const ttlMs = lease.isEnding === true ? Math.min(lease.ttlMs, resumeMs) : lease.ttlMs;
    const isBatchable = current.payload.length <= batchableBytesMax && isSelfContained(lease);
    return { renewal: renewalOf(current, lease), ttlMs, isBatchable, ...(lease.isEnding && { isEnding: true }) };
  }
  const ttlMs = parseTtlTag(current.tag);
  return ttlMs === undefined ? undefined : countdownFromWrite(current, ttlMs);
}

/** The countdown of a register that is deleted `ttlMs` after this write, unless it is written again. */
export function countdownFromWrite(current: Current, ttlMs: number): Countdown {
  const { payload, tag = "" } = current;
  return {
    renewal: ttlRenewalOf(current),
    ttlMs,
    isBatchable: Math.max(payload.length, tag.length) <= batchableBytesMax,
  };
}
