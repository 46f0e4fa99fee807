import { Client, Metadata, type MethodDefinition, type ServiceError, credentials } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import {
  type Call,
  type Calls,
  type Driver,
  type Inputs,
  type Result,
  type Step,
  type Transition,
  type Txn,
  selectCall,
} from "../request.ts";

export interface Connection {
  readonly client: Client;
  readonly metadata: Metadata;
}

/** The fields that this driver reads, of any response. */
export interface Response {
  readonly [field: string]: unknown;
  readonly entries: readonly Response[];
  readonly states: readonly Response[];
  readonly members: readonly Response[];
  readonly results: readonly Readonly<Record<string, Response | undefined>>[];
  readonly ids: readonly string[];
}

const { KV, Machine, Lease, Lock, Cluster } = services;

type Method = Pick<MethodDefinition<never, unknown>, "path" | "requestSerialize" | "responseDeserialize">;

export function invoke({ client, metadata }: Connection, method: Method, request: object): Promise<Response> {
  const { path, requestSerialize, responseDeserialize } = method;
  return new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + hangMs };
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request as never,
      metadata,
      options,
      (error, response) => (error === null ? resolve(response as Response) : reject(error)),
    );
  });
}

function parseFailure(error: ServiceError): Result {
  const [reason, outcome] = ["quorate-reason", "quorate-outcome"].map((key) => error.metadata?.get(key)[0]);
  if (reason === undefined) throw error;
  return { reason, outcome };
}

function rpcCall(
  method: Method,
  request: object,
  read: (response: Response) => Result,
  omits: readonly string[] = [],
): Call<Connection> {
  return {
    endpoints: [method.path],
    omits,
    send: (connection) => invoke(connection, method, request).then(read, parseFailure),
  };
}

const toText = (bytes: unknown): string | undefined =>
  bytes instanceof Uint8Array ? Buffer.from(bytes).toString() : undefined;
const parseJson = (field: unknown): unknown => JSON.parse(String(field));
const parseRevision = ({ revision, version }: Response): Result => ({ revision, version: Number(version) });
const parseWriteResult = (response: Response): Result => ({ ...parseRevision(response), created: response["created"] });
const parseDeleteResult = (response: Response): Result => ({ deleted: Number(response["deleted"]) });
const parseTtl = (response: Response): Result => ({ ttlMs: Number(response["ttlMs"]) });
const toExecuteRequest = ({ input, ...rest }: Transition): object => ({
  ...rest,
  inputJson: JSON.stringify(input) ?? "",
});

const oneExpiry = "ttl_ms and lease are a oneof";
const hasTwoExpiries = ({ ttlMs, lease }: Inputs["put"]): boolean => ttlMs !== undefined && lease !== undefined;
const onlyInTransaction = "the RPC has no field for this option; a transaction expresses it";

function encodeStep(step: Step): object {
  if ("put" in step) {
    const hasExpiry = (step.put.ttlMs ?? step.put.lease) !== undefined;
    return { [hasExpiry ? "expiringPut" : "put"]: { ...step.put, value: Buffer.from(step.put.value) } };
  }
  if ("execute" in step) return { execute: toExecuteRequest(step.execute) };
  return "delete" in step && "machine" in step.delete ? { deleteState: step.delete } : step;
}

function toTxnRequest(txn: Txn): object {
  const compare = txn.compare.map((one) => ("absent" in one ? Object.assign({}, one, { absent: {} }) : one));
  return { compare, success: txn.then.map(encodeStep), failure: txn.else.map(encodeStep) };
}

function parseTxnResult({ succeeded, results }: Response): Result {
  return {
    succeeded,
    results: results.map(({ get, put, execute, delete: key, deleteState }) => {
      if (get) return { value: toText(get["value"]) };
      if (put) return { created: put["created"] };
      return execute
        ? { output: parseJson(execute["outputJson"]) }
        : parseDeleteResult((key ?? deleteState) as Response);
    }),
  };
}

function toPutRequest({ value, ifAbsent, ifRevision, ...rest }: Inputs["put"]): object {
  return { ...rest, value: Buffer.from(value), revision: ifRevision, absent: ifAbsent && {} };
}

