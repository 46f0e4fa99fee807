import { expect, it } from "vitest";
import { createTextDecoder, decodeText } from "./text.ts";

const text = "app:pässwort 😀\r\n";
const utf16 = (content: string) => Buffer.from(content, "utf16le");

it.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${text}`)],
])("decodes %s, also in chunks that split a character", (_, bytes) => {
  expect(decodeText(bytes)).toBe(text);
  const decode = createTextDecoder();
  expect(decode(bytes.subarray(0, -5), false) + decode(bytes.subarray(-5), true)).toBe(text);
});

it.each([
  ["Windows-1252", Buffer.from("app:pässwort", "latin1")],
  ["UTF-16 without a byte order mark", utf16("app:word")],
  ["UTF-16LE", utf16(`\ufeff${text}`)],
  ["UTF-16BE", utf16(`\ufeff${text}`).swap16()],
  ["UTF-32", Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ["a truncated character", Buffer.from("ä").subarray(0, 1)],
])("rejects %s, and names the encoding to save in", (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow("save it as UTF-8");
});
