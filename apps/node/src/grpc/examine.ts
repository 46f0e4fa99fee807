import type { HostFacts } from "@quorate/client";
import type { ExamineResponse } from "@quorate/protos/contract";
import { wireMember } from "./header.ts";
import { type Node, knownMembership } from "@quorate/services/assembly/services";

/** Tells what this node finds around itself. Needs no quorum. Throws NOT_READY while it belongs to no cluster. */
export async function examineNode(node: Node): Promise<Omit<ExamineResponse, "header">> {
  const beganAt = node.clock.now();
  const replica = node.replica();
  // Before the disk is tried: a node without a cluster refuses at once.
  knownMembership(node);
  const host = await node.around.host();
  const { members, joining, joint } = knownMembership(node);
  const { store, stage, room = "ample" } = replica.status();
  const { security = [], peerChain = "", peerAuthorities = "" } = node.around.trust?.() ?? {};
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
    unreached: [...node.around.unreached()],
    certificates: [...node.around.certificates()],
    security: [...security, ...(warning === undefined ? [] : [{ urgent: false, check: "peer access", ...warning }])],
    peerChain,
    peerAuthorities,
  };
}

function withoutGaps({ syncUs, syncUsMax, ...facts }: HostFacts): NonNullable<ExamineResponse["host"]> {
  return { ...facts, ...(syncUs !== undefined && { syncUs }), ...(syncUsMax !== undefined && { syncUsMax }) };
}
