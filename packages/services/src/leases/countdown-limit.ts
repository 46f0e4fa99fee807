import { ServiceError } from "../base/error.ts";
import type { LeaseContext } from "./permissions.ts";

// Every member keeps an expiry timer in memory for each key with a TTL, lease and idempotency record (R24).

type Counting = Pick<LeaseContext, "name" | "leaseExpiry" | "ttlBytesMax">;

/** Leases may exceed the limit by this factor, so that locks and elections keep working when writes have reached it. */
const leaseFactor = 1.25;

/** Throws OVERLOADED if the node has no memory for another TTL or idempotency record. */
export function checkCountdownLimit(node: Counting): void {
  checkMemoryLimit(node, node.ttlBytesMax);
}

/** Throws OVERLOADED if the node has no memory for another lease. */
export function checkLeaseLimit(node: Counting): void {
  checkMemoryLimit(node, Math.floor(leaseFactor * node.ttlBytesMax));
}

function checkMemoryLimit(node: Counting, bytesMax: number): void {
  const excess = describeTtlExcess(node, bytesMax);
  if (excess !== undefined) throw new ServiceError("OVERLOADED", excess);
}

/** Describes the memory limit of the expiry timers, if they have reached it. */
export function describeTtlExcess(
  { name, leaseExpiry }: Omit<Counting, "ttlBytesMax">,
  bytesMax: number,
): string | undefined {
  if (leaseExpiry.ages.bytes < bytesMax) return undefined;
  const limit = `TTLs, leases and idempotency records may use at most ${bytesMax} bytes of memory on ${name}`;
  const usage = `the current ${leaseExpiry.leases} have reached that limit`;
  return `${limit}, and ${usage}; wait until some expire, or give the nodes more memory`;
}
