import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeId } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import { describeOtherDirectories, describeUnexpandedHome } from "./other-directories.ts";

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

it("a node warns if its data directory is in a folder named ~", () => {
  expect(describeUnexpandedHome("/etc/quorate/~/q")).toMatch(/^the data directory is \/etc\/quorate\/~\/q, /);
  expect(describeUnexpandedHome("/srv/~")).toBeDefined();
  expect(describeUnexpandedHome("/srv/q~/PROGRA~1")).toBeUndefined();
});
