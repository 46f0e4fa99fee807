import { type MachineVersion, stageMsMax, versionsOf } from "../../actors/transitions/machine-code.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { administrator, anyUser } from "../../auth/required-permissions.ts";
import { checkText } from "../../kv/kv.ts";
import type { Operation, Service } from "../operation.ts";

const idBytesMax = 128;

type Reload = { readonly reloadId: string };
type Report = { readonly machines: readonly MachineVersion[]; readonly reloadable: boolean };

const reloadRule = { permission: () => administrator, auditSubject: ({ reloadId }: Reload) => `reload ${reloadId}` };

export const deploymentStatus: Operation<unknown, Report> = {
  permission: () => anyUser,
  isLocal: () => true,
  run: async (context) => reportOf(context),
};

export const Deployment: Service<"Deployment"> = {
  Status: deploymentStatus,
  Stage: {
    ...reloadRule,
    blocks: true,
    timeoutMs: () => stageMsMax,
    async run(context, { reloadId, force }, { signal }) {
      checkText("reload_id", reloadId, idBytesMax);
      return reportOf(context, await context.code.stage(reloadId, { force, signal }));
    },
  },
  Activate: finishOperation("activate"),
  Discard: finishOperation("discard"),
};

function finishOperation(action: "activate" | "discard"): Operation<Reload, Report> {
  return {
    ...reloadRule,
    async run(context, { reloadId }) {
      checkText("reload_id", reloadId, idBytesMax);
      context.code[action](reloadId);
      return reportOf(context);
    },
  };
}

function reportOf({ code }: RequestContext, machines = code.machines): Report {
  return { machines: versionsOf(machines), reloadable: code.isReloadable };
}
