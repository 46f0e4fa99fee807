import type { Json } from "@quorate/machine";
import { TxnError, type TxnOutcome, readTxnDocument, txnOutcomes } from "@quorate/protos/calls";
import type { Txn, TxnStep } from "@quorate/protos/contract";
import type { OperationKind } from "../classify-failure.ts";
import { decodeJson, encodeInput } from "../input/json.ts";
import { invalidArgument, requireOptions, requireValidSize } from "../input/validate.ts";
import type { CallOptions, Operator } from "../operations/runner.ts";
import { type OnceOptions, withIdempotencyKey } from "../operations/idempotency.ts";

/** A key or a state machine instance. */
export type TxnSubject = { readonly key: string } | { readonly machine: string; readonly id: string };

/**
 * Compares the revision, version or value of a key or instance, or tests that it is absent. `result` is the relation of
 * the current value to the given one, and defaults to `EQUAL`.
 */
export type TxnComparison = TxnSubject & {
  readonly result?: "EQUAL" | "NOT_EQUAL" | "GREATER" | "LESS" | undefined;
} & (
    | { readonly revision: string }
    | { readonly version: number }
    | { readonly value: string | Uint8Array }
    | { readonly absent: true }
  );

/** One operation of a {@link TxnRequest}. */
export type TxnOperation =
  | { readonly get: TxnSubject }
  | {
      readonly put: {
        readonly key: string;
        readonly value: string | Uint8Array;
        /** Deletes the key this many milliseconds after the transaction, unless it has been overwritten. */
        readonly ttlMs?: number | undefined;
        /** Attaches the key to this lease, or to the lease with this ID. Cannot be combined with `ttlMs`. */
        readonly lease?: string | { readonly id: string } | undefined;
      };
    }
  | { readonly delete: TxnSubject }
  | {
      readonly execute: {
        readonly machine: string;
        readonly id: string;
        readonly transition: string;
        readonly input?: unknown;
      };
    };

/** An etcd-style transaction. Each operation sees the effects of the earlier ones. */
export interface TxnRequest {
  /** The comparisons, at most 128. */
  readonly compare?: readonly TxnComparison[] | undefined;
  /** The operations to run, in order, if every comparison succeeds. At most 128. */
  readonly then?: readonly TxnOperation[] | undefined;
  /** The operations to run, in order, if any comparison fails. At most 128. */
  readonly else?: readonly TxnOperation[] | undefined;
}

/** The result of one operation in a transaction. The fields that are set depend on the operation. */
export interface TxnResult {
  /** For a `get` of a key: the key. */
  readonly key?: string;
  /** For a `get` of a key: the value, or undefined if the key does not exist. */
  readonly value?: Uint8Array | undefined;
  /** For a `get` of a state machine instance: its state. */
  readonly state?: Json;
  /** For a `get`: the revision. Undefined if nothing is stored, or if the transaction itself wrote the value. */
  readonly revision?: string | undefined;
  readonly version?: number;
  /** For a `put`: whether it created the key. */
  readonly created?: boolean;
  /** For a `delete`: 1 if the key or instance existed, otherwise 0. */
  readonly deleted?: number;
  /** For an `execute`: the transition's output. */
  readonly output?: Json;
}

/** The result of a {@link TxnRequest}. */
export interface TxnResponse {
  /** True if every comparison succeeded and `then` ran, false if `else` ran. */
  readonly succeeded: boolean;
  /** One result for each operation that ran, in order. */
  readonly results: readonly TxnResult[];
}

/** Runs a {@link TxnRequest}. */
export async function runTxn(
  operator: Operator,
  request: TxnRequest,
  options: CallOptions & OnceOptions = {},
): Promise<TxnResponse> {
  requireOptions(options, { idempotencyKey: true });
  const txn = parseTxnRequest(request);
  // Even a transaction that only reads writes its idempotency record.
  const kind = options.idempotencyKey === undefined ? operationKindOf(txn) : "write";
  const response = await operator.operate("transaction", kind, withIdempotencyKey(txn, options), options);
  return { succeeded: response.succeeded, results: txnOutcomes(txn, response).map(toTxnResult) };
}

/** A transaction that changes nothing counts as a read, so it is always safe to retry. */
export function operationKindOf({ success, failure, preview }: Txn<TxnStep>): OperationKind {
  const isRead = [...success, ...failure].every((step) => step?.kind === "get" || step?.kind === "readState");
  return preview || isRead ? "read" : "write";
}

function parseTxnRequest(request: TxnRequest): Txn<TxnStep> {
  try {
    const txn = readTxnDocument(withLeaseIds(request), encodeInput);
    const steps = [...txn.success, ...txn.failure];
    for (const step of steps) if (step !== undefined && "value" in step) requireValidSize("value", step.value.length);
    return txn;
  } catch (error) {
    throw error instanceof TxnError ? invalidArgument(error.message) : error;
  }
}

/** Replaces lease objects with their IDs. The request is not validated yet, so anything malformed is left as it is. */
function withLeaseIds(request: TxnRequest): unknown {
  let converted = request;
  for (const branch of ["then", "else"] as const) {
    const operations = request?.[branch];
    if (Array.isArray(operations)) converted = { ...converted, [branch]: operations.map(withLeaseId) };
  }
  return converted;
}

function withLeaseId(
  operation: { readonly put?: { readonly lease?: { readonly id?: unknown } } } | undefined,
): unknown {
  const id = operation?.put?.lease?.id;
  return id === undefined ? operation : { ...operation, put: { ...operation?.put, lease: id } };
}

function toTxnResult({ outputJson, stateJson, ...result }: TxnOutcome): TxnResult {
  if (outputJson !== undefined) return { output: decodeJson(outputJson, "applied") as Json };
  if (stateJson !== undefined) return { state: decodeJson(stateJson, "applied") as Json, ...result };
  // Copy the value: a view would keep the whole received frame in memory.
  return result.value === undefined ? result : { ...result, value: new Uint8Array(result.value) };
}
