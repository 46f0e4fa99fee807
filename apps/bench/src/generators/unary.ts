import { type ServiceError, credentials } from "@grpc/grpc-js";
import { clients, type ListResponseReceived, type TxnRequest, type TxnResponseReceived } from "@quorate/protos";
import { type Driver, type ListedEntry, OPERATION_TIMEOUT_MS } from "./driver.ts";
import { type Account, type Ledger, transferWithRetry } from "./transfer.ts";

/** The largest page that a node returns for small values. */
const PAGE = 10_000;

/** quorate through a generic gRPC client: one unary call per operation. */
export function createUnaryDriver(endpoint: string): Driver {
  const { host } = new URL(endpoint);
  const options = { "grpc.use_local_subchannel_pool": 1, "grpc.enable_channelz": 0 };
  const kv = new clients.KV(host, credentials.createInsecure(), options);
  const machine = new clients.Machine(host, credentials.createInsecure(), options);
  const execute = async (id: string, transition: string, input: object): Promise<void> => {
    const request = { machine: "tally", id, transition, inputJson: JSON.stringify(input) };
    await callUnary((done) => machine.Execute(request, callOptions(), done));
  };
  const txn = (request: TxnRequest) => callUnary<TxnResponseReceived>((done) => kv.Txn(request, callOptions(), done));
  const ledger: Ledger = {
    read: async (names) => parseAccounts(names, await txn({ success: names.map(toGetOperation) })),
    async swap(accounts) {
      const names = accounts.map(({ name }) => name);
      const response = await txn({
        compare: accounts.map(({ name, revision }) => ({ key: name, revision })),
        success: accounts.map(({ name, value }) => ({ put: { key: name, value } })),
        failure: names.map(toGetOperation),
      });
      return response.succeeded ? undefined : parseAccounts(names, response);
    },
  };
  return {
    async put(key, value) {
      await callUnary((done) => kv.Put({ key, value }, callOptions(), done));
    },
    async get(key) {
      const response = await callUnary<{ readonly version: string }>((done) => kv.Get({ key }, callOptions(), done));
      if (response.version === "0") throw new Error("missing");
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
        const request = { prefix, after, limit: Math.min(PAGE, maxEntries - entries.length) };
        const page = await callUnary<ListResponseReceived>((done) => kv.List(request, callOptions(), done));
        entries.push(...page.entries);
        after = page.next;
      } while (after !== "" && entries.length < maxEntries);
      return entries;
    },
    transfer: (names, isOver) => transferWithRetry(ledger, names, isOver),
    close() {
      kv.close();
      machine.close();
    },
  };
}

function callOptions(): { readonly deadline: number } {
  return { deadline: Date.now() + OPERATION_TIMEOUT_MS };
}

function callUnary<Response>(
  call: (done: (error: ServiceError | null, response?: Response) => void) => unknown,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    call((error, response) => {
      if (error === null && response !== undefined) resolve(response);
      else reject(error ?? new Error("empty"));
    });
  });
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
