import type { ReplicaLimits } from "../api/replica.ts";

/** Whether another operation may start. Keys with priority have a reserve as large as the limit. */
export function isAdmitted(
  pending: number,
  pendingMax: number,
  hasPriority: ReplicaLimits["hasPriority"],
  key: string | undefined,
): boolean {
  return pending < pendingMax || (pending < 2 * pendingMax && key !== undefined && hasPriority?.(key) === true);
}
