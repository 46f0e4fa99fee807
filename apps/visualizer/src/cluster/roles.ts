import type { ConfigurationView, FrameView, StageView } from "@quorate/simulator/stage";

/** The role of a member. `returning` is a suspended voter during the change that restores it. */
export type Role = "voter" | "witness" | "suspended" | "returning";

/** The members of a set that vote on data. */
export function filterVoters(names: readonly string[], roles: ConfigurationView["roles"]): readonly string[] {
  return names.filter((name) => roles?.[name] === undefined);
}

/** The role of a node in the latest chosen configuration; undefined unless the cluster has a witness. */
export function roleOf({ chain }: StageView, name: string): Role | undefined {
  const latest = chain.at(-1);
  if (latest?.roles === undefined || !latest.members.includes(name)) return undefined;
  return latest.roles[name] ?? (latest.oldRoles?.[name] === "suspended" ? "returning" : "voter");
}

/** Whether a frame carries only heartbeats, which are reads of the configuration, and their responses. */
export function isHeartbeat({ messages }: Pick<FrameView, "messages">): boolean {
  return messages.every(
    ({ what, key }) => key?.startsWith("\u0000") === true && ["read", "observed", "refused"].includes(what),
  );
}
