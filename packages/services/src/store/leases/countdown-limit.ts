import { ServiceError } from "../base/error.ts";
import type { LeaseContext } from "./permissions.ts";

// Every member keeps an expiry timer in memory for each lease (R24).

type Counting = Pick<LeaseContext, "name" | "leaseExpiry" | "ttlBytesMax" | "heap">;

/** Throws OVERLOADED if the node has no memory for the internal lease of another limiter. */
export function checkCountdownLimit(node: Counting): void {
  checkMemoryLimit(node, Math.min(node.ttlBytesMax, node.heap.leaseBytesMax));
}

/**
 * Throws OVERLOADED if the node has no memory for another lease. It may exceed `ttlBytesMax`, so that locks keep working
 * when internal leases have reached that.
 */
export function checkLeaseLimit(node: Counting): void {
  checkMemoryLimit(node, node.heap.leaseBytesMax);
}

/** Like {@link checkLeaseLimit}, for the lease of a worker. */
export function checkWorkerLeaseLimit(node: Counting): void {
  checkMemoryLimit(node, node.heap.workerLeaseBytesMax);
}

function checkMemoryLimit({ name, leaseExpiry }: Counting, bytesMax: number): void {
  if (leaseExpiry.ages.bytes < bytesMax) return;
  const limit = `leases may use at most ${bytesMax} bytes of memory on ${name}`;
  const usage = `the current ${leaseExpiry.leases} have reached that limit`;
  throw new ServiceError("OVERLOADED", `${limit}, and ${usage}; wait until some expire, or give the nodes more memory`);
}
