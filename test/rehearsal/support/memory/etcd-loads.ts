import type { Sparse } from "../../../../apps/etcd/src/wire/codec.ts";
import { type Method, methods } from "../../../../apps/etcd/src/wire/methods.ts";
import { type Encoding, type Http2Call, encodeBody } from "../../../cluster/support/http2-calls.ts";
import { type Api, type Load, commonLoads, floodHttp, largeValue, mebibyte } from "./loads.ts";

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

export const etcdLoads: Readonly<Record<string, Load>> = {
  ...commonLoads(etcdApi),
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
