import { expect, it } from "vitest";
import { encodeValueForJson } from "../base/json-value.ts";
import { formatEvents } from "./event-stream.ts";

const fields = { revision: "1.1.a.0", version: 2 };

it.each([
  ["nothing", Buffer.alloc(0)],
  ["a byte order mark and characters that span pieces", Buffer.from(`\ufeff${'a"€😀\n'.repeat(20_000)}`)],
  ["control characters", Buffer.alloc(1e6, 1)],
  ["binary data", Buffer.alloc(100_001, 0xff)],
])("an event with %s is encoded in small pieces, as a list entry is", (_, value) => {
  const chunks = [...formatEvents([{ kind: "put", name: "k", value, ...fields, position: "p", more: true }], "key")];
  const data = JSON.stringify({ key: "k", ...encodeValueForJson(value), ...fields, more: true });
  expect(chunks.join("") === `event: put\nid: p\ndata: ${data}\n\n`).toBe(true);
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(128 * 1024);
});
