import { type Txn, type TxnStep, type TxnStepAnswer, services, txnAnswerOf, txnRequestOf } from "@quorate/protos/calls";
import type { ExpectedContent, TxnAnswer, TxnComparison } from "@quorate/protos/contract";
import { QuorateError } from "../error.ts";
import { requireText } from "../input/validate.ts";
import type { CallOptions, Operator, Runner } from "./runner.ts";
import { status } from "../status.ts";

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

/** Runs a transaction at most once for its idempotency key. */
export async function transactOnce(
  runner: Runner,
  name: string,
  txn: Txn<TxnStep>,
  { idempotencyKey, ...options }: CallOptions & OnceOptions,
): Promise<TxnAnswer<TxnStepAnswer>> {
  const request = { idempotencyKey: requireText("idempotencyKey", idempotencyKey), txn: txnRequestOf(txn) };
  return txnAnswerOf(await runner.unary({ name, kind: "idempotent", method: services.KV.TxnOnce, request }, options));
}

/** Runs one write as a transaction, at most once if it has an idempotency key. Rejects if `expected` does not hold. */
export async function stepIf<Kind extends Write["kind"]>(
  runner: Runner,
  operator: Operator,
  name: string,
  step: Write & { readonly kind: Kind },
  options: CallOptions & OnceOptions,
  expected?: ExpectedContent,
): Promise<Extract<TxnStepAnswer, { readonly kind: Kind }>> {
  const compare: readonly TxnComparison[] =
    expected === undefined ? [] : [{ ...subjectOf(step), result: "EQUAL", target: expected }];
  const txn: Txn<TxnStep> = { kind: "txn", compare, success: [step], failure: [], preview: false };
  const { succeeded, results } =
    options.idempotencyKey === undefined
      ? await operator.operate(name, "write", txn, options)
      : await transactOnce(runner, name, txn, options);
  if (expected !== undefined && !succeeded) throw mismatch(step, expected);
  return results[0] as Extract<TxnStepAnswer, { readonly kind: Kind }>;
}

/** Runs a delete at most once. In a transaction its condition has to be a comparison. */
export function deleteOnce(
  runner: Runner,
  operator: Operator,
  { ifRevision, ...step }: Write & { readonly kind: "delete" | "deleteState" },
  options: CallOptions & OnceOptions,
): Promise<{ readonly deleted: number }> {
  const expected = ifRevision === undefined ? undefined : ({ kind: "revision", revision: ifRevision } as const);
  return stepIf(runner, operator, "delete", { ...step, ifRevision: undefined }, options, expected);
}

function subjectOf(step: Write): Pick<TxnComparison, "key" | "machine" | "id"> {
  return "key" in step ? { key: step.key, machine: "", id: "" } : { key: "", machine: step.machine, id: step.id };
}

function mismatch(step: Write, expected: ExpectedContent): QuorateError {
  const subject = "key" in step ? `key ${JSON.stringify(step.key)}` : `${step.machine} ${JSON.stringify(step.id)}`;
  const [found, reason, code] =
    expected.kind === "absent"
      ? ["already existed", "KEY_EXISTS", status.ALREADY_EXISTS]
      : [`did not have revision ${expected.revision}`, "REVISION_MISMATCH", status.FAILED_PRECONDITION];
  return new QuorateError(`${subject} ${found}`, { reason, outcome: "not-applied", retryable: false, code });
}
