import { expect, it } from "vitest";
import type { Sparse } from "./codec.ts";
import type { TxnRequest } from "./messages.ts";
import { methods } from "./methods.ts";

const hex = (text: string): Uint8Array => Buffer.from(text, "hex");

it.each([1n, -1n, 2n ** 31n, 2n ** 63n - 1n, -(2n ** 63n)])("keeps all bits of the ID %s", (id) => {
  const { encode, decode } = methods.leaseGrant.response;
  const message = { header: { memberId: BigInt.asUintN(64, id), revision: 2 ** 52 + 1 }, id, ttl: -1 };
  expect(decode(encode(message))).toMatchObject(message);
});

it("keeps the largest int64 positive when a request is encoded again", () => {
  const { encode, decode } = methods.compact.request;
  expect(decode(encode(decode(hex("08ffffffffffffffff7f")))).revision).toBe(2 ** 53);
});

it("reads packed and unpacked lists, skips unknown fields, and keeps the last member of a oneof", () => {
  const request = methods.watch.request.decode(hex("120078010a062a0200012801"));
  expect(request).toEqual({ createRequest: expect.objectContaining({ filters: [0, 1, 1] }) });
});

it.each(["0a", "0a05", "0801", "0000", "0a011a0161", "7f"])("rejects the malformed message %s", (bytes) => {
  expect(() => methods.txn.request.decode(hex(bytes))).toThrow("error unmarshalling TxnRequest");
});

it("limits nesting", () => {
  const { encode, decode } = methods.txn.request;
  const nest = (depth: number): Sparse<TxnRequest> => (depth ? { success: [{ requestTxn: nest(depth - 1) }] } : {});
  decode(encode(nest(256)));
  expect(() => decode(encode(nest(257)))).toThrow("nested at most 512 deep");
});

it("limits the elements of a request across nested transactions and packed lists, but not those of stored data", () => {
  const { encode, decode, decodeRequest } = methods.txn.request;
  const requestTxn = { compare: [{}, {}] };
  const txn = encode({ success: [{ requestTxn }], failure: [{ requestTxn }] });
  expect(() => decodeRequest(txn, 5)).toThrow(expect.objectContaining({ code: 3 }));
  expect(decode(txn)).toEqual(decodeRequest(txn, 6));
  expect(() => methods.watch.request.decodeRequest(hex("0a052a03000100"), 2)).toThrow("at most 2 operations");
});
