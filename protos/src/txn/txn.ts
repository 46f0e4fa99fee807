import type { TxnRequest, TxnRequestReceived, TxnResponse, TxnResponseReceived } from "../gen/messages.ts";
import * as codec from "../gen/session-codec.ts";

/** The relation that a comparison tests between the current value and its target. */
export type TxnRelation = NonNullable<codec.TxnCompare["result"]>;

/** The property that a comparison tests, and the value to compare it with. */
export type TxnTarget = NonNullable<codec.TxnCompare["target"]>;

/**
 * A comparison on a key or on the instance `id` of a machine. Unused strings are empty. `result` and `target` are
 * undefined if they are unknown to this release.
 */
export interface TxnComparison extends codec.TxnCompare {}

/** A transaction as the session protocol represents it. An operation that is unknown to this release is undefined. */
export interface Txn<Operation> extends Omit<codec.TxnRequest, "success" | "failure"> {
  readonly kind: "txn";
  readonly success: readonly (Operation | undefined)[];
  readonly failure: readonly (Operation | undefined)[];
}

/**
 * The result of a transaction as the session protocol represents it. A result that is unknown to this release is
 * undefined.
 */
export interface TxnAnswer<Answer> extends Omit<codec.TxnResponse, "results"> {
  readonly kind: "txn";
  readonly results: readonly (Answer | undefined)[];
}

type Step = NonNullable<codec.TxnOperation>;
type StepAnswer = NonNullable<codec.TxnResult>;

/** Converts a `KV.Txn` request to the session protocol's representation. */
export function txnOf(request: TxnRequestReceived): Txn<Step> {
  const txn = codec.fromWireTxnRequest(request);
  // A version above 2^53 - 1 has been rounded. Dropping the target makes the node reject the comparison.
  const compare = txn.compare.map((one) =>
    one.target?.kind === "version" && !Number.isSafeInteger(one.target.version) ? { ...one, target: undefined } : one,
  );
  return { kind: "txn", ...txn, compare };
}

/** Converts a transaction from the session protocol's representation to a `KV.Txn` request. */
export function txnRequestOf(txn: Txn<Step>): TxnRequest {
  return codec.toWireTxnRequest(txn) as TxnRequest;
}

/** Converts a `KV.Txn` response to the session protocol's representation. */
export function txnAnswerOf(response: TxnResponseReceived): TxnAnswer<StepAnswer> {
  return { kind: "txn", ...codec.fromWireTxnResponse(response) };
}

/** Converts a transaction result from the session protocol's representation to a `KV.Txn` response. */
export function txnResponseOf(answer: TxnAnswer<StepAnswer>): TxnResponse {
  return codec.toWireTxnResponse(answer) as TxnResponse;
}
