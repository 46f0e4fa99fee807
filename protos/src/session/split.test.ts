import { expect, it } from "vitest";
import { DecodeError, WireWriter, readRequests, splitRequests, writeRequest } from "../codecs.ts";
import { elementsMax } from "./request.ts";

function encodePuts(count: number, valueBytes = 1): Buffer {
  const writer = new WireWriter();
  for (let id = 0; id < count; id++)
    writeRequest(writer, id, 0, { kind: "put", key: "k", value: Buffer.alloc(valueBytes) });
  return Buffer.from(writer.finish());
}

it.each([
  [0, 1, [0]],
  [64, 1, [64]],
  [130, 1, [64, 64, 2]],
  [5, 10_000, [2, 2, 1]],
])("splits %i requests with values of %i bytes into parts of %j", (count, valueBytes, sizes) => {
  const message = encodePuts(count, valueBytes);
  const parts = splitRequests(message);
  expect(parts.map((part) => readRequests(part).length)).toEqual(sizes);
  expect(Buffer.concat(parts).equals(message)).toBe(true);
});

it("accepts a malformed request whose id can be read", () => {
  expect(splitRequests(Buffer.concat([encodePuts(64), Buffer.of(0x0a, 4, 0x08, 0x02, 0x18, 0x01)]))).toHaveLength(2);
});

it.each([
  ["a last request without a readable id", 100, Buffer.of(0x0a, 4, 0x1a, 0x7f, 0x08, 0x02)],
  ["a truncated last request", 100, Buffer.of(0x0a, 4)],
  ["too many requests", elementsMax, Buffer.of(0x0a, 0)],
])("rejects a whole message with %s", (_, count, last) => {
  expect(() => splitRequests(Buffer.concat([encodePuts(count), last]))).toThrow(DecodeError);
});
