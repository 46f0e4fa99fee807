import { expect, it } from "vitest";
import type { KeyRange } from "../api/listing.ts";
import { KeyRanges } from "./key-ranges.ts";

const range = (from: string, end?: string): KeyRange => ({ from, end });

it.each([
  ["bc", [range("b", "d")]],
  ["cde", [range("bb")]],
  ["ad", [range("", "b"), range("d", "e")]],
  ["", [range("c", "c")]],
])("selects %j from the sorted keys a to e", (expected, parts) => {
  expect(new KeyRanges(parts).select(["a", "b", "c", "d", "e"], (key) => key).join("")).toBe(expected);
});
