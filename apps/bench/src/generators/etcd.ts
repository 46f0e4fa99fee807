import { connectEtcd, etcd, type RequestOp, type TxnRequest, type TxnResponse } from "../etcd/api.ts";
import { prefixRangeEnd } from "../etcd/prefix.ts";
import { createWatchMultiplexer } from "./etcd-watches.ts";
import { type Driver, OPERATION_TIMEOUT_MS } from "./driver.ts";
import { type Account, type Ledger, transferWithRetry } from "./transfer.ts";

/** etcd through grpc-js. A read-modify-write is a get followed by a compare-and-swap transaction. */
export function createEtcdDriver(endpoints: readonly string[]): Driver {
  const [endpoint] = endpoints;
  if (endpoint === undefined) throw new Error("at least one endpoint is required");
  const connection = connectEtcd(endpoint);
  const read = (key: string) => connection.call(etcd.Range, { key }, OPERATION_TIMEOUT_MS);
  const put = async (key: string, value: Buffer): Promise<void> => {
    await connection.call(etcd.Put, { key, value }, OPERATION_TIMEOUT_MS);
  };
  const txn = (request: TxnRequest) => connection.call(etcd.Txn, request, OPERATION_TIMEOUT_MS);
  const ledger: Ledger = {
    read: async (names) => parseAccounts(await txn({ compare: [], success: names.map(toRangeOperation) })),
    async swap(accounts) {
      const swaps = accounts.map(({ name, revision, value }) => compareAndSwapRequest(name, revision, value));
      const response = await txn({
        compare: swaps.flatMap(({ compare }) => compare),
        success: swaps.flatMap(({ success }) => success),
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
        const swap = compareAndSwapRequest(key, found?.modRevision ?? "0", value);
        if ((await txn(swap)).succeeded) return retries;
      }
      throw new Error("conflict retries exhausted");
    },
    prepare: put,
    async list(prefix, limit = 0) {
      const request = { key: prefix, rangeEnd: prefixRangeEnd(prefix), limit: String(limit) };
      return (await connection.call(etcd.Range, request, OPERATION_TIMEOUT_MS)).kvs;
    },
    transfer: (names, isOver) => transferWithRetry(ledger, names, isOver),
    watch: createWatchMultiplexer(connection),
    close: () => connection.close(),
  };
}

/** A transaction that writes a key only if it still has this revision. */
export function compareAndSwapRequest(key: string, modRevision: string, value: Uint8Array): TxnRequest {
  return {
    compare: [{ target: "MOD", result: "EQUAL", key, modRevision }],
    success: [{ requestPut: { key, value } }],
  };
}

function toRangeOperation(key: string): RequestOp {
  return { requestRange: { key } };
}

function parseAccounts({ responses }: TxnResponse): readonly Account[] {
  return responses.map(({ responseRange }) => {
    const [found] = responseRange?.kvs ?? [];
    if (found === undefined) throw new Error("missing");
    return { name: found.key, value: found.value, revision: found.modRevision };
  });
}
