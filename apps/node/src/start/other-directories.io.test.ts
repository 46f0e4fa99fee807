import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeId } from "@quorate/membership";
import { expect, it, onTestFinished } from "vitest";
import { describeUnexpandedHome, rejectRenamedHost } from "./other-directories.ts";

it("a node that is named after its host refuses to start empty beside another data directory", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-renamed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const start = (name: string, host: string) => () => {
    const dataDirectory = join(folder, `${name}.quorate`);
    rejectRenamedHost({ name: name as NodeId, dataDirectory, bootstrapMode: { kind: "form" } }, host);
  };
  expect(start("old", "old")).not.toThrow();
  mkdirSync(join(folder, "old.quorate/data"), { recursive: true });
  expect(start("new", "new")).toThrow(/data in \/.*\/old\.quorate\.\n.* --name old\./);
  expect(start("old", "new")).not.toThrow();
  expect(start("n2", "new")).not.toThrow();
});

it("a node warns if its data directory is in a folder named ~", () => {
  expect(describeUnexpandedHome("/etc/quorate/~/q")).toMatch(/^the data directory is \/etc\/quorate\/~\/q, /);
  expect(describeUnexpandedHome("/srv/~")).toBeDefined();
  expect(describeUnexpandedHome("/srv/q~/PROGRA~1")).toBeUndefined();
});
