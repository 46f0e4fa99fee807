import { costOfRead } from "../../store/admission/cost.ts";
import { stageMsMax } from "../../actors/transitions/machine-code.ts";
import { type MachineVersion, versionsOf } from "../../cluster/health/condition.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { administrator, everything } from "../../store/auth/context.ts";
import { deploy, rollBack, type DeployResult } from "../../actors/deployment/deploy.ts";
import { type Deployments, hashOfBundle, readStored } from "../../actors/deployment/store.ts";
import { checkText } from "../../store/kv/kv.ts";
import type { Operation, Service } from "../operation.ts";
import { localStatusRule } from "./rules.ts";

const idBytesMax = 128;
/** The check of a deployment reads every instance. */
const deployMsMax = 60 * 60 * 1_000;

type Reload = { readonly reloadId: string };

interface Report {
  readonly machines: readonly MachineVersion[];
  readonly reloadable: boolean;
  readonly hash: string | undefined;
  readonly problem: string | undefined;
  readonly deployments: Deployments;
}

const reloadRule = {
  permission: () => administrator,
  auditSubject: ({ reloadId }: Reload) => `reload ${reloadId}`,
  lane: "control",
} as const;

export const deploymentStatus: Operation<unknown, Report> = {
  ...localStatusRule,
  run: async (context) => reportOf(context),
};

const deployRule = {
  permission: () => administrator,
  needsCaller: true,
  blocks: true,
  isAdministrative: true,
  timeoutMs: () => deployMsMax,
  // The voter cannot tell who can reach a standby.
  beforeProxying: ({ deployment }: RequestContext) => deployment.requireProtection(),
} as const;

export const deployBundle: Operation<Parameters<typeof deploy>[1], DeployResult> = {
  ...deployRule,
  // REST also authorizes the call before it has read the bundle.
  auditSubject: ({ bundle }) => bundle && `deployment ${hashOfBundle(bundle)}`,
  run: deploy,
};

export const rollBackDeployment: Operation<Parameters<typeof rollBack>[1], DeployResult> = {
  ...deployRule,
  run: rollBack,
};

export const Deployment: Service<"Deployment"> = {
  Status: deploymentStatus,
  Stage: {
    ...reloadRule,
    blocks: true,
    isAdministrative: true,
    timeoutMs: () => stageMsMax,
    async run(context, { reloadId, force }, { signal }) {
      checkText("reload_id", reloadId, idBytesMax);
      return reportOf(context, await context.code.stage(reloadId, { force, signal }));
    },
  },
  Activate: finishOperation("activate"),
  Discard: finishOperation("discard"),
  Deploy: deployBundle,
  Rollback: rollBackDeployment,
  Fetch: {
    permission: () => everything,
    lane: "machines",
    cost: () => costOfRead([], 1),
    async run(context, { hash }, { deadline }) {
      if (hash !== "") checkText("hash", hash, idBytesMax);
      return { content: await readStored(context, hash, deadline) };
    },
  },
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

function reportOf({ code, deployment }: RequestContext, machines = code.reported): Report {
  const { hash, problem } = deployment.condition();
  const { deployments = [] } = deployment;
  return {
    machines: versionsOf(machines),
    reloadable: code.isReloadable,
    hash: hash || undefined,
    problem,
    deployments,
  };
}
