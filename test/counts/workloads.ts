import { deepStrictEqual } from "node:assert/strict";
import { services } from "@quorate/protos";
import type { Connection } from "./cluster.ts";

/** Operations on keys that the node has written before. Requests are encoded in advance, and responses checked later. */
export interface Workload {
  /** The number of operations in one run. */
  readonly operations: number;
  run(connection: Connection): Promise<Buffer[]>;
  /** Throws unless these responses show that every operation of a run succeeded. */
  check(responses: readonly Buffer[]): void;
}

type Kind = "put" | "get";

const keys = Array.from({ length: 256 }, (_, index) => `counted/${index}`);
const value = Buffer.alloc(128, "v");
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
} as const;

export type WorkloadName = keyof typeof workloads;

function expectResults(kind: Kind, results: readonly unknown[], operations: number): void {
  const isRight = (result: unknown): boolean => {
    const { version = "0", value: read } = (result ?? {}) as { version?: string; value?: Buffer };
    return version !== "0" && (kind === "put" || read?.equals(value) === true);
  };
  deepStrictEqual({ succeeded: results.filter(isRight).length }, { succeeded: operations });
}

/** Unary calls, of which `callers` start together. */
function unary(kind: Kind, callers: number, ownKeys: readonly string[]): Workload {
  const method = kind === "put" ? services.KV.Put : services.KV.Get;
  const requests = ownKeys.map((key) => method.requestSerialize({ key, value }));
  return {
    operations: requests.length,
    run: (connection) =>
      new Promise((resolve, reject) => {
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
          for (; running < callers; running++)
            connection.call(method.path, timeoutMs, events).write(requests.at(started++)!);
        };
        startCalls();
      }),
    check: (responses) =>
      expectResults(
        kind,
        responses.map((bytes) => method.responseDeserialize(bytes)),
        requests.length,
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
