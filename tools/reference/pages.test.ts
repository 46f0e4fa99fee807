import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../workspace.ts";
import { pages } from "./pages.ts";

it.each(Object.entries(pages))("the generated page %s is up to date", async (path, render) => {
  expect(readFileSync(join(root, path), "utf8"), "run `npm run reference`").toBe(await render());
});
