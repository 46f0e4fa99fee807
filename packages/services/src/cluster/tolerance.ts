import { failuresTolerated } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";

/**
 * How many more members can fail before the cluster stops serving, given the addresses that this node cannot reach
 * and, with a witness, the members that miss its heartbeats. Undefined if this node is not a member, because it then
 * has no connections to the members.
 */
export function failuresToleratedBy(
  { configuration, stage, unreachable = [] }: Pick<ReplicaStatus, "configuration" | "stage" | "unreachable">,
  unreached: readonly string[],
): number | undefined {
  if (configuration === undefined || stage.kind !== "member") return undefined;
  return failuresTolerated(
    configuration,
    ({ address, store }) => !unreached.includes(address) && !unreachable.includes(store),
  );
}
