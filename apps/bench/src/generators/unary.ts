import { type ServiceError, credentials } from "@grpc/grpc-js";
import { clients, type ListResponseReceived, type TxnRequest, type TxnResponseReceived } from "@quorate/protos";
import { type Driver, type Listed, OPERATION_MS } from "./driver.ts";
import { type Account, type Ledger, transferBy } from "./transfer.ts";

/** The largest page that a node returns for small values. */
const PAGE = 10_000;

/** quorate through a generic gRPC client: one unary call per operation, round-robin over the endpoints. */
export function unaryDriver(endpoints: readonly string[]): Driver {
  const stubs = endpoints.map((endpoint) => {
    const { host } = new URL(endpoint);
    const options = { "grpc.use_local_subchannel_pool": 1, "grpc.enable_channelz": 0 };
    const insecure = credentials.createInsecure();
    return { kv: new clients.KV(host, insecure, options), machine: new clients.Machine(host, insecure, options) };
  });
  let turn = 0;
  const next = (): (typeof stubs)[number] => {
    turn = (turn + 1) % stubs.length;
    const stub = stubs[turn];
    if (stub === undefined) throw new Error("at least one endpoint is required");
    return stub;
  };
  const execute = async (id: string, transition: string, input: object): Promise<void> => {
    const request = { machine: "tally", id, transition, inputJson: JSON.stringify(input) };
    await answer((done) => next().machine.Execute(request, limit(), done));
  };
  const txn = (request: TxnRequest) => answer<TxnResponseReceived>((done) => next().kv.Txn(request, limit(), done));
  const ledger: Ledger = {
    read: async (names) => accountsIn(names, await txn({ success: names.map(readOf) })),
    async swap(accounts) {
      const names = accounts.map(({ name }) => name);
      const answered = await txn({
        compare: accounts.map(({ name, revision }) => ({ key: name, revision })),
        success: accounts.map(({ name, value }) => ({ put: { key: name, value } })),
        failure: names.map(readOf),
      });
      return answered.succeeded ? undefined : accountsIn(names, answered);
    },
  };
  return {
    async put(key, value) {
      await answer((done) => next().kv.Put({ key, value }, limit(), done));
    },
    async get(key) {
      const response = await answer<{ readonly version: string }>((done) => next().kv.Get({ key }, limit(), done));
      if (response.version === "0") throw new Error("missing");
    },
    async modify(key) {
      await execute(key, "add", { by: 1 });
      return 0;
    },
    prepare: (key, value) => execute(key, "fill", { bytes: value.length }),
    async list(prefix, most = Number.POSITIVE_INFINITY) {
      const entries: Listed[] = [];
      let after = "";
      do {
        const request = { prefix, after, limit: Math.min(PAGE, most - entries.length) };
        const page = await answer<ListResponseReceived>((done) => next().kv.List(request, limit(), done));
        entries.push(...page.entries);
        after = page.next;
      } while (after !== "" && entries.length < most);
      return entries;
    },
    transfer: (names, isOver) => transferBy(ledger, names, isOver),
    close() {
      for (const { kv, machine } of stubs) {
        kv.close();
        machine.close();
      }
    },
  };
}

function limit(): { readonly deadline: number } {
  return { deadline: Date.now() + OPERATION_MS };
}

function answer<Response>(
  call: (done: (error: ServiceError | null, response?: Response) => void) => unknown,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    call((error, response) => {
      if (error === null && response !== undefined) resolve(response);
      else reject(error ?? new Error("empty"));
    });
  });
}

function readOf(key: string): { readonly get: { readonly key: string } } {
  return { get: { key } };
}

function accountsIn(names: readonly string[], { results }: TxnResponseReceived): readonly Account[] {
  return names.map((name, index) => {
    const { value, revision } = results[index]?.get ?? {};
    if (value === undefined || revision === undefined) throw new Error("missing");
    return { name, value, revision };
  });
}
