import {
  type Header,
  type MemberView,
  type Membership,
  type WireMember as WireVoter,
  membershipOf,
} from "@quorate/replica/internal";
import { type BaseContext, clusterOf } from "../store/base/context.ts";
import type { Directory } from "./directory/directory.ts";
import type { LocalRole } from "./directory/local-role.ts";

/**
 * What a node knows about its cluster. A standby has no configuration, only the view that it last received from a
 * voter.
 */
export interface ClusterContext extends BaseContext {
  readonly role?: Pick<LocalRole, "current" | "zone" | "relays" | "view">;
  readonly directory?: Pick<Directory, "zoneOf">;
}

export function headerOf(node: ClusterContext): Header {
  const { cluster, configuration } = clusterOf(node.replica());
  const view = node.role?.view;
  return { clusterId: cluster ?? view?.cluster ?? "", member: node.name, epoch: (configuration ?? view)?.epoch ?? 0 };
}

/** The members according to this node; none, in epoch 0, if it has no cluster yet. */
export function currentMembership(node: ClusterContext): Membership {
  const { configuration } = node.replica().status();
  const view = node.role?.view;
  if (configuration !== undefined || view === undefined) return membershipOf(configuration);
  const { epoch, members, joining } = view;
  return { epoch, joint: joining.length > 0, members, joining };
}

/** Returns what a node knows about the members, for the functions that describe them. */
export function memberViewOf(node: ClusterContext): MemberView {
  return {
    header: () => headerOf(node),
    membership: () => currentMembership(node),
    zoneOf: (store) => node.directory?.zoneOf(store),
  };
}

/** A member or a standby as the API reports it. */
export interface WireMember extends Omit<WireVoter, "role"> {
  readonly role: WireVoter["role"] | "standby";
  readonly neverPromote?: true;
}
