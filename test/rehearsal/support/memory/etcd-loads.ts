import type { Sparse } from "../../../../apps/etcd/src/wire/codec.ts";
import { FilterType } from "../../../../apps/etcd/src/wire/messages.ts";
import { type Method, methods } from "../../../../apps/etcd/src/wire/methods.ts";
import { type Encoding, type Http2Call, encodeBody } from "../../../cluster/support/http2-calls.ts";
import { type Api, type Load, callAll, commonLoads, flood, floodHttp, largeValue, mebibyte } from "./loads.ts";

function callOf<Request>(
  { path, request: codec }: Pick<Method<Request, never>, "path" | "request">,
  request: Sparse<Request>,
  encoding: Encoding = "plain",
): Http2Call {
  return { path, body: encodeBody(codec.encode(request), encoding) };
}

export const etcdApi: Api = {
  messageBytes: 2 * mebibyte,
  valueBytes: 1.5 * mebibyte - 4_096,
  elements: 65_536,
  methods: Object.values({ ...methods }).map(({ path, request }) => ({ path, type: request.type })),
  put: (key, value, encoding) => callOf(methods.put, { key: Buffer.from(key), value }, encoding),
  get: (key) => callOf(methods.range, { key: Buffer.from(key) }),
};

const everyKey = { key: Buffer.from("many-"), rangeEnd: Buffer.from("many.") };

/** Nesting allows far more operations than one level does. */
const nestedTransactions: Load = (target) => {
  const nest = (operation: object) => ({ success: Array.from({ length: 39 }, () => operation) });
  const call = callOf(
    methods.txn,
    nest({ requestTxn: nest({ requestTxn: nest({ requestRange: { key: everyKey.key } }) }) }),
  );
  return flood(target, { streams: 100, urls: target.urls }, () => call);
};

/** The keys take more than half of the data that always fits, and each request asks for them many times. */
const readsOfManyKeys: Load = async (target) => {
  const putsOf = (batch: number) =>
    Array.from({ length: 128 }, (_, index) => ({ requestPut: { key: Buffer.from(`many-${batch}-${index}`) } }));
  await callAll(
    target.urls[0],
    Array.from({ length: 350 }, (_, batch) => callOf(methods.txn, { success: putsOf(batch) })),
  );
  const ranges = (length: number) => Array.from({ length }, () => ({ requestRange: { ...everyKey, keysOnly: true } }));
  const calls = [
    callOf(methods.range, everyKey),
    callOf(methods.txn, { success: ranges(20) }),
    callOf(methods.txn, { success: ranges(128) }),
    callOf(methods.txn, { success: [...ranges(20), { requestPut: { key: everyKey.key } }] }),
    callOf(methods.watch, { createRequest: { ...everyKey, startRevision: 1 } }),
    callOf(methods.snapshot, {}),
  ];
  await flood(target, { connections: 4 * calls.length }, (caller) => ({
    ...calls.at(caller % calls.length)!,
    stall: "unread",
  }));
};

/** One revision has the previous values of all deleted keys. Half of the watchers read none of it. */
const watchesOfLargeDeletion: Load = async (target) => {
  const range = { key: Buffer.from("watched-"), rangeEnd: Buffer.from("watched.") };
  const puts = Array.from({ length: 16 }, (_, index) => etcdApi.put(`watched-${index}`, largeValue));
  await callAll(target.urls[0], [...puts, callOf(methods.deleteRange, range)]);
  const createRequest = { ...range, startRevision: 1, prevKv: true, filters: [FilterType.noput] };
  const call = callOf(methods.watch, { createRequest });
  await flood(target, { connections: 100 }, (caller) => (caller % 2 ? call : { ...call, stall: "unread" }));
};

export const etcdLoads: Readonly<Record<string, Load>> = {
  ...commonLoads(etcdApi),
  "refused nested transactions": nestedTransactions,
  "refused: unread results of many keys": readsOfManyKeys,
  "refused: watches of a large deletion": watchesOfLargeDeletion,
  "JSON puts of large values": floodHttp(200, "POST", "/v3/kv/put", () =>
    JSON.stringify({ key: btoa("large"), value: largeValue.toString("base64") }),
  ),
  "refused JSON transactions at their widest": floodHttp(
    16,
    "POST",
    "/v3/kv/txn",
    () => `{"success":[${"{},".repeat(130_000)}{}]}`,
  ),
};
