import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../workspace.ts";
import { apiPages } from "./api.ts";
import { apiFolder } from "./pages.ts";

it(`${apiFolder} is up to date`, { timeout: 300_000 }, async () => {
  const folder = join(root, apiFolder);
  const committed = new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]));
  const generated = await apiPages();
  const names = new Set([...committed.keys(), ...generated.keys()]);
  const stale = [...names].filter((name) => committed.get(name) !== generated.get(name));
  expect(stale, "run `npm run reference`").toEqual([]);
});
