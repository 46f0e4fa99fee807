import { type Configuration, type Feature, featureLevels, levelOf, supports } from "@quorate/membership";
import type { Replica, ReplicaStatus } from "@quorate/replica";
import type { BaseContext } from "./context.ts";
import { ServiceError } from "./error.ts";

/** The cluster id and configuration of a replica. Its whole status is too costly to build for every request. */
export function clusterOf(replica: Replica): Pick<ReplicaStatus, "cluster" | "configuration"> {
  return replica.membership?.() ?? replica.status();
}

/** Whether the format level in this node's configuration allows a feature (R26). */
export function clusterSupports({ replica }: Pick<BaseContext, "replica">, feature: Feature): boolean {
  return supports(clusterOf(replica()).configuration, feature);
}

/** Throws MEMBER_OUTDATED unless members can have roles. `subject` starts the message, as in "autopilot requires". */
export function requireRoles(configuration: Configuration, subject: string): void {
  if (supports(configuration, "roles")) return;
  const requirement = `${subject} format level ${featureLevels.roles}, got ${levelOf(configuration)}`;
  throw new ServiceError("MEMBER_OUTDATED", `${requirement}; update all members, then run \`quorate upgrade\``);
}
