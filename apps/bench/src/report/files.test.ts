import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { keepCell, keptCells, parseKept } from "./files.ts";
import { sampleOf } from "../samples/sample.test-support.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-files-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const put = { cell: "put", samples: [sampleOf("a", 1, 5)] };
const get = { cell: "get", samples: [] };

it("saves finished cells so that a later run can resume", () => {
  expect(keptCells(folder, "kept")).toEqual([]);
  keepCell(join(folder, "new"), "kept", put);
  keepCell(join(folder, "new"), "kept", get);
  expect(keptCells(join(folder, "new"), "kept")).toEqual([put, get]);
});

it("ignores a truncated last line when loading saved cells", () => {
  keepCell(folder, "kept", put);
  appendFileSync(join(folder, "kept"), JSON.stringify(get).slice(0, 10));
  expect(keptCells(folder, "kept")).toEqual([put]);
});

it("drops a truncated last line before saving the next cell", () => {
  keepCell(folder, "kept", put);
  appendFileSync(join(folder, "kept"), JSON.stringify(get).slice(0, 10));
  keepCell(folder, "kept", get);
  expect(keptCells(folder, "kept")).toEqual([put, get]);
});

it("reports the file and line number of an invalid saved cell", () => {
  expect(() => parseKept(`${JSON.stringify(put)}\n{}\n`, "kept")).toThrow("kept:2");
  expect(() => parseKept("nothing\n", "kept")).toThrow("kept:1");
});
