import type { Expected } from "@quorate/machine";
import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { type Precondition, runAsTransaction, transactOnce } from "../idempotency/idempotency.ts";
import { type WriteResult, deleteKey, putKey, putKeyIf } from "../kv/kv.ts";
import { type Expiry, ttlForTag } from "../leases/attach.ts";
import { putWithLease } from "../leases/put.ts";
import { deleteState } from "../actors/instances/delete-state.ts";
import { type ExecutionResult, type Execution, execute } from "../actors/instances/execute.ts";
import { type TxnResult, transact } from "../txn/txn.ts";
import type { TxnContext } from "../txn/plan.ts";

// The entry point of each write. It takes any combination of options and picks the cheapest way to apply them.

/** The options that every write accepts. */
export interface WriteOptions {
  /** If it does not hold, the write fails with REVISION_MISMATCH or KEY_EXISTS. */
  readonly condition?: Expected | Precondition | undefined;
  /** The write is applied at most once for this key, and its result has no revision. */
  readonly idempotencyKey?: string | undefined;
}

/** A write of one key. */
export interface Put extends WriteOptions {
  readonly key: string;
  readonly value: Uint8Array;
  readonly expiry?: Expiry | undefined;
}

/** Writes a key. */
export function put(node: TxnContext, request: Put, deadline: number): Promise<WriteResult> {
  const { key, value, condition, expiry, idempotencyKey } = request;
  if (idempotencyKey !== undefined) {
    const options = { idempotencyKey, precondition: toPrecondition(condition) };
    if (expiry === undefined) return runAsTransaction(node, { kind: "put", key, value }, options, deadline);
    const tagged =
      "lease" in expiry
        ? ({ kind: "lease", lease: expiry.lease } as const)
        : ({ kind: "ttlMs", ttlMs: expiry.ttlMs } as const);
    return runAsTransaction(node, { kind: "expiringPut", key, value, expiry: tagged }, options, deadline);
  }
  if (expiry !== undefined) return putExpiring(node, request, expiry, deadline);
  return condition === undefined ? putKey(node, key, value, deadline) : putKeyIf(node, key, condition, value, deadline);
}

async function putExpiring(
  node: TxnContext,
  { key, value, condition }: Put,
  expiry: Expiry,
  deadline: number,
): Promise<WriteResult> {
  const ttlMs = ttlForTag(node, key, expiry);
  if (ttlMs === undefined) {
    return await putWithLease(node, { key, value, expiry, condition: toPrecondition(condition) }, deadline);
  }
  return await (condition === undefined
    ? putKey(node, key, value, deadline, ttlMs)
    : putKeyIf(node, key, condition, value, deadline, ttlMs));
}

/** Deletes a key. Resolves with 1 if it existed. */
export async function remove(
  node: TxnContext,
  { key, condition, idempotencyKey }: WriteOptions & { readonly key: string },
  deadline: number,
): Promise<number> {
  if (idempotencyKey === undefined) return await deleteKey(node, key, toDeleteCondition(condition), deadline);
  const step = { kind: "delete", key, ifRevision: undefined } as const;
  return (await runAsTransaction(node, step, { idempotencyKey, precondition: toPrecondition(condition) }, deadline))
    .deleted;
}

/** Deletes the state of a machine instance. Resolves with 1 if it had one. */
export async function removeState(
  node: TxnContext,
  { machine, id, condition, idempotencyKey }: WriteOptions & { readonly machine: string; readonly id: string },
  deadline: number,
): Promise<number> {
  if (idempotencyKey === undefined) return await deleteState(node, machine, id, toDeleteCondition(condition), deadline);
  const step = { kind: "deleteState", machine, id, ifRevision: undefined } as const;
  return (await runAsTransaction(node, step, { idempotencyKey, precondition: toPrecondition(condition) }, deadline))
    .deleted;
}

/** Runs a transition. With any option it runs as a transaction, so its result has no revision. */
export async function executeTransition(
  node: TxnContext,
  request: WriteOptions & Omit<Execution, "moment">,
  deadline: number,
): Promise<ExecutionResult> {
  const { machine, id, transition, input, condition, idempotencyKey } = request;
  if (condition === undefined && idempotencyKey === undefined) return await execute(node, request, deadline);
  const inputJson = input === undefined ? "" : JSON.stringify(input);
  const step = { kind: "execute", machine, id, transition, inputJson } as const;
  const { outputJson, version } = await runAsTransaction(
    node,
    step,
    { idempotencyKey, precondition: toPrecondition(condition) },
    deadline,
  );
  return { output: JSON.parse(outputJson), revision: undefined, version };
}

/** Runs a transaction. Its conditions are its comparisons. */
export function runTxn(
  node: TxnContext,
  { txn, idempotencyKey }: Pick<WriteOptions, "idempotencyKey"> & { readonly txn: Txn<TxnStep> },
  deadline: number,
): Promise<TxnResult> {
  return idempotencyKey === undefined
    ? transact(node, txn, deadline)
    : transactOnce(node, idempotencyKey, txn, deadline);
}

function toPrecondition(condition: WriteOptions["condition"]): Precondition | undefined {
  if (condition === undefined || "holds" in condition) return condition;
  // The texts are those of the equivalent HTTP headers, so a retry may use either interface.
  if (condition.kind === "absent") return { holds: (found) => found === undefined, refusal: "KEY_EXISTS", text: "\n*" };
  const { revision } = condition;
  return { holds: (found) => found === revision, refusal: "REVISION_MISMATCH", text: `"${revision}"\n` };
}

/** A plain revision can be forwarded to another node; a precondition cannot. */
function toDeleteCondition(condition: WriteOptions["condition"]): string | Precondition | undefined {
  return condition !== undefined && "revision" in condition ? condition.revision : toPrecondition(condition);
}
