import { expect, it } from "vitest";
import { findFolderCycles } from "./folder-cycles.ts";

function cyclesOf(imports: Readonly<Record<string, string>>): readonly string[] {
  const sources = Object.entries(imports).map(([file, to]) => [`p/src/${file}`, `import type { X } from "${to}";`]);
  return findFolderCycles(new Map(sources as [string, string][]));
}

it("the import check finds a cycle between nested folders even if their files form none", () => {
  const [cycle, ...more] = cyclesOf({ "x/a/1.ts": "../b/2.ts", "x/b/deep/3.ts": "../../a/4.ts" });
  expect(cycle).toContain("p/src/x/a/1.ts imports p/src/x/b/2.ts");
  expect(cycle).toContain("p/src/x/b/deep/3.ts imports p/src/x/a/4.ts");
  expect(more).toEqual([]);
});

it("the import check finds a cycle between a folder and a sibling file", () => {
  expect(cyclesOf({ "main.ts": "./a/1.ts", "a/2.ts": "../main.ts" })).toHaveLength(1);
});

it("the import check reports no cycle for shared dependencies or for imports in tests", () => {
  const imports = { "main.ts": "./a/1.ts", "a/1.ts": "../error.ts", "b/2.ts": "../a/1.ts", "a/1.test.ts": "../b/2.ts" };
  expect(cyclesOf(imports)).toEqual([]);
});
