import { failuresTolerated, membersOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";

type MemberHealth = Pick<ReplicaStatus, "configuration" | "stage" | "unreachable" | "full">;

/**
 * The members that this node cannot reach: those at the `unreached` addresses and, with a witness, those that miss its
 * heartbeats. Empty if this node is not a member, because it then has no connections to the members.
 */
export function unreachableMembers(
  { configuration, stage, unreachable = [] }: MemberHealth,
  unreached: readonly string[],
): readonly StoreId[] {
  if (configuration === undefined || stage.kind !== "member") return [];
  return membersOf(configuration)
    .filter(({ address, store }) => unreached.includes(address) || unreachable.includes(store))
    .map(({ store }) => store);
}

/**
 * How many more members can fail before the cluster stops serving. A member that is unreachable or has a full disk
 * counts as failed. Undefined if this node is not a member.
 */
export function failuresToleratedBy(status: MemberHealth, unreached: readonly string[]): number | undefined {
  const { configuration, stage, full = [] } = status;
  if (configuration === undefined || stage.kind !== "member") return undefined;
  const failed = [...unreachableMembers(status, unreached), ...full];
  return failuresTolerated(configuration, ({ store }) => !failed.includes(store));
}
