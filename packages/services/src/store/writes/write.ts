import type { Txn, TxnStep } from "@quorate/protos/codecs";
import {
  type Precondition,
  runAsTransaction,
  transactOnce,
  type WriteOptions,
  toPrecondition,
} from "../idempotency/idempotency.ts";
import { type WriteResult, deleteKey, putKey, putKeyIf } from "../kv/kv.ts";
import { type Expiry, type NoExpiry, isNoExpiry } from "../leases/attach.ts";
import { checkTtl } from "../leases/lease.ts";
import { putWithLease } from "../leases/put.ts";
import { type TxnResult, transact } from "../txn/txn.ts";
import type { TxnContext } from "../txn/context.ts";
import { routePuts } from "./route-puts.ts";

// The entry points of writes to keys. Each accepts any combination of options and picks the cheapest way to apply them.

export type { WriteOptions };

/** A write of one key. */
export interface Put extends WriteOptions {
  readonly key: string;
  readonly value: Uint8Array;
  /** Without it, a put with a condition keeps the key's TTL or lease, and any other removes it. */
  readonly expiry?: Expiry | NoExpiry | undefined;
}

/** Writes a key. */
export function put(node: TxnContext, request: Put, deadline: number): Promise<WriteResult> {
  const { key, value, condition, expiry, idempotencyKey } = request;
  if (idempotencyKey !== undefined) {
    if (expiry === undefined) return runAsTransaction(node, { kind: "put", key, value }, request, deadline);
    const tagged = isNoExpiry(expiry)
      ? expiry
      : "lease" in expiry
        ? ({ kind: "lease", lease: expiry.lease } as const)
        : ({ kind: "ttlMs", ttlMs: expiry.ttlMs } as const);
    return runAsTransaction(node, { kind: "expiringPut", key, value, expiry: tagged }, request, deadline);
  }
  if (expiry !== undefined && !isNoExpiry(expiry)) return putExpiring(node, request, expiry, deadline);
  if (condition === undefined) return putKey(node, key, value, deadline);
  return putKeyIf(node, key, condition, value, deadline, expiry && "none");
}

async function putExpiring(node: TxnContext, request: Put, expiry: Expiry, deadline: number): Promise<WriteResult> {
  const { key, value, condition } = request;
  if ("lease" in expiry) {
    const expected = condition === undefined || "holds" in condition ? undefined : condition;
    const leased = { key, value, lease: expiry.lease, condition: toPrecondition(condition), expected };
    return await putWithLease(node, leased, deadline, (batch) => routePuts(node, batch));
  }
  const { ttlMs } = expiry;
  checkTtl(ttlMs);
  return await (condition === undefined
    ? putKey(node, key, value, deadline, ttlMs)
    : putKeyIf(node, key, condition, value, deadline, ttlMs));
}

/** Deletes a key. Resolves with 1 if it existed. */
export async function remove(
  node: TxnContext,
  request: WriteOptions & { readonly key: string },
  deadline: number,
): Promise<number> {
  const { key, idempotencyKey } = request;
  if (idempotencyKey === undefined) return await deleteKey(node, key, toDeleteCondition(request), deadline);
  return (await runAsTransaction(node, { kind: "delete", key, ifRevision: undefined }, request, deadline)).deleted;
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

/** Prefers a plain revision as the condition, because it can be forwarded to another node and a precondition cannot. */
export function toDeleteCondition({ condition }: WriteOptions): string | Precondition | undefined {
  return condition !== undefined && "revision" in condition ? condition.revision : toPrecondition(condition);
}
