import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { readManual } from "./pages.ts";
import { runPage, usePages } from "./run-pages.ts";

for (const page of usePages(readManual(), { installing: false })) {
  it(`the examples of ${page.path} run as written`, (test) => runPage(test, page));
}

it("shell blocks that are not run are valid Bash", () => {
  const invalid = readManual()
    .flatMap(({ steps }) => steps)
    .filter(({ action, language }) => action === "not-run" && language === "sh")
    .filter(({ code }) => spawnSync("bash", ["-n", "-c", code]).status !== 0);
  expect(invalid.map(({ place }) => place)).toEqual([]);
});
