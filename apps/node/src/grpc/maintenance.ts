import type { MaintenanceHandlers } from "@quorate/protos/contract";
import { examineNode } from "./examine.ts";
import { putState } from "@quorate/services/machines/put-state";
import { backupHandler } from "./backup.ts";
import { inspectStored } from "@quorate/services/cluster/inspect";
import { statusOf } from "@quorate/services/cluster/status";
import { unary } from "./adapter.ts";
import { header } from "./header.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** The handlers of `quorate.v1.Maintenance`. */
export function maintenanceHandlers(node: RequestContext): MaintenanceHandlers {
  return {
    Status: unary(node, async () => {
      // Progress has a call of its own.
      const { machines, collection, standings, change: _, ...status } = statusOf(node);
      return {
        header: header(node),
        ...status,
        collection: { ...collection, blockedBy: [...collection.blockedBy] },
        machines: [...machines],
        standings: standings.map(({ comparedMs, ...standing }) => ({
          ...standing,
          ...(comparedMs === null ? {} : { comparedMs }),
        })),
      };
    }),
    Inspect: unary(node, async ({ withValue, ...subject }, _, own) => {
      return { header: header(node), ...(await inspectStored(own, subject, withValue)) };
    }),
    Examine: unary(node, async () => ({ header: header(node), ...(await examineNode(node)) })),
    Backup: backupHandler(node),
    PutState: unary(node, async (request, deadline, own) => {
      return { header: header(node), ...(await putState(own, request, deadline)) };
    }),
  };
}
