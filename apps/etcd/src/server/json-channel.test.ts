import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { methods } from "../wire/methods.ts";
import { JsonChannel } from "./json-channel.ts";

/** Returns the keys of the put requests in an input that arrives in chunks of the given size. */
function readKeys(body: string, chunkBytes = Buffer.byteLength(body)): string[] {
  const [input, stream] = [Buffer.from(body), new PassThrough()];
  const exchange = { method: "POST", url: "/", headers: {}, input: stream, output: stream, writeHead() {} };
  const rpc = { method: methods.put, unary: () => Promise.resolve(new Uint8Array()) };
  const channel = new JsonChannel(exchange, rpc, 1_000, 3);
  const requests = [...input.keys()].flatMap((index) => [
    ...channel.read(input.subarray(index * chunkBytes, (index + 1) * chunkBytes)),
  ]);
  expect(channel.bufferedBytes).toBe(0);
  return requests.map((request) => Buffer.from(methods.put.request.decode(request).key).toString("hex"));
}

it("finds the same objects wherever the input is split", () => {
  const body = String.raw`{"a":"x}\"{é\\","key":"AQ=="} {"b":{"":"\\\"}"},"key":"Ag=="}{"key":"\u0041w=="}`;
  for (let size = 1; size <= Buffer.byteLength(body); size++) expect(readKeys(body, size)).toEqual(["01", "02", "03"]);
});

it("limits the elements of each object, and does not count those in strings", () => {
  const put = (items: number): string => JSON.stringify({ key: "AQ==", "{[,:": Array(items).fill(0) });
  expect(readKeys(put(8) + put(8), 5)).toEqual(["01", "01"]);
  expect(() => readKeys(put(9), 5)).toThrow("at most 12 objects, arrays, commas and colons");
});

it.each([
  ["padding", "+/8="],
  ["no padding", "+/8"],
  ["the alphabet for URLs", "-_8="],
  ["line breaks", "+\r\n/8\n=\n"],
])("reads base64 with %s", (_, key) => {
  expect(readKeys(JSON.stringify({ key }))).toEqual(["fbff"]);
});

it.each(["A", "AQ=", "AQ==AQ==", "A Q==", "AQ!="])("rejects %s as base64", (key) => {
  expect(() => readKeys(JSON.stringify({ key }))).toThrow(`key must be base64, got "${key}"`);
});
