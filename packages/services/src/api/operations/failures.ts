import { leastCost } from "../../store/admission/cost.ts";
import { anyUser, machinePermission } from "../../store/auth/context.ts";
import type { Right } from "../../store/auth/rights.ts";
import type { InstanceName } from "../../store/base/instance-register.ts";
import type { WorkKind } from "../../actors/transitions/work-counters.ts";
import { type FailedWork, parseFailureId } from "../../actors/failures/content.ts";
import { type FailureQuery, type ListedFailure, listFailures as list } from "../../actors/failures/list.ts";
import * as failures from "../../actors/failures/resolve.ts";
import type { Operation, Service } from "../operation.ts";
import { instanceListPermission, instanceWriteCost, pageCost } from "./rules.ts";

/** The wire form of a failure record. A field that does not apply to its kind is undefined. */
export interface WireFailure extends InstanceName, WireWork {
  readonly failureId: string;
  readonly kind: WorkKind;
  readonly reason: string;
  readonly message: string;
  readonly code?: string | undefined;
  readonly stack?: string | undefined;
  readonly failedAtMs: number;
  readonly count: number;
}

type WireWork = {
  readonly [Field in "name" | "transition" | "inputJson" | "toMachine" | "toId" | "type" | "effectId"]?:
    | string
    | undefined;
};

type Resolve = Operation<
  { readonly failureId: string; readonly takeOver?: boolean | undefined },
  { readonly found: boolean }
>;

export const listFailures: Operation<FailureQuery, { failures: readonly WireFailure[]; next: string }> = {
  permission: ({ machine, id }) =>
    machine !== "" && id !== "" ? machinePermission("read", machine, id) : instanceListPermission({ machine }),
  lane: "machines",
  cost: pageCost,
  async run(context, query, { deadline }) {
    const { entries, next = "" } = await list(context, query, deadline);
    return { failures: entries.map(toWireFailure), next };
  },
};

export const retryFailure: Resolve = failureOperation("execute", failures.retryFailure);
export const discardFailure: Resolve = failureOperation("write", failures.discardFailure);

export const Failure: Service<"Failure"> = { List: listFailures, Retry: retryFailure, Discard: discardFailure };

/** Declares an operation on one failure, which requires a permission on the failure's instance. */
function failureOperation(right: Right, resolve: typeof failures.retryFailure): Resolve {
  return {
    permission({ failureId }) {
      const location = parseFailureId(failureId);
      // A malformed id needs no permission, because the operation rejects it.
      return location === undefined ? anyUser : machinePermission(right, location.machine, location.id);
    },
    lane: "machines",
    cost({ failureId }) {
      const location = parseFailureId(failureId);
      return location === undefined ? leastCost : instanceWriteCost(location);
    },
    run: async (context, { failureId, takeOver }, { deadline }) => ({
      found: await resolve(context, failureId, deadline, takeOver),
    }),
  };
}

function toWireFailure({ failureId, machine, id, work, cause, at, count }: ListedFailure): WireFailure {
  return { failureId, kind: work.kind, machine, id, ...cause, failedAtMs: at, count, ...toWireWork(work) };
}

function toWireWork(work: FailedWork): WireWork {
  if (work.kind === "alarm") {
    return { name: work.alarm.name, transition: work.alarm.transition, inputJson: work.alarm.input };
  }
  if (work.kind === "message") {
    const { machine, id, transition, input } = work.message;
    return { toMachine: machine, toId: id, transition, inputJson: input };
  }
  const { effect, result } = work;
  const { name, type, id } = effect;
  return { name, type, effectId: id, transition: result?.transition, inputJson: (result ?? effect).input };
}
