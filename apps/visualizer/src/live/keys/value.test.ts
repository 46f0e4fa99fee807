import { expect, it } from "vitest";
import { type Value, formatValue, formatsOf, previewValue, revealControls } from "./value.ts";

const textValue = (text: string): Value => ({ text, bytes: new TextEncoder().encode(text) });

it("a value opens as JSON, text or hexadecimal, according to its content", () => {
  const texts = ['{"a":1}', "[]", "12", '{"a":', "", "a\tb\r\n", "\b\u0001"];
  expect(texts.map((text) => formatsOf(textValue(text))[0]).join(" ")).toBe("json json text text text text hex");
  expect(formatsOf({ text: undefined, bytes: Uint8Array.of(0xff) })).toEqual(["hex"]);
});

it("indenting JSON keeps large numbers, the order of fields, repeated fields and the content of strings", () => {
  const json = String.raw` {"b":1234567890123456789,"2":[1.0,{},[]],"b":"x\\\",:{[ y"} `;
  expect(formatValue(textValue(json), "json")).toBe(
    String.raw`{
  "b": 1234567890123456789,
  "2": [
    1.0,
    {},
    []
  ],
  "b": "x\\\",:{[ y"
}`,
  );
});

it("indenting deeply nested JSON takes space in proportion to its length", () => {
  const json = "[".repeat(2_000) + "]".repeat(2_000);
  expect(formatValue(textValue(json), "json").length).toBeLessThan(40 * json.length);
});

it("a hex dump shows every byte, with its offset and character", () => {
  expect(formatValue(textValue("0123456789abcdef\0é"), "hex").split("\n")).toEqual([
    "000000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef",
    `000010  ${"00 c3 a9".padEnd(48)} ...`,
  ]);
});

it("a preview is one line, and marks where it is cut", () => {
  expect(previewValue(textValue("a\n  b")).preview).toBe("a b");
  expect(previewValue(textValue("x".repeat(500))).preview).toBe(`${"x".repeat(160)}…`);
  expect(previewValue(textValue("\0".repeat(17)))).toEqual({ isBinary: true, preview: `${"00 ".repeat(16)}…` });
});

it("invisible characters in a name are escaped", () => {
  expect(revealControls("a\r\u202eé😀")).toBe(String.raw`a\u000d\u202e` + "é😀");
});
