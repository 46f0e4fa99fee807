import { services, type TxnResponseReceived } from "@quorate/protos";
import { connectGrpc, type Method } from "../grpc.ts";
import { type Driver, type ListedEntry, OPERATION_TIMEOUT_MS } from "./driver.ts";
import { type Account, type Ledger, transferWithRetry } from "./transfer.ts";

/** The largest page that a node returns for small values. */
const PAGE = 10_000;

/** quorate through a generic gRPC client: one unary call per operation. */
export function createUnaryDriver(endpoint: string): Driver {
  const { KV, Machine } = services;
  const connection = connectGrpc(endpoint);
  const call = <Request, Response>(method: Method<Request, Response>, request: Request) =>
    connection.call(method, request, OPERATION_TIMEOUT_MS);
  const execute = async (id: string, transition: string, input: object): Promise<void> => {
    await call(Machine.Execute, { machine: "tally", id, transition, inputJson: JSON.stringify(input) });
  };
  const ledger: Ledger = {
    read: async (names) => parseAccounts(names, await call(KV.Txn, { success: names.map(toGetOperation) })),
    async swap(accounts) {
      const names = accounts.map(({ name }) => name);
      const response = await call(KV.Txn, {
        compare: accounts.map(({ name, revision }) => ({ key: name, revision })),
        success: accounts.map(({ name, value }) => ({ put: { key: name, value } })),
        failure: names.map(toGetOperation),
      });
      return response.succeeded ? undefined : parseAccounts(names, response);
    },
  };
  return {
    async put(key, value) {
      await call(KV.Put, { key, value });
    },
    async get(key) {
      if ((await call(KV.Get, { key })).version === "0") throw new Error("missing");
    },
    async modify(key) {
      await execute(key, "add", { by: 1 });
      return 0;
    },
    prepare: (key, value) => execute(key, "fill", { bytes: value.length }),
    async list(prefix, maxEntries = Number.POSITIVE_INFINITY) {
      const entries: ListedEntry[] = [];
      let after = "";
      do {
        const page = await call(KV.List, { prefix, after, limit: Math.min(PAGE, maxEntries - entries.length) });
        entries.push(...page.entries);
        after = page.next;
      } while (after !== "" && entries.length < maxEntries);
      return entries;
    },
    transfer: (names, isOver) => transferWithRetry(ledger, names, isOver),
    close: () => connection.close(),
  };
}

function toGetOperation(key: string): { readonly get: { readonly key: string } } {
  return { get: { key } };
}

function parseAccounts(names: readonly string[], { results }: TxnResponseReceived): readonly Account[] {
  return names.map((name, index) => {
    const { value, revision } = results[index]?.get ?? {};
    if (value === undefined || revision === undefined) throw new Error("missing");
    return { name, value, revision };
  });
}
