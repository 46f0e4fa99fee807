import type { Txn, TxnComparison, TxnStep } from "@quorate/protos/codecs";
import type { StoreId } from "@quorate/synod";
import {
  type Precondition,
  type WriteOptions,
  runAsTransaction,
  toPrecondition,
  transactOnce,
} from "../idempotency/idempotency.ts";
import { isFinalError } from "../idempotency/record.ts";
import { type WriteResult, deleteKey, putKey, putKeyIf } from "../kv/kv.ts";
import { type Expiry, type NoExpiry, isNoExpiry } from "../leases/attach.ts";
import { checkTtl } from "../leases/lease.ts";
import { isRestricted } from "../leases/permissions.ts";
import { type PendingPut, type PutBatch, putWithLease } from "../leases/put.ts";
import type { TxnContext } from "../txn/planning.ts";
import { type TxnResult, transact } from "../txn/txn.ts";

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

/**
 * Writes a batch of puts with a lease, at the owner of its registers if they are contended. Returns the puts that do not
 * fit in the lease.
 */
function routePuts(node: TxnContext, batch: PutBatch): Promise<readonly PendingPut[]> {
  const { puts, registers, deadline, runHere } = batch;
  const hasLocalCondition = puts.some(({ condition, expected }) => condition !== undefined && expected === undefined);
  if (hasLocalCondition) return runHere();
  const forward = async (coordinator: StoreId) => ((await forwardPuts(node, coordinator, batch)) ? [] : undefined);
  return node.router.route(node, { registers, mayWrite: true, followsOwner: false, runHere, forward }, deadline);
}

/**
 * Resolves with whether the coordinator wrote the batch. If it rejects one put it writes none, and the local run then
 * gives each put its own outcome.
 */
async function forwardPuts(node: TxnContext, coordinator: StoreId, batch: PutBatch): Promise<boolean> {
  const { puts, registers, deadline } = batch;
  const restricted = puts.map(({ context }) => context).filter(isRestricted);
  const users = [...new Set(restricted.map(({ caller }) => caller.actor))];
  // Several users can share only a lease without an owner, which needs no user id.
  const actor = users.length === 1 ? users[0] : undefined;
  const header = { actor, machines: [], leases: { isAdministrator: users.length === 0, needsRevisions: true } };
  const request = { txn: toTransaction(batch), header, registers, mayWrite: true };
  const result = await node.router.send(node, coordinator, request, deadline).catch((error: unknown) => {
    if (isFinalError(error)) return undefined;
    throw error;
  });
  if (result?.succeeded !== true) return false;
  for (const [at, put] of puts.entries()) {
    const { revision, version, created } = result.results[at] as WriteResult;
    put.resolve({ revision, version, created });
  }
  return true;
}

function toTransaction({ lease, puts }: PutBatch): Txn<TxnStep> {
  const expiry = { kind: "lease", lease } as const;
  const compare = puts.flatMap(({ key, expected }): TxnComparison[] =>
    expected === undefined ? [] : [{ key, machine: "", id: "", result: "EQUAL", target: expected }],
  );
  const success = puts.map(({ key, value }): TxnStep => ({ kind: "expiringPut", key, value, expiry }));
  return { kind: "txn", compare, success, failure: [], preview: false };
}
