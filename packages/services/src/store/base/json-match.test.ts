import { expect, it } from "vitest";
import { matchesJson } from "./json-match.ts";

it.each([
  ['{"a":{"b":1,"c":2},"d":3}', '{"a":{"b":1}}', true],
  ['[{"a":1,"b":2}]', '[{"a":1}]', true],
  ["[1]", "[]", false],
  ["[]", "{}", false],
  ["null", "{}", false],
  ["1", '"1"', false],
  ["{}", '{"a":null}', false],
  ["{}", '{"__proto__":{}}', false],
])("%s matches the pattern %s: %s", (value, pattern, expected) => {
  expect(matchesJson(JSON.parse(value), JSON.parse(pattern))).toBe(expected);
});
