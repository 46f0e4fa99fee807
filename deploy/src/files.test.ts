import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { files } from "./files.ts";

it.each([...files])("the checked-in %s matches the generated content", (path, text) => {
  const advice = "make it again: pnpm --filter @quorate/deploy run generate";
  expect(readFileSync(join(import.meta.dirname, "..", path), "utf8"), advice).toBe(text);
});
