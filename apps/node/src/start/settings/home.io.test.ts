import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { mergeFlagSources } from "./sources.ts";

it("~ is the home directory in every source, unless the path exists as it is written", () => {
  const folder = mkdtempSync(join(tmpdir(), "home-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "quorate.json");
  writeFileSync(file, '{"data-dir":"~/q"}');
  const directoryOf = (...sources: Parameters<typeof mergeFlagSources>) =>
    mergeFlagSources(...sources).get("data-dir")?.value;
  expect(directoryOf({ "data-dir": "~/q" }, {})).toBe(join(homedir(), "q"));
  expect(directoryOf({}, { QUORATE_DATA_DIR: "~/q" })).toBe(join(homedir(), "q"));
  expect(directoryOf({ "config-file": file }, {})).toBe(join(homedir(), "q"));
  mkdirSync(join(folder, "~/q"), { recursive: true });
  expect(directoryOf({ "config-file": file }, {})).toBe(join(folder, "~/q"));
});
