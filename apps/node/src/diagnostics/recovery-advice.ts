import type { Member } from "@quorate/client";
import { majority } from "@quorate/synod";

// This module gives recovery advice for members that are down. The advice depends on what the remaining members can
// still do.

/** The state of a cluster's members, by store ID. */
export interface ClusterCondition {
  readonly members: readonly Member[];
  readonly alive: ReadonlySet<string>;
  /** The running members whose disk is full. */
  readonly full: ReadonlySet<string>;
}

/** Whether a member votes on data. Releases up to 0.2.0 have only voters, and report no role. */
export function isVoter({ role = "voter" }: Pick<Member, "role">): boolean {
  return role === "voter";
}

/** Whether the running members can decide a membership change or take a backup, after a failover if one is due (W2). */
export function canReconfigure({ members, alive }: Omit<ClusterCondition, "full">): boolean {
  const running = members.filter(({ storeId }) => alive.has(storeId));
  return running.length >= majority(members.length) && running.some(isVoter);
}

/** Whether the running members can serve reads, after a failover if one is due. A sole voter needs no other member. */
export function canServe(condition: Omit<ClusterCondition, "full">): boolean {
  const voters = condition.members.filter(isVoter);
  const running = voters.filter(({ storeId }) => condition.alive.has(storeId));
  return running.length >= majority(voters.length) || canReconfigure(condition);
}

/**
 * Returns the advice for a member that is down. `isEmpty` means that a node with a different store responds at its URL.
 */
export function memberRecoveryAdvice(
  { name, role, peerUrl }: Member,
  isEmpty: boolean,
  condition: ClusterCondition,
): string {
  const restart = isEmpty ? "restart it on its own data directory" : "restart it";
  if (!canReconfigure(condition)) {
    const why =
      role === "voter" && condition.members.filter(isVoter).length === 1
        ? "it has the only current copy of the data"
        : "a majority of the members and a voter must be running";
    return `${restart}; it cannot be replaced, because ${why}`;
  }
  const full = condition.members.filter(({ storeId }) => condition.full.has(storeId));
  const first = full.length === 0 ? "" : `free up disk space on ${namesOf(full)}, then `;
  const flags = role === "witness" ? "--wait-to-join --role witness" : "--wait-to-join";
  const start = `start a node with \`${flags}\` and an empty --data-dir`;
  if (!isEmpty) {
    return `${restart}; if its host or disk is lost, ${first}${start}, and run \`quorate member replace ${name} NEW --peer-urls URL\``;
  }
  return (
    "check its log: a node that is replacing a damaged store rejoins by itself. " +
    `If its data is lost, ${first}${start} at that URL, and run \`quorate member replace ${name} ${name} --peer-urls ${peerUrl}\``
  );
}

/** The advice for a cluster that cannot replace the members that are down. */
export function quorumLossAdvice({ members, alive }: Omit<ClusterCondition, "full">): string {
  const running = members.filter(({ storeId }) => alive.has(storeId));
  const down = members.filter((member) => !running.includes(member));
  const restart = `restart ${namesOf(down)}; if the data there is permanently lost, stop all nodes`;
  const restore = "`quorate start --form --restore FILE`";
  const rejoin = "then add the other nodes with --join; every node needs an empty --data-dir";
  if (running.every(({ role }) => role === "witness"))
    return `${restart}, and restore a backup with ${restore}, ${rejoin}`;
  const rescue = `run \`quorate rescue DIR... --unsafe --out FILE\` on the data directories of ${namesOf(running)}`;
  const stale = running.some(isVoter) ? "" : " (or use a backup that is newer than the failover)";
  return `${restart}, ${rescue}${stale}, and restore it with ${restore}, ${rejoin} (quorate-etcd: instead, run \`etcdctl snapshot save\` before you stop a survivor, and restart one with --force-new-cluster)`;
}

export function namesOf(members: readonly Member[]): string {
  return members.map(({ name }) => name).join(", ");
}
