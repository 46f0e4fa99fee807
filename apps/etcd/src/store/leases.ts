import { etcdError } from "../wire/errors.ts";
import type { LeaseGrantRequest, LeaseResponse } from "../wire/messages.ts";
import { fromKey } from "./keys.ts";
import { leaseBytes } from "./quota.ts";
import type { Context } from "./state.ts";
import { tombstone } from "./versions.ts";

// etcd's limits with its default election timeout, in seconds.
const ttlMin = 2;
const ttlMax = 9_000_000_000;

/** Starts a lease's TTL, which is raised to the minimum, without any checks. */
export function writeLease({ state, position, write }: Context, id: bigint, requestedTtl: number): LeaseResponse {
  const ttl = Math.max(ttlMin, requestedTtl);
  write({ lease: { id, ttl, renewedAt: position } });
  return { header: { revision: state.revision }, id, ttl };
}

export function grantLease(context: Context, { id, ttl }: LeaseGrantRequest): LeaseResponse {
  if (id === 0n) throw etcdError("leaseNotFound");
  if (ttl > ttlMax) throw etcdError("leaseTtlTooLarge");
  if (context.state.leases.has(id)) throw etcdError("leaseExists");
  if (context.state.sizeBytes + leaseBytes > context.quotaBytes) throw etcdError("noSpace");
  return writeLease(context, id, ttl);
}

/** Reports a missing lease with a TTL of 0, because an error would end the client's stream. */
export function renewLease(context: Context, id: bigint): LeaseResponse {
  const lease = context.state.leases.get(id);
  return lease ? writeLease(context, id, lease.ttl) : { header: { revision: context.state.revision }, id, ttl: 0 };
}

/** Ends a lease, and deletes its keys in one revision. */
export function revokeLease({ state, write }: Context, id: bigint): void {
  if (!state.leases.has(id)) throw etcdError("leaseNotFound");
  const revision = state.revision + 1;
  for (const key of state.leaseKeys(id)) write({ change: tombstone(fromKey(key), revision) });
  write({ endedLeaseId: id });
}
