import { type ConfigurationEntry, type NodeId, type Target, membersOf } from "@quorate/membership";
import { checkOptions } from "@quorate/primitives";
import { notAppliedError } from "./api/error.ts";
import type { Replica } from "./api/replica.ts";

/**
 * Adds a running replica with a blank store to the cluster of `replica`, which coordinates the change. Resolves with the
 * new configuration once the change is committed; a new voter, the default role, then holds all data. Rejects with
 * `MEMBER_EXISTS` if a member has that name or address, and otherwise like {@link Replica.reconfigure}.
 */
export async function addMember(
  replica: Replica,
  options: { readonly node: string; readonly address: string; readonly role?: "voter" | "witness" },
  deadline: number,
): Promise<ConfigurationEntry> {
  // The result of `serveReplica` describes a member too, and its other fields are not options.
  if (!Object.hasOwn(options, "replica")) checkOptions(options, { node: true, address: true, role: true });
  const { node, address, role } = options;
  return await changeMembers(replica, deadline, (members) => {
    const existing = members.find((member) => member.node === node || member.address === address);
    if (existing === undefined) return [...members, { node: node as NodeId, address, role }];
    const message = `cannot add ${node} at ${address}: ${existing.node} at ${existing.address} is already a member`;
    throw notAppliedError("MEMBER_EXISTS", message);
  });
}

/**
 * Removes the member named `node` from the cluster of `replica`, which coordinates the change. Resolves with the new
 * configuration. Rejects with `MEMBER_NOT_FOUND` if there is no such member, with `LAST_MEMBER` if it is the only one,
 * and otherwise like {@link Replica.reconfigure}.
 */
export function removeMember(replica: Replica, node: string, deadline: number): Promise<ConfigurationEntry> {
  return changeMembers(replica, deadline, (members) => {
    const remaining = members.filter((member) => member.node !== node);
    if (remaining.length === 0) {
      throw notAppliedError("LAST_MEMBER", `cannot remove ${node}: it is the only member`);
    }
    if (remaining.length < members.length) return remaining;
    const message = `cannot remove ${node}: the members are ${members.map((member) => member.node).join(", ")}`;
    throw notAppliedError("MEMBER_NOT_FOUND", message);
  });
}

async function changeMembers(
  replica: Replica,
  deadline: number,
  edit: (members: readonly Target[]) => readonly Target[],
): Promise<ConfigurationEntry> {
  const { configuration } = replica.status();
  // Without a stable configuration `reconfigure` rejects, and its error has the details.
  const members = configuration === undefined ? [] : membersOf(configuration);
  const target = configuration?.kind === "stable" ? edit(members) : members;
  // The target is derived from this epoch. Applied to a later one, it would undo a concurrent change.
  const request = { target, replace: [], expectedEpoch: configuration?.epoch, dryRun: false };
  return await replica.reconfigure(request, () => {}, deadline);
}
