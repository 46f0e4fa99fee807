import { deepStrictEqual } from "node:assert/strict";
import { services } from "@quorate/protos";
import type { Connection } from "./cluster.ts";

/** Operations on keys that the node has written before. Requests are encoded in advance, and responses checked later. */
export interface Workload {
  /** The number of operations in one run. */
  readonly operations: number;
  /** The cluster on which it runs. Default: `keys`. */
  readonly cluster?: "keys" | "transactions" | "lists";
  run(connection: Connection): Promise<Buffer[]>;
  /** Throws unless these responses show that every operation of a run succeeded. */
  check(responses: readonly Buffer[]): void;
}

type Kind = "put" | "get";

const keys = Array.from({ length: 256 }, (_, index) => `counted/${index}`);
const leasedKeys = keys.map((key) => `leased/${key}`);
const value = Buffer.alloc(128, "v");
const lease = "counted";
const timeoutMs = 5_000;
const concurrency = 64;

/** Puts come first, because they create the keys. */
export const workloads = {
  "batched put": batched("put"),
  "batched get": batched("get"),
  "unary put": unary("put", concurrency, keys),
  "unary get": unary("get", concurrency, keys),
  "lone put": unary("put", 1, keys.slice(0, concurrency)),
  "lone get": unary("get", 1, keys.slice(0, concurrency)),
  "lone transaction of 3 puts": transactions(3, 48),
  "lone transaction of 40 puts": transactions(40, 6),
  "leased put": unary("leased put", concurrency, leasedKeys),
  "lone leased put": unary("leased put", 1, leasedKeys.slice(0, 48)),
  "listed key": lists(4),
} as const;

export type WorkloadName = keyof typeof workloads;

function expectResults(kind: Kind, results: readonly unknown[], operations: number): void {
  const isRight = (result: unknown): boolean => {
    const { version = "0", value: read } = (result ?? {}) as { version?: string; value?: Buffer };
    return version !== "0" && (kind === "put" || read?.equals(value) === true);
  };
  deepStrictEqual({ succeeded: results.filter(isRight).length }, { succeeded: operations });
}

/** Sends unary requests, of which `callers` start together. */
function callAll(connection: Connection, path: string, callers: number, requests: readonly Buffer[]) {
  return new Promise<Buffer[]>((resolve, reject) => {
    const responses: Buffer[] = [];
    let [started, running] = [0, 0];
    const events: Parameters<Connection["call"]>[2] = {
      message: (bytes) => void responses.push(bytes),
      ended(ending) {
        if (ending.kind !== "ok") reject(new Error(JSON.stringify(ending)));
        else if (--running === 0) startCalls();
      },
    };
    const startCalls = (): void => {
      if (started === requests.length) return resolve(responses);
      for (; running < callers; running++) connection.call(path, timeoutMs, events).write(requests.at(started++)!);
    };
    startCalls();
  });
}

function unary(call: Kind | "leased put", callers: number, ownKeys: readonly string[]): Workload {
  const method = { put: services.KV.Put, get: services.KV.Get, "leased put": services.Lease.Put }[call];
  const kind = call === "get" ? "get" : "put";
  const requests = ownKeys.map((key) => method.requestSerialize({ key, value, lease }));
  return {
    operations: requests.length,
    cluster: call === "leased put" ? "transactions" : "keys",
    run: (connection) => callAll(connection, method.path, callers, requests),
    check: (responses) =>
      expectResults(
        kind,
        responses.map((bytes) => method.responseDeserialize(bytes)),
        requests.length,
      ),
  };
}

/** Grants the lease that the workloads use. */
export async function grantLease(connection: Connection): Promise<void> {
  const { path, requestSerialize } = services.Lease.Grant;
  await callAll(connection, path, 1, [requestSerialize({ id: lease, ttlMs: 3_600_000 })]);
}

/** One caller's transactions, each of which puts `width` keys that the previous one has not used. */
function transactions(width: number, operations: number): Workload {
  const { path, requestSerialize, responseDeserialize } = services.KV.Txn;
  const puts = keys.map((key) => ({ put: { key, value } }));
  const requests = Array.from({ length: operations }, (_, index) =>
    requestSerialize({ success: puts.slice(index * width, (index + 1) * width) }),
  );
  return {
    operations,
    cluster: "transactions",
    run: (connection) => callAll(connection, path, 1, requests),
    check: (responses) =>
      expectResults(
        "put",
        responses.flatMap((bytes) => responseDeserialize(bytes).results.map((result) => result.put)),
        operations * width,
      ),
  };
}

/** One caller's lists of all keys. */
function lists(count: number): Workload {
  const { path, requestSerialize, responseDeserialize } = services.KV.List;
  const requests = Array.from({ length: count }, () => requestSerialize({ prefix: "counted/", limit: 1_000 }));
  const operations = count * keys.length;
  return {
    operations,
    cluster: "lists",
    run: (connection) => callAll(connection, path, 1, requests),
    check: (responses) =>
      expectResults(
        "get",
        responses.flatMap((bytes) => responseDeserialize(bytes).entries),
        operations,
      ),
  };
}

/** One session, which sends a message for each one that it receives. */
function batched(kind: Kind): Workload {
  const { path, requestSerialize, responseDeserialize } = services.Session.Operate;
  const requests = keys.map((key, id) => ({ id, timeoutMs, [kind]: { key, value } }));
  const messages = Array.from({ length: keys.length / concurrency }, (_, index) =>
    requestSerialize({ requests: requests.slice(index * concurrency, (index + 1) * concurrency) }),
  );
  return {
    operations: keys.length,
    run: (connection) =>
      new Promise((resolve, reject) => {
        const responses: Buffer[] = [];
        let sent = 0;
        const sendNext = (): void => void (sent < messages.length ? call.write(messages.at(sent++)!) : call.end());
        const call = connection.call(path, undefined, {
          message(bytes) {
            responses.push(bytes);
            sendNext();
          },
          ended: (ending) => (ending.kind === "ok" ? resolve(responses) : reject(new Error(JSON.stringify(ending)))),
        });
        sendNext();
      }),
    check: (responses) =>
      expectResults(
        kind,
        responses.flatMap((bytes) => responseDeserialize(bytes).responses.map((response) => response[kind])),
        keys.length,
      ),
  };
}
