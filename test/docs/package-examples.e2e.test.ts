import { it } from "vitest";
import { runPage, usePages } from "./run-pages.ts";

for (const [page, steps] of usePages({ installing: true })) {
  it(`the examples of ${page} run as written`, (test) => runPage(test, page, steps));
}
