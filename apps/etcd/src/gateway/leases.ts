import { isEtcdError } from "../wire/errors.ts";
import type { LeaseResponse } from "../wire/messages.ts";
import type { CallContext, Calls } from "./api.ts";
import type { Access } from "./auth/access.ts";
import type { Health } from "./health.ts";
import { type LeaseExpiry, expiryIntervalMs } from "./lease-expiry.ts";
import type { Replica } from "./replica.ts";

/** A countdown is up to one check old, and may have started a check later than that of the gateway that ends the lease. */
const countdownLagMs = 2 * expiryIntervalMs;

/** etcd's Lease service. */
export function leaseCalls(
  replica: Replica,
  access: Access,
  expiry: LeaseExpiry,
  health: Health,
): Pick<Calls, keyof Calls & `lease${string}`> {
  const acknowledge = async (renew: () => Promise<LeaseResponse>) => {
    const receivedAt = performance.now();
    const response = await renew();
    if (response.ttl > 0) expiry.noteAcknowledged(response.id, receivedAt);
    return response;
  };
  /** Renews a lease on full disks (E5). Rejects with `noSpace` if its expiry may have been proposed already. */
  const renewWithoutLog = async (id: bigint, context: CallContext | undefined, noSpace: Error) => {
    await replica.expiryPermit.withdraw().catch(() => Promise.reject(noSpace));
    await replica.sync();
    access.permissions(context).requireLeases("write", [id]);
    const lease = replica.store.leases.get(id);
    if (replica.store.isFrozen || (lease !== undefined && !expiry.isSurelyLive(lease))) throw noSpace;
    return { header: replica.header(), id, ttl: lease?.ttl ?? 0 };
  };
  return {
    leaseGrant: ({ id, ttl }, context) =>
      acknowledge(() => access.write({ leaseGrant: { id: id === 0n ? randomLeaseId() : id, ttl } }, context)),
    leaseRevoke: (leaseRevoke, context) => access.write({ leaseRevoke }, context),
    leaseKeepAlive: (leaseRenew, context) =>
      acknowledge(() =>
        expiry.observe(access.write<LeaseResponse>({ leaseRenew }, context)).catch((error: Error) => {
          if (!isEtcdError(error, "noSpace")) throw error;
          return renewWithoutLog(leaseRenew.id, context, error);
        }),
      ),
    async leaseTimeToLive({ id, keys }, context) {
      await replica.sync();
      await expiry.align();
      access.permissions(context).requireLeases("read", keys ? [id] : []);
      const [header, lease] = [replica.header(), replica.store.leases.get(id)];
      if (lease === undefined) return { header, id, ttl: -1, grantedTtl: 0, keys: [] };
      // etcd rounds down, so it never reports the full TTL.
      const ttl = Math.max(
        0,
        Math.min(lease.ttl - 1, Math.floor((expiry.remainingMs(lease) - countdownLagMs) / 1_000)),
      );
      return { header, id, ttl, grantedTtl: lease.ttl, keys: keys ? replica.store.leaseKeys(id) : [] };
    },
    async leaseLeases(_, context) {
      await health.syncIfAvailable();
      access.permissions(context).requireLeases("read", replica.store.leases.keys());
      const leases = [...replica.store.leases.values()].map((lease) => [lease.id, expiry.remainingMs(lease)] as const);
      return { header: replica.header(), leases: leases.toSorted((a, b) => a[1] - b[1]).map(([id]) => ({ id })) };
    },
  };
}

function randomLeaseId(): bigint {
  const [bits = 0n] = crypto.getRandomValues(new BigUint64Array(1));
  return (bits >> 2n) | (1n << 62n);
}
