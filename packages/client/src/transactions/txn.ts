import type { Json } from "@quorate/machine";
import { TxnError, type TxnOutcome, readTxnDocument, txnOutcomes } from "@quorate/protos/calls";
import type { Txn, TxnStep } from "@quorate/protos/contract";
import type { Kind } from "../failure.ts";
import { decodeJson, encodeInput } from "../input/json.ts";
import { invalid, requireOptions, requireSize } from "../input/validate.ts";
import type { CallOptions, Operator, Runner } from "../operations/runner.ts";
import { type OnceOptions, transactOnce } from "./once.ts";

/** A key, or an instance of a machine. */
export type TxnSubject = { readonly key: string } | { readonly machine: string; readonly id: string };

/** Holds if what is there has this revision, version or value, or is absent; with a `result` if it stands so to that. */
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
  | { readonly put: { readonly key: string; readonly value: string | Uint8Array } }
  | { readonly delete: TxnSubject }
  | {
      readonly execute: {
        readonly machine: string;
        readonly id: string;
        readonly transition: string;
        readonly input?: unknown;
      };
    };

/** Comparisons, what to do if all of them hold, and what else; each operation sees what those before it did. */
export interface TxnRequest {
  readonly compare?: readonly TxnComparison[] | undefined;
  readonly then?: readonly TxnOperation[] | undefined;
  readonly else?: readonly TxnOperation[] | undefined;
}

/** What an operation answered; each has the fields of its kind. */
export interface TxnResult {
  /** Of a get: the key, and its value, undefined if there is no such key. */
  readonly key?: string;
  readonly value?: Uint8Array | undefined;
  /** Of a get of a machine. */
  readonly state?: Json;
  /** Of either; undefined where nothing is stored, or only what the transaction itself wrote. */
  readonly revision?: string | undefined;
  readonly version?: number;
  /** Of a put: whether the key was absent before. */
  readonly created?: boolean;
  /** Of a delete: 0 if there was nothing. */
  readonly deleted?: number;
  /** Of a transition. */
  readonly output?: Json;
}

export interface TxnResponse {
  /** Whether every comparison held, so that `then` was done, and not `else`. */
  readonly succeeded: boolean;
  readonly results: readonly TxnResult[];
}

/** Does a whole transaction that is known beforehand. */
export async function transact(
  runner: Runner,
  operator: Operator,
  request: TxnRequest,
  options: CallOptions & OnceOptions = {},
): Promise<TxnResponse> {
  requireOptions(options, "idempotencyKey");
  const txn = txnOf(request);
  const answer =
    options.idempotencyKey === undefined
      ? await operator.operate("transaction", kindOf(txn), txn, options)
      : await transactOnce(runner, "transaction", txn, options);
  return { succeeded: answer.succeeded, results: txnOutcomes(txn, answer).map(resultOf) };
}

/** One that changes nothing may be asked again, whatever became of it. */
export function kindOf({ success, failure, preview }: Txn<TxnStep>): Kind {
  const isRead = [...success, ...failure].every((step) => step?.kind === "get" || step?.kind === "readState");
  return preview || isRead ? "read" : "write";
}

function txnOf(request: TxnRequest): Txn<TxnStep> {
  try {
    const txn = readTxnDocument(request, encodeInput);
    const steps = [...txn.success, ...txn.failure];
    for (const step of steps) if (step?.kind === "put") requireSize("the value", step.value.length);
    return txn;
  } catch (error) {
    throw error instanceof TxnError ? invalid(error.message) : error;
  }
}

function resultOf({ outputJson, stateJson, ...result }: TxnOutcome): TxnResult {
  if (outputJson !== undefined) return { output: decodeJson(outputJson, "applied") as Json };
  if (stateJson !== undefined) return { state: decodeJson(stateJson, "applied") as Json, ...result };
  // What arrives is a view on the received frame, which it would keep alive.
  return result.value === undefined ? result : { ...result, value: new Uint8Array(result.value) };
}
