import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { passwordsOf } from "./migrate-flags.ts";

function read(content: string | Buffer): Record<string, string> {
  const folder = mkdtempSync(join(tmpdir(), "passwords-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "passwords"), content);
  return Object.fromEntries(passwordsOf({ passwordsFile: join(folder, "passwords") }));
}

it.each([
  ["a byte order mark", "\ufeffapp:pä ss\nweb:a:b\n"],
  ["CRLF", "app:pä ss\r\nweb:a:b\r\n"],
  ["carriage returns", "app:pä ss\rweb:a:b\r"],
  ["indentation, blank lines and two files joined", "  app:pä ss\n \n\ufeffweb:a:b"],
])("reads a passwords file with %s", (_, content) => {
  expect(read(content)).toEqual({ app: "pä ss", web: "a:b" });
});

it.each([
  [Buffer.from("app:päss\n", "latin1"), "save it as UTF-8"],
  [Buffer.from("\ufeffapp:pass", "utf16le"), "save it as UTF-8"],
  [Buffer.from("app:pass", "utf16le"), "save it as UTF-8"],
  ["app:pass \n", "line 1 of --passwords-file has a space"],
  ["app: pass\n", "line 1 of --passwords-file has a space"],
  ["app:one\napp:two\n", "line 2 of --passwords-file has a second password for app"],
])("rejects the passwords file %o", (content, why) => {
  expect(() => read(content)).toThrow(why);
});
