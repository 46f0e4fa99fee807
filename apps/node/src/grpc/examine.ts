import type { ExamineResponse } from "@quorate/protos/contract";
import { wireMember, knownMembership } from "@quorate/services/cluster/header";
import type { RequestContext } from "@quorate/services/assembly/services";
import type { HostReport } from "@quorate/services/cluster/host";

/** Tells what this node finds around itself. Needs no quorum. Throws NOT_READY while it belongs to no cluster. */
export async function examineNode(node: RequestContext): Promise<Omit<ExamineResponse, "header">> {
  const beganAt = node.clock.now();
  const replica = node.replica();
  // Before the disk is tried: a node without a cluster refuses at once.
  knownMembership(node);
  const host = await node.host.host();
  const { members, joining, joint } = knownMembership(node);
  const { store, stage, room = "ample" } = replica.status();
  const { security = [], peerChain = "", peerAuthorities = "" } = node.host.trust?.() ?? {};
  const warning = node.access.peerWarning();
  return {
    storeId: store,
    stage: stage.kind,
    members: members.map(wireMember),
    joining: joining.map(wireMember),
    joint,
    nodeVersion: process.versions.node,
    wallMs: Math.round(node.clock.wall?.() ?? Date.now()),
    tookMs: Math.round(node.clock.now() - beganAt),
    host: withoutGaps(host),
    room,
    unreached: [...node.host.unreached()],
    certificates: [...node.host.certificates()],
    security: [...security, ...(warning === undefined ? [] : [{ urgent: false, check: "peer access", ...warning }])],
    peerChain,
    peerAuthorities,
  };
}

function withoutGaps({ syncUs, syncUsMax, ...facts }: HostReport): NonNullable<ExamineResponse["host"]> {
  return { ...facts, ...(syncUs !== undefined && { syncUs }), ...(syncUsMax !== undefined && { syncUsMax }) };
}
