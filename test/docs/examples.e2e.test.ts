import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { readPages } from "./blocks.ts";
import { runPage, usePages } from "./run-pages.ts";
import { buildSteps } from "./steps.ts";

for (const [page, steps] of usePages({ installing: false })) {
  it(`the examples of ${page} run as written`, (test) => runPage(test, page, steps));
}

it("shell blocks that are not run are valid Bash", () => {
  const invalid = [...readPages()]
    .flatMap(([page, blocks]) => buildSteps(page, blocks))
    .filter(({ action, language }) => action === "not-run" && language === "sh")
    .filter(({ code }) => spawnSync("bash", ["-n", "-c", code]).status !== 0);
  expect(invalid.map(({ place }) => place)).toEqual([]);
});
