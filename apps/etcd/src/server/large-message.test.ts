import { expect, it } from "vitest";
import { type LargeMessage, partCostBytes } from "../wire/codec.ts";
import { type Method, methods } from "../wire/methods.ts";
import { JsonPartConverter, toJson } from "./json-codec.ts";

const header = { clusterId: 2n ** 64n - 1n, memberId: 127n, revision: 2 ** 53 - 1, raftTerm: 0 };
/** The lengths and numbers cross the limits of each size of varint. */
const kvs = Array.from({ length: 6_000 }, (_, index) => ({
  key: Buffer.from(`k${index}`),
  modRevision: 2 ** (index % 53) - (index % 2),
  lease: (index % 3 === 0 ? -1n : 1n) * (2n ** BigInt(index % 63) - BigInt(index % 2)),
  value: Buffer.alloc(index === 9 ? 1_500_000 : index % 300, index),
}));
const responseRange = { header, kvs, more: true, count: 5_000 };
const nested = { responseTxn: { header: {}, responses: [{ responseDeleteRange: { prevKvs: kvs } }] } };
const emptyResults = [{}, { responseRange: {} }, { responseRange: { kvs: [], more: false } }];

const codecOf = (name: keyof typeof methods) => (methods[name] as Method<object, object>).response;

it.each([
  ["range", responseRange],
  [
    "txn",
    { header, succeeded: true, responses: [...emptyResults, { responseRange }, nested, { responsePut: { header } }] },
  ],
  ["put", { header, prevKv: kvs[9] }],
  ["leaseTimeToLive", { header, id: 1n, ttl: -1, keys: kvs.map(({ value }) => value) }],
  ["leaseLeases", { leases: kvs.map(({ lease }) => ({ id: lease })) }],
  ["userList", { header, users: kvs.map((_, index) => 'é€😀"'.repeat(index % 20)) }],
] as const)("the parts of a %s response equal the whole, in protobuf and in JSON", (name, message) => {
  const { type, encode, encodeLazily } = codecOf(name);
  const whole = encode(message);
  const large = encodeLazily(message) as LargeMessage;
  const parts = [...large.parts];
  expect(large.byteLength).toBe(whole.length);
  expect(Buffer.concat(parts.map(({ bytes }) => bytes)).equals(whole)).toBe(true);
  const converter = new JsonPartConverter();
  const json = `{${parts.map((part) => converter.convert(part)).join("")}`;
  expect(JSON.parse(json)).toEqual(JSON.parse(toJson(type, whole)));
});

it("splits a few large values by their size, also in a nested transaction", () => {
  const value = Buffer.alloc(partCostBytes / 4);
  const range = { responseRange: { kvs: Array.from({ length: 40 }, () => ({ value })) } };
  const { parts } = codecOf("txn").encodeLazily({
    responses: [{ responseTxn: { responses: [range] } }],
  }) as LargeMessage;
  const valuesPerPart = Array.from(parts, ({ bytes }) => Math.floor(bytes.length / value.length));
  expect(valuesPerPart.filter((count) => count > 0)).toEqual(Array.from({ length: 10 }, () => 4));
});

it("encodes a small response at once", () => {
  const { encode, encodeLazily } = codecOf("range");
  const message = { header, kvs: kvs.slice(10, 100) };
  expect(encodeLazily(message)).toEqual(encode(message));
});
