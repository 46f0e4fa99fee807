import type { Link, Progress } from "@quorate/membership";
import type { ChangeProgress, Member as WireMember, ResponseHeader } from "@quorate/protos/contract";
import { ServiceError } from "@quorate/services/base/error";
import { type Header, headerOf, wireMember } from "@quorate/services/cluster/header";
import type { RequestContext } from "@quorate/services/assembly/services";

/** The header of every answer. */
export function header(node: RequestContext): ResponseHeader {
  return headerOf(node);
}

/** Undefined while the node is starting, when all it answers are refusals. */
export function knownHeader(node: RequestContext): Header | undefined {
  try {
    return headerOf(node);
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

export function wireProgress({ phase, keysDone, keysTotal, bytesDone, epoch }: Progress): ChangeProgress {
  return { phase, keysDone, keysTotal, bytesDone, epoch };
}

export function wireMembersOf({ configuration }: Link): WireMember[] {
  return (configuration.kind === "stable" ? configuration.members : configuration.old).map(wireMember);
}
