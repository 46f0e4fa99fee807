import { expect, it } from "vitest";
import { findLossyJson } from "./json-text.ts";

it.each([
  ['{"a":1,"a":2}', '"a" twice'],
  [String.raw`{"a" : {"b":[1]}, "\u0061":2}`, '"a" twice'],
  ['[0,{"b":{"a":1},"a":[{"a":1}],"b":1}]', '"b" twice'],
  [`{"a":${"[".repeat(250)}${"]".repeat(250)}}`, "nested more than 250"],
])("findLossyJson reports a duplicate property or excessive nesting in %s", (json, part) => {
  expect(findLossyJson(json)).toContain(part);
});

it.each([
  "1",
  '"a"',
  '{"a":{"a":1},"b":{"a":["a","a"]}}',
  String.raw`{"a":"\"","\"a":"{\"a\":1,\"a\":2}","\\":"[[["}`,
  `${"[".repeat(250)}${"]".repeat(250)}`,
  `[${"[],".repeat(1_000)}{}]`,
])("findLossyJson reports no problem in the JSON text %s", (json) => {
  JSON.parse(json);
  expect(findLossyJson(json)).toBeUndefined();
});
