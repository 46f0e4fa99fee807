import { type MemberWatches, requireMembership } from "@quorate/replica/internal";
import { memberViewOf } from "../../cluster/header.ts";
import { anyUser, requirePermission } from "../../store/auth/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { Service } from "../operation.ts";

/** Declares `Cluster.MemberWatch`, whose streams the server keeps so that it can end them. */
export function memberWatchOperation(watches: MemberWatches): Service<"Cluster">["MemberWatch"] {
  return {
    permission: () => anyUser,
    isLocal: () => true,
    async serve(context, request, stream) {
      const { heap, name } = context;
      requireMembership(memberViewOf(context));
      // These streams share the memory of sessions, and no request depends on them.
      if (2 * heap.sessionUsage.bytes > heap.sessionUsage.bytesMax)
        throw new ServiceError("OVERLOADED", `${name} has no memory for another watch of the members; retry later`);
      await watches.serve(request, stream, () => requirePermission(context, "member watch", anyUser));
    },
  };
}
