import { expect, it } from "vitest";
import { possibleSecretsOf, secretOf } from "./passphrase.ts";

const utf16 = (text: string) => Buffer.from(text, "utf16le");
const marked = [Buffer.from("\ufeffsëcret\r\n"), utf16("\ufeffsëcret\r\n"), utf16("\ufeffsëcret\n").swap16()];

it.each([Buffer.from("sëcret"), ...marked])("a passphrase is the same in every encoding: %o", (content) => {
  expect(Buffer.from(secretOf(content))).toEqual(Buffer.from("sëcret"));
});

it("a binary key loses only its final newline", () => {
  expect([...secretOf(Buffer.of(0xe4, 0x00, 0x0a, 0x0a))]).toEqual([0xe4, 0x00, 0x0a]);
});

it.each(marked)("opens a backup that was encrypted with the bytes of %o", (content) => {
  const bytes = Buffer.from(content.toString("latin1").replace(/\r?\n$/, ""), "latin1");
  expect(possibleSecretsOf(content)).toContainEqual(bytes);
});
