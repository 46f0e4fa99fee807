import { membersOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import type { UsersChange } from "../../store/auth/change.ts";
import type { Users } from "../../store/auth/content.ts";
import { withKeyHolders, withPeerKeys } from "../../store/auth/peer-keys.ts";
import type { Entries } from "./content.ts";

/** A change that brings the peer key up to date. */
export interface PeerKeyPlan {
  readonly change: UsersChange;
  /** Whether it replaces a key that a removed node knows. */
  readonly isRotation: boolean;
}

/**
 * Returns what a voter must write so that the peer key exists, and only the cluster's nodes know it (R27). The need is
 * derived from the stored state, so any voter completes the work after a crash. Pure.
 */
export function planPeerKey(
  users: Users,
  { cluster, configuration }: Pick<ReplicaStatus, "cluster" | "configuration">,
  { entries, version: directoryVersion }: { readonly entries: Entries; readonly version: number },
): PeerKeyPlan | undefined {
  if (cluster === undefined || configuration === undefined) return undefined;
  // A standby that has stopped, or a voter that is becoming one, may return with its token.
  const standbys = entries.filter(({ kind, tokenHash }) => kind !== "member" && tokenHash !== undefined);
  const stores = [...new Set([...membersOf(configuration), ...standbys].map(({ store }) => store))];
  const holders = { epoch: configuration.epoch, directoryVersion, stores };
  const keyed = withPeerKeys(users, cluster, "");
  const after = withKeyHolders(keyed, holders, "");
  if (after === users) return undefined;
  return { change: { kind: "peerKeys", holders }, isRotation: after.peerKeys?.current !== keyed.peerKeys?.current };
}
