import { type Configuration, type Member, type Role, roleOf } from "@quorate/membership";
import { ServiceError } from "../base/error.ts";
import type { BaseContext } from "../base/context.ts";

/** The cluster id, member name and epoch that every response carries. */
export interface Header {
  /** Empty before the node belongs to a cluster. */
  readonly clusterId: string;
  readonly member: string;
  readonly epoch: number;
}

export function headerOf(node: BaseContext): Header {
  const { cluster, configuration } = node.replica().status();
  return { clusterId: cluster ?? "", member: node.name, epoch: configuration?.epoch ?? 0 };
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
export function knownMembership(node: BaseContext): Membership {
  const { configuration } = node.replica().status();
  if (configuration === undefined) throw new ServiceError("NOT_READY", `${node.name} has not joined a cluster yet`);
  return membershipOf(configuration);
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
}

export function wireMember(member: Member): WireMember {
  return { name: member.node, storeId: member.store, peerUrl: member.address, role: roleOf(member) };
}
