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
  /** The members that wait with a damaged store. */
  readonly damaged?: ReadonlySet<string> | undefined;
}

/** The metadata of the NOT_READY error of a node that waits with a damaged store. */
export const damagedStoreMetadata = { store: "damaged" } as const;

/** Whether a member votes on data. A member without a role is a voter. */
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
  { name, role, peerUrl, storeId }: Member,
  isEmpty: boolean,
  condition: ClusterCondition,
): string {
  if (condition.damaged?.has(storeId) === true) {
    return canReconfigure(condition)
      ? "wait: it replaces its store by itself; otherwise check its log"
      : "keep its data directory, and follow the advice for the quorum; a restart does not help";
  }
  const restart = isEmpty
    ? "if it has moved its store to damaged-DATE, keep that for `quorate rescue`; otherwise restart it on its own data directory"
    : "restart it";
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
export function quorumLossAdvice({ members, alive, damaged }: Omit<ClusterCondition, "full">): string {
  const available = members.filter(({ storeId }) => alive.has(storeId) || damaged?.has(storeId) === true);
  const down = members.filter((member) => !available.includes(member));
  // A restart is pointless if the members that are down cannot complete a quorum.
  const intact = new Set(members.map(({ storeId }) => storeId).filter((storeId) => damaged?.has(storeId) !== true));
  const stop =
    down.length > 0 && canReconfigure({ members, alive: intact })
      ? `restart ${namesOf(down)}; if the data there is permanently lost, stop all nodes`
      : "stop all nodes";
  const restore = "`quorate start --form --restore FILE`";
  const rejoin = "then add the other nodes with --join; every node needs an empty --data-dir";
  const command = "`quorate rescue DIR... --unsafe --out FILE`";
  if (available.every(({ role }) => role === "witness")) {
    const rescue = `if a voter's data directory remains, even a damaged one, ${command} creates a backup from it`;
    return `${stop}, and restore a backup with ${restore}, ${rejoin}; ${rescue}`;
  }
  const others = down.length === 0 ? "" : ", and on any others that remain, even damaged ones";
  const rescue = `run ${command} on the data directories of ${namesOf(available)}${others}`;
  const stale = available.some(isVoter) ? "" : " (or use a backup that is newer than the failover)";
  return `${stop}, ${rescue}${stale}, and restore it with ${restore}, ${rejoin} (quorate-etcd: instead, run \`etcdctl snapshot save\` before you stop a survivor, and restart one with --force-new-cluster)`;
}

export function namesOf(members: readonly Member[]): string {
  return members.map(({ name }) => name).join(", ");
}
