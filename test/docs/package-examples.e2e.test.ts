import { it } from "vitest";
import { readManual } from "./pages.ts";
import { runPage, usePages } from "./run-pages.ts";

for (const page of usePages(readManual(), { installing: true })) {
  it(`the examples of ${page.path} run as written`, (test) => runPage(test, page));
}
