import { createHash } from "node:crypto";
import { encodeContent } from "../../store/leases/content.ts";
import { checkWorkerLeaseLimit } from "../../store/leases/countdown-limit.ts";
import type { EffectContext } from "./context.ts";
import type { WorkerLease } from "./local-workers.ts";
import { workerPrefix } from "./worker-prefix.ts";

/** A lease is renewed once this fraction of its TTL has passed, so that a busy worker does not write it in every poll. */
const renewFraction = 1 / 10;

/**
 * Returns the key of a worker's lease. It includes the user, so that a worker cannot renew or release the claims of
 * another user's worker.
 */
export function workerKey({ caller }: EffectContext, machine: string, worker: string): string {
  const name = JSON.stringify([caller.actor, machine, worker]);
  return createHash("sha256").update(name).digest("base64url").slice(0, 14);
}

/** Creates or renews the lease, unless that was done recently. */
export async function renewWorkerLease(
  node: EffectContext,
  { key, ttlMs }: WorkerLease,
  deadline: number,
): Promise<void> {
  const register = workerPrefix + key;
  const seen = node.leaseExpiry.ages.get(register);
  if (seen === undefined) checkWorkerLeaseLimit(node);
  else if (seen.ttlMs === ttlMs && node.clock.now() - seen.atMs < renewFraction * ttlMs) return;
  const payload = encodeContent({ ttlMs, registers: [] });
  await node
    .replica()
    .change(register, () => ({ kind: "write", payload, isRenewal: true, output: undefined }), deadline);
}

/** Whether at least half of the lease's TTL remains, so that it outlasts the write of a claim. */
export function isLeaseRecent({ leaseExpiry, clock }: EffectContext, { key }: WorkerLease): boolean {
  const seen = leaseExpiry.ages.get(workerPrefix + key);
  return seen !== undefined && clock.now() - seen.atMs < seen.ttlMs / 2;
}

/** Whether the lease with this key exists. Its absence is confirmed with a quorum read. */
export async function isWorkerAlive(node: EffectContext, key: string, deadline: number): Promise<boolean> {
  const register = workerPrefix + key;
  return node.leaseExpiry.tracks(register) || (await node.replica().read(register, deadline)) !== undefined;
}
