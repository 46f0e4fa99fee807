import { expect, it } from "vitest";
import { type Codec, entryCodec, manifestCodec, segmentCodec, slotCodec } from "./format.ts";

const data = Buffer.of(0xff);
const blob = { key: "k", chunks: 2 };

it.each<[string, Codec<unknown>, unknown]>([
  [
    "01 0161 0175 05 01 0162 01 01ff",
    entryCodec,
    { writer: { id: "a", url: "u" }, checkpointPosition: 5, batches: [{ id: "b", commands: [data] }] },
  ],
  ["01 00 01ff", slotCodec, data],
  ["01 01 016b 02", slotCodec, blob],
  ["01 01 808080808001 01 01ff", segmentCodec, [{ position: 2 ** 35, records: [data] }]],
  [
    "01 03 09 04 01 016b 02 07 08",
    manifestCodec,
    { generation: 3, position: 9, sweptThrough: 4, segments: [{ ...blob, bytes: 7, last: 8 }] },
  ],
])("reads and writes format 1, and rejects truncated or newer values: %s", (hex, codec, value) => {
  const stored = Buffer.from(hex.replaceAll(" ", ""), "hex");
  expect(codec.encode(value)).toEqual(stored);
  expect(codec.decode(stored)).toEqual(value);
  expect(() => codec.decode(stored.subarray(0, -1))).toThrow("is corrupt");
  expect(() => codec.decode(Buffer.of(3, ...stored.subarray(1)))).toThrow("must have format 1 or 2, got 3");
});
