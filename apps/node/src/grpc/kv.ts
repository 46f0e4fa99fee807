import {
  type CompareAndSetRequestReceived,
  type ExpectedContent,
  type KVHandlers,
  txnOf,
  txnResponseOf,
} from "@quorate/protos/contract";
import { ServiceError } from "@quorate/services/base/error";
import { transactOnce } from "@quorate/services/idempotency/idempotency";
import { transact } from "@quorate/services/txn/txn";
import { operation, unary } from "./adapter.ts";
import { header } from "./header.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** The handlers of `quorate.v1.KV`. */
export function kvHandlers(node: RequestContext): KVHandlers {
  return {
    Get: operation(node, ({ key }) => ({ kind: "get", key })),
    Put: operation(node, ({ key, value }) => ({ kind: "put", key, value })),
    Delete: operation(node, ({ key, ifRevision }) => ({ kind: "delete", key, ifRevision })),
    CompareAndSet: operation(node, (request) => {
      const { key, value } = request;
      return { kind: "compareAndSet", key, expected: expectedBy(request), value };
    }),
    List: operation(node, ({ prefix, after, limit, keysOnly, reverse, snapshot, mark, keys, withTtl }) => {
      return { kind: "list", prefix, after, limit, keysOnly, reverse, snapshot, mark, keys, withTtl };
    }),
    TxnOnce: unary(node, async ({ idempotencyKey, txn }, deadline, own) => {
      if (txn === null)
        throw new ServiceError("INVALID_ARGUMENT", "there is no transaction to be done once", { field: "txn" });
      const answer = await transactOnce(own, idempotencyKey, txnOf(txn), deadline);
      return { header: header(node), ...txnResponseOf(answer) };
    }),
    Txn: unary(node, async (request, deadline, own) => {
      const answer = await transact(own, txnOf(request), deadline);
      return { header: header(node), ...txnResponseOf(answer) };
    }),
  };
}

function expectedBy({ expected, revision }: CompareAndSetRequestReceived): ExpectedContent | undefined {
  if (expected === "absent") return { kind: "absent" };
  return revision === undefined ? undefined : { kind: "revision", revision };
}
