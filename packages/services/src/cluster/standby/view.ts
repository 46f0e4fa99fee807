import { type Configuration, type Member, type Role, levelOf } from "@quorate/membership";
import { roleFields } from "@quorate/membership/internal";
import type { ClusterView as WireView, ClusterViewReceived, MemberReceived } from "@quorate/protos/codecs";
import { toWireMember } from "@quorate/replica/internal";
import type { ClusterView } from "../directory/local-role.ts";

/** Returns the cluster view that a member derives from its configuration. */
export function viewOf(cluster: string, configuration: Configuration): ClusterView {
  const common = { cluster, epoch: configuration.epoch, level: levelOf(configuration) };
  return configuration.kind === "stable"
    ? { ...common, members: configuration.members, joining: [] }
    : { ...common, members: configuration.old, joining: configuration.new };
}

export function toWireView({ cluster, epoch, level, members, joining }: ClusterView): WireView {
  return { clusterId: cluster, epoch, level, members: members.map(toWireMember), joining: joining.map(toWireMember) };
}

export function fromWireView({ clusterId, epoch, level, members, joining }: ClusterViewReceived): ClusterView {
  const fromWireMember = ({ name, storeId, peerUrl, role }: MemberReceived): Member =>
    ({ node: name, store: storeId, address: peerUrl, ...roleFields(role as Role) }) as Member;
  return {
    cluster: clusterId,
    epoch: Number(epoch),
    level,
    members: members.map(fromWireMember),
    joining: joining.map(fromWireMember),
  };
}
