import { expect, it } from "vitest";
import { compareAndSwapRequest } from "../generators/etcd.ts";
import { etcd } from "./api.ts";
import { prefixRangeEnd } from "./prefix.ts";

it("uses etcd's gRPC method paths", () => {
  expect([etcd.Range.path, etcd.Put.path, etcd.Txn.path, etcd.Status.path]).toEqual([
    "/etcdserverpb.KV/Range",
    "/etcdserverpb.KV/Put",
    "/etcdserverpb.KV/Txn",
    "/etcdserverpb.Maintenance/Status",
  ]);
});

it("encodes a put in etcd's wire format", () => {
  const bytes = etcd.Put.requestSerialize({ key: "a", value: Buffer.from("xyz") });
  expect(bytes.toString("hex")).toBe("0a0161120378797a");
});

it("encodes a compare-and-swap transaction in etcd's wire format", () => {
  const bytes = etcd.Txn.requestSerialize(compareAndSwapRequest("k", "9007199254740993", Buffer.from([255])));
  // compare { result = EQUAL, target = MOD, key = "k", mod_revision = 2^53 + 1 }, success { request_put { key = "k", value = ff } }
  expect(bytes.toString("hex")).toBe(joinHex("0a10 0800 1002 1a016b 308180808080808010 1208 1206 0a016b 1201ff"));
});

it("encodes a prefix watch request and decodes a watch response", () => {
  const createRequest = { key: "k/", rangeEnd: prefixRangeEnd("k/"), watchId: "5" };
  // create_request { key = "k/", range_end = "k0", watch_id = 5 }
  expect(etcd.Watch.requestSerialize({ createRequest }).toString("hex")).toBe(joinHex("0a0a 0a026b2f 12026b30 3805"));
  // watch_id = 5, events { type = PUT, kv { key = "k/1", value = "v" } }
  const bytes = Buffer.from(joinHex("1005 5a0a 1208 0a036b2f31 2a0176"), "hex");
  expect(etcd.Watch.responseDeserialize(bytes)).toMatchObject({
    watchId: "5",
    events: [{ type: "PUT", kv: { key: "k/1" } }],
  });
});

it("decodes a range response without rounding 64-bit revisions", () => {
  // kvs { key = "k", create_revision = 2, mod_revision = 2^53 + 1, version = 1, value = "v" }, count = 1
  const bytes = Buffer.from(joinHex("1213 0a016b 1002 188180808080808010 2001 2a0176 2001"), "hex");
  const { kvs } = etcd.Range.responseDeserialize(bytes);
  expect(kvs).toMatchObject([{ key: "k", modRevision: "9007199254740993", version: "1" }]);
  expect(kvs[0]?.value.toString()).toBe("v");
});

it("decodes an empty range response as no keys", () => {
  expect(etcd.Range.responseDeserialize(Buffer.alloc(0)).kvs).toEqual([]);
});

function joinHex(fields: string): string {
  return fields.replaceAll(" ", "");
}
