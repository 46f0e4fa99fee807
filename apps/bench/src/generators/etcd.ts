import type { IRequestOp, ITxnRequest, ITxnResponse } from "etcd3";
import { etcd } from "../etcd/api.ts";
import { connectGrpc } from "../grpc.ts";
import { prefixRange } from "../etcd/prefix.ts";
import { type Driver, OPERATION_TIMEOUT_MS } from "./driver.ts";
import { createWatchMultiplexer } from "./etcd-watches.ts";
import { type Account, type Ledger, transferWithRetry } from "./transfer.ts";

/** etcd through grpc-js. A read-modify-write is a get followed by a compare-and-swap transaction. */
export function createEtcdDriver(endpoint: string): Driver {
  const connection = connectGrpc(endpoint);
  const read = (key: string) => connection.call(etcd.Range, { key: Buffer.from(key) }, OPERATION_TIMEOUT_MS);
  const put = async (key: string, value: Buffer): Promise<void> => {
    await connection.call(etcd.Put, { key: Buffer.from(key), value }, OPERATION_TIMEOUT_MS);
  };
  const txn = (request: ITxnRequest) => connection.call(etcd.Txn, request, OPERATION_TIMEOUT_MS);
  const ledger: Ledger = {
    read: async (names) => parseAccounts(await txn({ compare: [], success: names.map(toRangeOperation) })),
    async swap(accounts) {
      const swaps = accounts.map(({ name, revision, value }) =>
        compareAndSwapRequest(name, revision, Buffer.from(value)),
      );
      const response = await txn({
        compare: swaps.flatMap(({ compare = [] }) => compare),
        success: swaps.flatMap(({ success = [] }) => success),
        failure: accounts.map(({ name }) => toRangeOperation(name)),
      });
      return response.succeeded ? undefined : parseAccounts(response);
    },
  };
  return {
    put,
    async get(key) {
      if ((await read(key)).kvs.length === 0) throw new Error("missing");
    },
    async modify(key, value, isOver) {
      const deadline = performance.now() + OPERATION_TIMEOUT_MS;
      for (let retries = 0; performance.now() < deadline; retries++) {
        if (isOver()) return undefined;
        const [found] = (await read(key)).kvs;
        const swap = compareAndSwapRequest(key, found?.mod_revision ?? "0", value);
        if ((await txn(swap)).succeeded) return retries;
      }
      throw new Error("conflict retries exhausted");
    },
    prepare: put,
    async list(prefix, limit = 0) {
      const { kvs } = await connection.call(etcd.Range, { ...prefixRange(prefix), limit }, OPERATION_TIMEOUT_MS);
      return kvs.map(({ key, value }) => ({ key: key.toString(), value }));
    },
    transfer: (names, isOver) => transferWithRetry(ledger, names, isOver),
    watch: createWatchMultiplexer(connection),
    close: () => connection.close(),
  };
}

/** A transaction that writes a key only if it still has this revision. */
function compareAndSwapRequest(key: string, modRevision: string, value: Buffer): ITxnRequest {
  return {
    compare: [{ target: "Mod", result: "Equal", key: Buffer.from(key), mod_revision: modRevision }],
    success: [{ request_put: { key: Buffer.from(key), value } }],
  };
}

function toRangeOperation(key: string): IRequestOp {
  return { request_range: { key: Buffer.from(key) } };
}

function parseAccounts({ responses }: ITxnResponse): readonly Account[] {
  return responses.map((response) => {
    const [found] = response.response_range.kvs;
    if (found === undefined) throw new Error("missing");
    return { name: found.key.toString(), value: found.value, revision: found.mod_revision };
  });
}
