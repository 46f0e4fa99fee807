import { failuresTolerated } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";

/** @deprecated Use `currentHealth`, which also knows of hung disks and of the links between other members. */
export function failuresToleratedBy(
  status: Pick<ReplicaStatus, "configuration" | "stage" | "unreachable" | "full">,
  unreached: readonly string[],
): number | undefined {
  const { configuration, stage, unreachable = [], full = [] } = status;
  if (configuration === undefined || stage.kind !== "member") return undefined;
  const failed = new Set([...unreached, ...unreachable, ...full]);
  return failuresTolerated(configuration, ({ address, store }) => !failed.has(address) && !failed.has(store));
}
