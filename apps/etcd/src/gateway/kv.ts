import {
  isReadOnly,
  isSerializable,
  validateKey,
  validatePut,
  validateRange,
  validateTxn,
} from "../store/validation.ts";
import type { RangeRequest, RangeResponse } from "../wire/messages.ts";
import type { CallContext, Calls } from "./api.ts";
import type { Access } from "./auth/access.ts";
import { compactInSteps } from "./compactor.ts";
import { type Pacer, keyCostBytes } from "./pacer.ts";
import type { Replica } from "./replica.ts";

// A range within both limits never waits behind larger ones.
const smallRangeKeys = 64;
const smallRangeBytes = 64 * 1_024;

/** etcd's KV service. */
export function kvCalls(
  replica: Replica,
  access: Access,
  pacer: Pacer,
  maxTxnOps = 128,
): Pick<Calls, "range" | "put" | "deleteRange" | "txn" | "compact"> {
  const mustWait = (range: RangeRequest | undefined): boolean =>
    !pacer.hasBudget && range !== undefined && isLarge(replica, range);
  // Reads that run without a budget must not add to the debt, or they could starve the ones that wait.
  const charge = (bytes: number): void => pacer.spend(pacer.hasBudget && bytes > smallRangeBytes ? bytes : 0);
  return {
    async range(request, context) {
      validateRange(request);
      if (!request.serializable || !access.recognizes(context)) await replica.sync();
      const read = () => {
        access.permissions(context).requireRead(request);
        const response = replica.store.range(request);
        charge(costOf(response));
        return replica.withHeader(response);
      };
      return mustWait(request) ? await readLater(pacer, read, context) : read();
    },
    async put(put, context) {
      validatePut(put);
      return await access.write({ put }, context);
    },
    async deleteRange(deleteRange, context) {
      validateKey(deleteRange);
      return await access.write({ deleteRange }, context);
    },
    async txn(txn, context) {
      validateTxn(txn, maxTxnOps);
      if (!isReadOnly(txn)) return await access.write({ txn }, context);
      if (!isSerializable(txn) || !access.recognizes(context)) await replica.sync();
      const read = () => {
        access.permissions(context).requireTxn(txn);
        const response = replica.store.readTxn(txn);
        charge(response.responses.reduce((sum, op) => sum + costOf(op.responseRange), 0));
        return replica.withHeader(response);
      };
      const waits = [...txn.success, ...txn.failure].some((op) => mustWait(op.requestRange));
      return waits ? await readLater(pacer, read, context) : read();
    },
    async compact({ revision }, context) {
      await access.requireRoot(context);
      return await compactInSteps(replica, revision);
    },
  };
}

/** Estimates from the first keys at the current revision. */
function isLarge({ store }: Replica, request: RangeRequest): boolean {
  const limit = request.limit > 0 ? Math.min(request.limit, smallRangeKeys) : smallRangeKeys;
  const sample = store.range({ ...request, limit, revision: 0, sortTarget: 0 });
  return (sample.more && limit !== request.limit) || costOf(sample) > smallRangeBytes;
}

function costOf(response: RangeResponse | undefined): number {
  return response?.kvs.reduce((sum, { key, value }) => sum + key.length + value.length + keyCostBytes, 0) ?? 0;
}

function readLater<Response>(pacer: Pacer, read: () => Response, context: CallContext | undefined): Promise<Response> {
  return new Promise((resolve, reject) => {
    const signal = context?.signal;
    signal?.throwIfAborted();
    // The read must spend its budget before the pacer starts the next one, so it cannot follow an `await`.
    const task = (): void => resolve(Promise.try(read));
    pacer.defer(task);
    signal?.addEventListener("abort", () => {
      pacer.cancel(task);
      reject(signal.reason as Error);
    });
  });
}
