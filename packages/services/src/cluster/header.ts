import type { Configuration, Member, Role } from "@quorate/membership";
import { ServiceError } from "../store/base/error.ts";
import { type BaseContext, clusterOf } from "../store/base/context.ts";
import type { Directory } from "./directory/directory.ts";
import type { LocalRole } from "./directory/local-role.ts";
import { toWireMember } from "./standby/view.ts";

/**
 * What a node knows about its cluster. A standby has no configuration, only the view that it last received from a
 * voter.
 */
export interface ClusterContext extends BaseContext {
  readonly role?: Pick<LocalRole, "current" | "zone" | "relays" | "view">;
  readonly directory?: Pick<Directory, "zoneOf">;
}

/** The cluster id, member name and epoch that every response carries. */
export interface Header {
  /** Empty before the node belongs to a cluster. */
  readonly clusterId: string;
  readonly member: string;
  readonly epoch: number;
}

export function headerOf(node: ClusterContext): Header {
  const { cluster, configuration } = clusterOf(node.replica());
  const view = node.role?.view;
  return { clusterId: cluster ?? view?.cluster ?? "", member: node.name, epoch: (configuration ?? view)?.epoch ?? 0 };
}

/** The current members and, during a membership change, the target members in `joining`. */
export interface Membership {
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
}

/**
 * The members according to this node. Throws NOT_READY, instead of returning an empty list, if it has no cluster yet.
 */
export function requireMembership(node: ClusterContext): Membership {
  const membership = currentMembership(node);
  if (membership.epoch === 0) throw new ServiceError("NOT_READY", `${node.name} has not joined a cluster yet`);
  return membership;
}

/** The members according to this node; none, in epoch 0, if it has no cluster yet. */
export function currentMembership(node: ClusterContext): Membership {
  const { configuration } = node.replica().status();
  const view = node.role?.view;
  if (configuration !== undefined || view === undefined) return membershipOf(configuration);
  const { epoch, members, joining } = view;
  return { epoch, joint: joining.length > 0, members, joining };
}

export function membershipOf(configuration: Configuration | undefined): Membership {
  if (configuration === undefined) return { epoch: 0, joint: false, members: [], joining: [] };
  const { epoch } = configuration;
  return configuration.kind === "stable"
    ? { epoch, joint: false, members: configuration.members, joining: [] }
    : { epoch, joint: true, members: configuration.old, joining: configuration.new };
}

/** A member or a standby as the API reports it. */
export interface WireMember {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
  readonly role: Role | "standby";
  readonly zone?: string;
  readonly neverPromote?: true;
}

/** The members according to this node, as the API reports them. Throws NOT_READY if it has no cluster yet. */
export function describeMembers(
  node: ClusterContext,
): Record<"members" | "joining", WireMember[]> & { joint: boolean } {
  const { joint, members, joining } = requireMembership(node);
  return { joint, members: toWireMembers(node, members), joining: toWireMembers(node, joining) };
}

export function toWireMembers({ directory }: ClusterContext, members: readonly Member[]): WireMember[] {
  return members.map((member) => {
    const zone = directory?.zoneOf(member.store);
    return { ...toWireMember(member), ...(zone !== undefined && { zone }) };
  });
}
