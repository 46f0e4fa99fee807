import type { InstanceName } from "../../store/base/instance-register.ts";
import { type WriteOptions, runAsTransaction } from "../../store/idempotency/idempotency.ts";
import type { TxnContext } from "../../store/txn/planning.ts";
import { toDeleteCondition } from "../../store/writes/write.ts";
import type { EffectContext } from "../effects/context.ts";
import { deleteState } from "./delete-state.ts";
import { type Execution, type ExecutionResult, execute } from "./execute.ts";

// The entry points of writes to instances. Each accepts any combination of options and picks the cheapest way to apply them.

/** The dependencies of writes to instances. */
export interface InstanceWriteContext extends EffectContext, TxnContext {}

/** Deletes the state of a machine instance. Resolves with 1 if it had one. */
export async function removeState(
  node: InstanceWriteContext,
  request: WriteOptions & InstanceName,
  deadline: number,
): Promise<number> {
  const { machine, id, idempotencyKey } = request;
  if (idempotencyKey === undefined) return await deleteState(node, machine, id, toDeleteCondition(request), deadline);
  const step = { kind: "deleteState", machine, id, ifRevision: undefined } as const;
  return (await runAsTransaction(node, step, request, deadline)).deleted;
}

/** Runs a transition. With any option it runs as a transaction, so its result has no revision. */
export async function executeTransition(
  node: InstanceWriteContext,
  request: WriteOptions & Omit<Execution, "moment">,
  deadline: number,
): Promise<ExecutionResult> {
  const { machine, id, transition, input, condition, idempotencyKey } = request;
  if (condition === undefined && idempotencyKey === undefined) return await execute(node, request, deadline);
  const inputJson = input === undefined ? "" : JSON.stringify(input);
  const step = { kind: "execute", machine, id, transition, inputJson } as const;
  const { outputJson, version } = await runAsTransaction(node, step, request, deadline);
  return { output: JSON.parse(outputJson), revision: undefined, version };
}
