import type { Txn, TxnComparison, TxnStep } from "@quorate/protos/codecs";
import type { StoreId } from "@quorate/synod";
import type { WriteResult } from "../kv/kv.ts";
import { isFinalError } from "../idempotency/record.ts";
import { isRestricted } from "../leases/permissions.ts";
import type { PendingPut, PutBatch } from "../leases/put.ts";
import type { TxnContext } from "../txn/context.ts";

/**
 * Writes a batch of puts with a lease, at the owner of its registers if they are contended. Returns the puts that do not
 * fit in the lease.
 */
export function routePuts(node: TxnContext, batch: PutBatch): Promise<readonly PendingPut[]> {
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
