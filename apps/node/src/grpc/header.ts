import type { Link, Member, Progress } from "@quorate/membership";
import type { ChangeProgress, Member as WireMember, ResponseHeader } from "@quorate/protos/contract";
import { ServiceError } from "@quorate/services/base/error";
import { type Header, type Node, headerOf } from "@quorate/services/assembly/services";

/** The header of every answer. */
export function header(node: Node): ResponseHeader {
  return headerOf(node);
}

/** Undefined while the node is starting, when all it answers are refusals. */
export function knownHeader(node: Node): Header | undefined {
  try {
    return headerOf(node);
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

export function wireMember({ node, store, address }: Member): WireMember {
  return { name: node, storeId: store, peerUrl: address };
}

export function wireProgress({ phase, keysDone, keysTotal, bytesDone, epoch }: Progress): ChangeProgress {
  return { phase, keysDone, keysTotal, bytesDone, epoch };
}

export function wireMembersOf({ configuration }: Link): WireMember[] {
  return (configuration.kind === "stable" ? configuration.members : configuration.old).map(wireMember);
}
