import { expect, it } from "vitest";
import { possibleSecretsOf, secretOf } from "./passphrase.ts";

const utf16 = (text: string) => Buffer.from(text, "utf16le");
const marked = [Buffer.from("\ufeffsëcret\r\n"), utf16("\ufeffsëcret\r\n"), utf16("\ufeffsëcret\n").swap16()];

const binary = Buffer.of(0xe4, 0x00, 0x0a, 0x0a);
const windows1252 = Buffer.from("sëcret\n", "latin1");

it.each(["sëcret", "sëcret\n", "\ufeffsëcret\r\n"])("the passphrase in %j is its text", (text) => {
  expect(Buffer.from(secretOf(Buffer.from(text)))).toEqual(Buffer.from("sëcret"));
});

it.each([windows1252, utf16("\ufeffsëcret"), utf16("secret"), binary])("%o encrypts no new backup", (content) => {
  expect(() => secretOf(content)).toThrow("save it as UTF-8");
});

it.each(marked)("opens a backup that was encrypted with the text of %o", (content) => {
  expect(possibleSecretsOf(content)).toContainEqual(Buffer.from("sëcret"));
});

it.each([...marked, binary, windows1252])("opens a backup that was encrypted with the bytes of %o", (content) => {
  const bytes = Buffer.from(content.toString("latin1").replace(/\r?\n$/, ""), "latin1");
  expect(possibleSecretsOf(content)).toContainEqual(bytes);
});
