import { expect, it } from "vitest";
import { type KvContext, validateAndCopyValue } from "./kv.ts";

const node = { valueBytesMax: 2 ** 20 } as KvContext;

it.each([
  { bytes: 100_000, otherBytes: 100, isCopied: false },
  { bytes: 100_000, otherBytes: 100_000, isCopied: true },
  { bytes: 100, otherBytes: 0, isCopied: true },
])("a value of $bytes bytes beside $otherBytes others in its request is copied: $isCopied", (sizes) => {
  const request = Buffer.alloc(sizes.otherBytes + sizes.bytes, "value");
  const value = request.subarray(sizes.otherBytes);
  const kept = validateAndCopyValue(node, value);
  expect(value.equals(kept)).toBe(true);
  expect(kept.buffer !== request.buffer).toBe(sizes.isCopied);
});
