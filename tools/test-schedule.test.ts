import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { backgroundFiles, installFiles, slowFiles } from "./test-schedule.ts";
import { root } from "./workspace.ts";

const findFiles = (pattern: string): string[] => globSync(pattern, { cwd: root });

it("every entry of the test schedule matches a file", () => {
  const patterns = [...backgroundFiles, ...installFiles, ...slowFiles];
  expect(patterns.filter((pattern) => findFiles(pattern).length === 0)).toEqual([]);
});

it("no background test has a time limit that its low priority could make it exceed", () => {
  const timeLimit = /\btimeout: |^ *\}, [\d_]{5,}\);|vi\.waitFor|expect\.poll/m;
  const files = backgroundFiles.flatMap(findFiles);
  expect(files.filter((file) => timeLimit.test(readFileSync(join(root, file), "utf8")))).toEqual([]);
});
