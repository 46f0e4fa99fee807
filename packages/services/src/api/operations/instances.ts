import { type InstanceDescription, describeInstance, readHistory } from "../../actors/repair/describe.ts";
import { type InstanceQuery, type ListedInstance, listInstances } from "../../actors/repair/list-instances.ts";
import * as repairs from "../../actors/repair/repair.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { machinePermission } from "../../store/auth/context.ts";
import { instancePrefix, machinePrefix } from "../../store/base/instance-register.ts";
import type { Operation, Service } from "../operation.ts";
import { instanceReadCost, instanceWriteCost, pageCost, pendingWorkCost } from "./costs.ts";
import { type WireWork, toWireWork } from "./machines.ts";

type Named = { readonly machine: string; readonly id: string };
type Repair<Fields = unknown> = Operation<Named & Fields, repairs.RepairResult>;

export const describe: Operation<Named, Omit<InstanceDescription, "work"> & WireWork> = {
  permission: ({ machine, id }) => machinePermission("read", machine, id),
  lane: "machines",
  cost: pendingWorkCost,
  async run(context, { machine, id }, { deadline }) {
    const { work, ...description } = await describeInstance(context, machine, id, deadline);
    return { ...description, ...toWireWork(work) };
  },
};

export const history: Operation<Named, { historyJson: string }> = {
  permission: describe.permission,
  lane: "machines",
  cost: instanceReadCost,
  async run(context, { machine, id }, { deadline }) {
    return { historyJson: JSON.stringify(await readHistory(context, machine, id, deadline)) };
  },
};

export const list: Operation<InstanceQuery, { instances: readonly ListedInstance[]; next: string }> = {
  permission: ({ machine }) => ({
    kind: "some",
    right: "read",
    within: machine === "" ? machinePrefix : instancePrefix(machine),
  }),
  lane: "machines",
  cost: pageCost,
  async run(context, query, { deadline }) {
    const { entries, next = "" } = await listInstances(context, query, deadline);
    return { instances: entries, next };
  },
};

export const retryEffect: Repair<{ readonly effect: string }> = repairOperation(repairs.retryEffect);
export const cancelEffect: Repair<{ readonly effect: string }> = repairOperation(repairs.cancelEffect);
export const pause: Repair = repairOperation(repairs.pause);
export const resume: Repair = repairOperation(repairs.resume);
export const replaceState: Repair<{ readonly stateJson: string; readonly ifRevision: string }> = repairOperation(
  repairs.replaceState,
);

export const Instance: Service<"Instance"> = {
  Describe: describe,
  History: history,
  List: list,
  RetryEffect: retryEffect,
  CancelEffect: cancelEffect,
  Pause: pause,
  Resume: resume,
  ReplaceState: replaceState,
};

function repairOperation<Request extends Named & { readonly stateJson?: string }>(
  run: (context: RequestContext, request: Request, deadline: number) => Promise<repairs.RepairResult>,
): Operation<Request, repairs.RepairResult> {
  return {
    permission: ({ machine, id }) => machinePermission("admin", machine, id),
    lane: "machines",
    cost: (request) => instanceWriteCost(request, request.stateJson?.length),
    run: (context, request, { deadline }) => run(context, request, deadline),
  };
}
