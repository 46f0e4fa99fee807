import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeId } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import { describeOtherDirectories } from "./other-directories.ts";

it("a node that is named after its host warns before it starts empty beside another data directory", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-renamed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const describe = (name: string, host: string) =>
    describeOtherDirectories({ name: name as NodeId, dataDirectory: join(folder, `${name}.quorate`) }, host);
  expect(describe("old", "old")).toBeUndefined();
  mkdirSync(join(folder, "old.quorate/data"), { recursive: true });
  expect(describe("new", "new")).toMatch(/data in \/.*\/old\.quorate; .* --name old$/);
  expect([describe("old", "old"), describe("n2", "new")]).toEqual([undefined, undefined]);
});
