import { type InstanceDescription, describeInstance, readHistory } from "../../actors/repair/describe.ts";
import { type InstanceQuery, type ListedInstance, listInstances } from "../../actors/repair/list-instances.ts";
import * as repairs from "../../actors/repair/repair.ts";
import type { RequestContext } from "../../assembly/services.ts";
import type { InstanceName } from "../../store/base/instance-register.ts";
import type { Operation, Service } from "../operation.ts";
import {
  instanceListPermission,
  instanceReadCost,
  instanceRule,
  instanceWriteCost,
  pageCost,
  pendingWorkCost,
} from "./rules.ts";
import { type WireWork, toWireWork } from "./machines.ts";

type Repair<Fields = unknown> = Operation<InstanceName & Fields, repairs.RepairResult>;

export const describe: Operation<InstanceName, Omit<InstanceDescription, "work"> & WireWork> = {
  ...instanceRule("read", pendingWorkCost),
  async run(context, { machine, id }, { deadline }) {
    const { work, ...description } = await describeInstance(context, machine, id, deadline);
    return { ...description, ...toWireWork(work) };
  },
};

export const history: Operation<InstanceName, { historyJson: string }> = {
  ...instanceRule("read", instanceReadCost),
  async run(context, { machine, id }, { deadline }) {
    return { historyJson: JSON.stringify(await readHistory(context, machine, id, deadline)) };
  },
};

export const list: Operation<InstanceQuery, { instances: readonly ListedInstance[]; next: string }> = {
  permission: instanceListPermission,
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

function repairOperation<Request extends InstanceName & { readonly stateJson?: string }>(
  run: (context: RequestContext, request: Request, deadline: number) => Promise<repairs.RepairResult>,
): Operation<Request, repairs.RepairResult> {
  return {
    ...instanceRule("admin", (request) => instanceWriteCost(request, request.stateJson?.length)),
    run: (context, request, { deadline }) => run(context, request, deadline),
  };
}
