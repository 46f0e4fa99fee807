import { expect, it } from "vitest";
import { compilePages } from "./compile-pages.ts";
import { readManual } from "./pages.ts";

it("every TypeScript example in the manual and the READMEs compiles with --strict", async () => {
  const { code, output } = await compilePages(readManual());
  expect(code, output).toBe(0);
});
