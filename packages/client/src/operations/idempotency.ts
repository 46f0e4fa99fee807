import type { Txn, TxnStep, TxnStepAnswer } from "@quorate/protos/calls";
import type { ExpectedContent, TxnComparison } from "@quorate/protos/contract";
import { type QuorateError, createError } from "../error.ts";
import { requireText } from "../input/validate.ts";
import type { CallOptions, Operator } from "./runner.ts";

/** The option that makes a write safe to retry. */
export interface OnceOptions {
  /**
   * A key that is unique to one request and the same for each retry of it. For ten minutes the cluster applies the
   * request at most once, through any node, and returns its first result, including a rejection. The client then
   * retries automatically when the outcome would otherwise be unknown. Keys are scoped to the user. The result has no
   * revision.
   */
  readonly idempotencyKey?: string | undefined;
}

/** A write of one key or one machine instance. */
type Write = TxnStep & { readonly kind: "put" | "delete" | "execute" | "deleteState" };

/** Adds the caller's idempotency key, if there is one, to a put or a transaction. */
export function withIdempotencyKey<Operation extends { readonly kind: "put" | "txn" }>(
  operation: Operation,
  { idempotencyKey }: OnceOptions,
): Operation {
  if (idempotencyKey === undefined) return operation;
  return { ...operation, idempotencyKey: requireText("idempotencyKey", idempotencyKey) };
}

/** Runs one write as a transaction, at most once if it has an idempotency key. Rejects if `expected` does not hold. */
export async function runStepAsTxn<Kind extends Write["kind"]>(
  operator: Operator,
  name: string,
  step: Write & { readonly kind: Kind },
  options: CallOptions & OnceOptions,
  expected?: ExpectedContent,
): Promise<Extract<TxnStepAnswer, { readonly kind: Kind }>> {
  const compare: readonly TxnComparison[] =
    expected === undefined ? [] : [{ ...toTxnSubject(step), result: "EQUAL", target: expected }];
  const txn: Txn<TxnStep> = { kind: "txn", compare, success: [step], failure: [], preview: false };
  const { succeeded, results } = await operator.operate(name, "write", withIdempotencyKey(txn, options), options);
  if (expected !== undefined && !succeeded) throw preconditionError(step, expected);
  return results[0] as Extract<TxnStepAnswer, { readonly kind: Kind }>;
}

/** Deletes a key or an instance. With an idempotency key it runs as a transaction, whose condition is a comparison. */
export function runDelete(
  operator: Operator,
  operation: Write & { readonly kind: "delete" | "deleteState" },
  options: CallOptions & OnceOptions,
): Promise<{ readonly deleted: number }> {
  if (operation.ifRevision !== undefined) requireText("ifRevision", operation.ifRevision);
  if (options.idempotencyKey === undefined) return operator.operate("delete", "write", operation, options);
  const { ifRevision, ...step } = operation;
  const expected = ifRevision === undefined ? undefined : ({ kind: "revision", revision: ifRevision } as const);
  return runStepAsTxn(operator, "delete", { ...step, ifRevision: undefined }, options, expected);
}

function toTxnSubject(step: Write): Pick<TxnComparison, "key" | "machine" | "id"> {
  return "key" in step ? { key: step.key, machine: "", id: "" } : { key: "", machine: step.machine, id: step.id };
}

function preconditionError(step: Write, expected: ExpectedContent): QuorateError {
  const subject = "key" in step ? `key ${JSON.stringify(step.key)}` : `${step.machine} ${JSON.stringify(step.id)}`;
  return expected.kind === "absent"
    ? createError("KEY_EXISTS", `${subject} already existed`)
    : createError("REVISION_MISMATCH", `${subject} did not have revision ${expected.revision}`);
}
