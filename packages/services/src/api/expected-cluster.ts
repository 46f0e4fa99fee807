import { cutText } from "@quorate/protos/codecs";
import type { RequestContext } from "../assembly/services.ts";
import { headerOf } from "../cluster/header.ts";
import { ServiceError } from "../store/base/error.ts";

/** Longer than any cluster id. It bounds what an error quotes of the request. */
const quotedLengthMax = 100;

/**
 * Throws unless this node belongs to the cluster that a call names (R16). A node never moves to another cluster while
 * it runs, so a stream is checked only when it opens.
 */
export function requireCluster(context: RequestContext, given: string): void {
  const { clusterId: found, member } = headerOf(context);
  if (found === "") throw new ServiceError("NOT_READY", `${member} has not joined a cluster yet`);
  if (found === given) return;
  const expected = cutText(given, quotedLengthMax);
  // The check precedes authorization, because the caller's credentials need not be valid in another cluster.
  const mayKnow = context.access.isOff || context.caller.rights !== undefined;
  const message = `${member} belongs to ${mayKnow ? `cluster ${found}` : "another cluster"}, expected cluster ${JSON.stringify(expected)}`;
  throw new ServiceError("CLUSTER_ID_MISMATCH", message, { expected, ...(mayKnow && { found }) });
}
