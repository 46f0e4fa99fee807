import { mapConcurrently } from "@quorate/primitives";
import type { LeaseGrantRequest } from "../../wire/messages.ts";
import { methods } from "../../wire/methods.ts";
import type { Connection } from "../connection.ts";

const concurrentGrants = 64;
const checkIntervalMs = 200;
const renewalsPerTtl = 3;

/** Grants leases in etcd, and keeps them alive while `use` runs. Resolves once each has restarted its TTL afterwards. */
export async function withLeases(
  etcd: Connection,
  leases: readonly LeaseGrantRequest[],
  use: () => Promise<void>,
): Promise<void> {
  const dueAt = new Map<bigint, number>();
  const schedule = ({ id, ttl }: LeaseGrantRequest): void => {
    if (ttl <= 0) throw new Error(`lease ${id.toString(16)} expired in etcd during the copy`);
    dueAt.set(id, performance.now() + (ttl * 1_000) / renewalsPerTtl);
  };
  const renewDue = async (now: number): Promise<void> => {
    const requests = [...dueAt].filter(([, at]) => at <= now).map(([id]) => ({ id }));
    if (requests.length === 0) return;
    for (const response of await etcd.callEach(methods.leaseKeepAlive, requests)) schedule(response);
  };
  let renewing: Promise<void> | undefined;
  const timer = setInterval(() => {
    // The next check retries a failure, and the last renewal reports a lease that has expired.
    renewing ??= renewDue(performance.now())
      .catch(() => undefined)
      .finally(() => (renewing = undefined));
  }, checkIntervalMs);
  try {
    await mapConcurrently(leases, concurrentGrants, async (lease) =>
      schedule(await etcd.call(methods.leaseGrant, lease)),
    );
    await use();
    await renewDue(Infinity);
  } finally {
    clearInterval(timer);
  }
}
