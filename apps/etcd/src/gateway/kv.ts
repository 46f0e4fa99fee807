import {
  isReadOnly,
  isSerializable,
  validateDeleteRange,
  validatePut,
  validateRange,
  validateTxn,
} from "../store/validation.ts";
import type { Calls } from "./api.ts";
import type { Replica } from "./replica.ts";

/** etcd's KV service. */
export function kvCalls(
  replica: Replica,
  maxTxnOps = 128,
): Pick<Calls, "range" | "put" | "deleteRange" | "txn" | "compact"> {
  return {
    async range(request) {
      validateRange(request);
      if (!request.serializable) await replica.sync();
      return replica.withHeader(replica.store.range(request));
    },
    async put(put) {
      validatePut(put);
      return await replica.write({ put });
    },
    async deleteRange(deleteRange) {
      validateDeleteRange(deleteRange);
      return await replica.write({ deleteRange });
    },
    async txn(txn) {
      validateTxn(txn, maxTxnOps);
      if (!isReadOnly(txn)) return await replica.write({ txn });
      if (!isSerializable(txn)) await replica.sync();
      return replica.withHeader(replica.store.readTxn(txn));
    },
    compact: (compact) => replica.write({ compact }),
  };
}