const calls: Calls<Connection> = {
  put: (input) => (hasTwoExpiries(input) ? oneExpiry : rpcCall(KV.Write, toPutRequest(input), parseWriteResult)),
  delete: (input) =>
    input.idempotencyKey === undefined ? rpcCall(KV.Delete, input, parseDeleteResult) : onlyInTransaction,
  deleteState: (input) =>
    input.idempotencyKey === undefined ? rpcCall(Machine.Delete, input, parseDeleteResult) : onlyInTransaction,
  execute: (input) =>
    (input.idempotencyKey ?? input.ifRevision) === undefined
      ? rpcCall(Machine.Execute, toExecuteRequest(input), (response) => ({
          ...parseRevision(response),
          output: parseJson(response["outputJson"]),
        }))
      : onlyInTransaction,
  txn({ idempotencyKey, ...txn }) {
    if (txn.then.some((step) => "put" in step && hasTwoExpiries(step.put))) return oneExpiry;
    if (idempotencyKey === undefined) return rpcCall(KV.Txn, toTxnRequest(txn), parseTxnResult);
    return rpcCall(KV.TxnOnce, { idempotencyKey, txn: toTxnRequest(txn) }, parseTxnResult);
  },
  get: (input) =>
    rpcCall(KV.Get, input, (response) => ({ ...parseRevision(response), value: toText(response["value"]) })),
  list: (input) =>
    rpcCall(KV.List, input, ({ entries }) => ({
      entries: entries.map(({ key, value, version }) => ({ key, value: toText(value), version: Number(version) })),
    })),
  readState: (input) =>
    rpcCall(Machine.Get, input, (response) => ({
      ...parseRevision(response),
      state: parseJson(response["stateJson"]),
    })),
  listStates: (input) =>
    rpcCall(Machine.List, input, ({ states }) => ({
      states: states.map(({ id, stateJson }) => ({ id, state: parseJson(stateJson) })),
    })),
  alarms: (input) => rpcCall(Machine.Alarms, input, ({ alarms }) => ({ alarms })),
  grantLease: (input) => rpcCall(Lease.Grant, input, parseTtl),
  keepAlive: ({ lease: id }) => rpcCall(Lease.KeepAlive, { id }, parseTtl),
  revokeLease: ({ lease: id }) => rpcCall(Lease.Revoke, { id }, ({ revoked }) => ({ revoked })),
  showLease: ({ lease: id }) =>
    rpcCall(Lease.TimeToLive, { id }, (response) => ({ ...parseTtl(response), keys: response["keys"] })),
  listLeases: ({ lease }) => ({
    endpoints: [Lease.List.path],
    async send(connection) {
      for (let after: unknown = ""; ;) {
        const page = await invoke(connection, Lease.List, { after }).catch(parseFailure);
        if ("reason" in page) return page;
        const isListed = (page as Response).ids.includes(lease);
        after = page["next"];
        if (isListed || after === "") return { isListed };
      }
    },
  }),
  lock: ({ name, value, lease }) => ({
    endpoints: [Lock.Acquire.path, Lock.Holder.path, Lock.Release.path],
    send: (connection) =>
      invoke(connection, Lock.Acquire, { name, value, lease }).then(async () => {
        const { value: holder } = await invoke(connection, Lock.Holder, { name });
        const { released } = await invoke(connection, Lock.Release, { name, lease });
        return { holder, released };
      }, parseFailure),
  }),
  members: () =>
    rpcCall(Cluster.MemberList, {}, ({ members }) => ({ hasFirst: members.some(({ name }) => name === "n1") })),
};

/** Unary RPCs, as a generated client in another language calls them. */
export const grpcDriver: Driver<Connection> = {
  name: "gRPC",
  connect({ url, token, ca, allowEtcdKeys }) {
    const metadata = new Metadata();
    if (allowEtcdKeys) metadata.set("quorate-allow-etcd-keys", "true");
    if (token !== undefined) metadata.set("authorization", `Bearer ${token}`);
    const security = ca === undefined ? credentials.createInsecure() : credentials.createSsl(Buffer.from(ca));
    return {
      client: new Client(new URL(url).host.replace("127.0.0.1", ca === undefined ? "$&" : "localhost"), security),
      metadata,
    };
  },
  close: ({ client }) => client.close(),
  prepare: (request) => selectCall(calls, request),
};

/** The driver for the write RPCs that predate `KV.Write`. Each supports only some of the write options. */
export const grpcAliasDriver: Driver<Connection> = {
  ...grpcDriver,
  name: "gRPC aliases",
  prepare(request) {
    if (request.kind !== "put") return "only puts have alias RPCs";
    if (hasTwoExpiries(request)) return oneExpiry;
    const { idempotencyKey } = request;
    const put = toPutRequest(request);
    const hasExpiry = (request.ttlMs ?? request.lease) !== undefined;
    const hasCondition = (request.ifAbsent ?? request.ifRevision) !== undefined;
    if (hasExpiry && !hasCondition) {
      return idempotencyKey === undefined
        ? rpcCall(Lease.Put, put, parseWriteResult)
        : rpcCall(Lease.PutOnce, { idempotencyKey, put }, parseWriteResult);
    }
    if (hasExpiry || idempotencyKey !== undefined) return "only KV.Write combines these options";
    return hasCondition
      ? rpcCall(KV.CompareAndSet, put, parseRevision, ["created"])
      : rpcCall(KV.Put, put, parseWriteResult);
  },
};
