import { etcdError } from "../wire/errors.ts";
import {
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from "../wire/messages.ts";
import { type KeyRange, contains, toKey, toKeyRange } from "./keys.ts";

// The checks that need no state. Each throws the error that etcd would report first.

export function validateKey({ key }: { readonly key: Uint8Array }): void {
  if (key.length === 0) throw etcdError("emptyKey");
}

export function validateRange(request: RangeRequest): void {
  validateKey(request);
  const { sortOrder, sortTarget } = request;
  if (sortOrder < 0 || sortOrder > SortOrder.descend || sortTarget < 0 || sortTarget > SortTarget.value) {
    throw etcdError("invalidSortOption");
  }
}

export function validatePut(request: PutRequest): void {
  validateKey(request);
  if (request.ignoreValue && request.value.length > 0) throw etcdError("valueProvided");
  if (request.ignoreLease && request.lease !== 0n) throw etcdError("leaseProvided");
}

export function validateTxn(request: TxnRequest, maxOps: number): void {
  validateOps(request, maxOps);
  // etcd limits only each path of nested transactions. Every gateway repeats the scans, also when it replays the log.
  if (countScans(request) > 3 * maxOps) throw etcdError("tooManyOps");
  collectWrites(request.success);
  collectWrites(request.failure);
}

/** Whether both branches have only ranges. Like etcd, it treats a nested transaction as a write. */
export function isReadOnly({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].every((op) => op.requestRange);
}

/** Whether a transaction may read stale data. One that only compares may not, although etcd allows it. */
export function isSerializable({ success, failure }: TxnRequest): boolean {
  const ops = [...success, ...failure];
  return ops.length > 0 && ops.every((op) => op.requestRange?.serializable);
}

function validateOps({ compare, success, failure }: TxnRequest, maxOps: number): void {
  const count = Math.max(compare.length, success.length, failure.length);
  if (count > maxOps) throw etcdError("tooManyOps");
  compare.forEach(validateKey);
  for (const op of [...success, ...failure]) {
    if (op.requestRange) validateRange(op.requestRange);
    else if (op.requestPut) validatePut(op.requestPut);
    else if (op.requestDeleteRange) validateKey(op.requestDeleteRange);
    else if (op.requestTxn) validateOps(op.requestTxn, maxOps - count);
    else throw etcdError("keyNotFound");
  }
}

/** Counts the operations on key ranges, and all deletes, because {@link collectWrites} checks each against every put. */
function countScans({ compare, success, failure }: TxnRequest): number {
  let count = compare.filter(({ rangeEnd }) => rangeEnd.length > 0).length;
  for (const { requestRange, requestDeleteRange, requestTxn } of [...success, ...failure]) {
    if (requestTxn) count += countScans(requestTxn);
    if (requestDeleteRange || (requestRange && requestRange.rangeEnd.length > 0)) count++;
  }
  return count;
}

/**
 * Rejects a put that overlaps another write. etcd overlooks a delete that has no upper bound, and a nested delete that
 * follows a nested put. Clients may rely on that, so a key can change more than once in a revision.
 */
function collectWrites(ops: readonly RequestOp[]): { puts: Set<string>; deletes: KeyRange[] } {
  const puts = new Set<string>();
  let deletes = ops
    .flatMap((op) => (op.requestDeleteRange ? toKeyRange(op.requestDeleteRange) : []))
    .filter(({ end }) => end !== undefined);
  const addPut = (key: string): void => {
    if (puts.has(key) || deletes.some((range) => contains(range, key))) throw etcdError("duplicateKey");
    puts.add(key);
  };
  for (const { requestTxn } of ops) {
    if (requestTxn === undefined) continue;
    const [success, failure] = [collectWrites(requestTxn.success), collectWrites(requestTxn.failure)];
    new Set([...success.puts, ...failure.puts]).forEach(addPut);
    deletes = deletes.concat(success.deletes, failure.deletes);
  }
  for (const { requestPut } of ops) if (requestPut) addPut(toKey(requestPut.key));
  return { puts, deletes };
}
