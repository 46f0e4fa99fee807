import { ServiceError } from "../base/error.ts";
import type { LeaseContext } from "./permissions.ts";

// Every member keeps an expiry timer in memory for each lease (R24).

type Counting = Pick<LeaseContext, "name" | "leaseExpiry" | "ttlBytesMax">;

/** Other leases may exceed the limit by this factor, so that locks keep working when internal leases have reached it. */
const leaseFactor = 1.25;

/** Throws OVERLOADED if the node has no memory for another internal lease: a limiter, or a TTL below format level 4. */
export function checkCountdownLimit(node: Counting): void {
  checkMemoryLimit(node, node.ttlBytesMax);
}

/** Throws OVERLOADED if the node has no memory for another lease. */
export function checkLeaseLimit(node: Counting): void {
  checkMemoryLimit(node, Math.floor(leaseFactor * node.ttlBytesMax));
}

function checkMemoryLimit({ name, leaseExpiry }: Counting, bytesMax: number): void {
  if (leaseExpiry.ages.bytes < bytesMax) return;
  const limit = `leases may use at most ${bytesMax} bytes of memory on ${name}`;
  const usage = `the current ${leaseExpiry.leases} have reached that limit`;
  throw new ServiceError("OVERLOADED", `${limit}, and ${usage}; wait until some expire, or give the nodes more memory`);
}
