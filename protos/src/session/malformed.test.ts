import { describe, expect, it } from "vitest";
import { DecodeError, readRequests } from "../codecs.ts";

/**
 * Builds a `SessionRequests` message in which a request with these bytes lies between two valid gets with ids 1 and 3.
 */
function embedInBatch(...bytes: readonly number[]): Buffer {
  const encodeGet = (id: number) => [0x0a, 0x07, 0x08, id, 0x1a, 0x03, 0x0a, 0x01, 0x61];
  return Buffer.of(...encodeGet(1), 0x0a, bytes.length, ...bytes, ...encodeGet(3));
}

const uint64Max = [...Array.from({ length: 9 }, () => 0xff), 0x01];

describe("a malformed request in a session message", () => {
  it.each<[string, number | string, number[]]>([
    ["a timeout above 2^53", 2, [0x08, 0x02, 0x10, ...uint64Max]],
    ["an id above 2^53", "18446744073709551615", [0x08, ...uint64Max]],
    ["a key that is not UTF-8, before its id", 2, [0x1a, 0x03, 0x0a, 0x01, 0xff, 0x08, 0x02]],
    ["a wrong wire type", 2, [0x08, 0x02, 0x18, 0x01]],
    ["a truncated operation", 2, [0x08, 0x02, 0x1a, 0x7f]],
    ["the default id", 0, [0x18, 0x01]],
  ])("does not prevent decoding the other requests if it has %s", (_, id, bytes) => {
    const malformed: unknown[] = [];
    const requests = readRequests(embedInBatch(...bytes), (...reported) => malformed.push(reported));
    expect(requests.map((request) => request.id)).toEqual([1, 3]);
    expect(malformed).toEqual([[id, expect.any(DecodeError)]]);
    expect(() => readRequests(embedInBatch(...bytes))).toThrow(DecodeError);
  });

  it("fails the whole message if its id cannot be read", () => {
    expect(() => readRequests(embedInBatch(0x1a, 0x7f, 0x08, 0x02), () => {})).toThrow(DecodeError);
  });
});
