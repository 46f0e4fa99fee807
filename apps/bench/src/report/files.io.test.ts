import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { saveCell, loadSavedCells, parseSavedCells } from "./files.ts";
import { createSample } from "../samples/sample.test-support.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-files-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const put = { cell: "put", samples: [createSample("a", 1, 5)] };
const get = { cell: "get", samples: [] };

it("finished benchmark results are saved so that a later run can resume", () => {
  expect(loadSavedCells(folder, "kept")).toEqual([]);
  saveCell(join(folder, "new"), "kept", put);
  saveCell(join(folder, "new"), "kept", get);
  expect(loadSavedCells(join(folder, "new"), "kept")).toEqual([put, get]);
});

it("loadSavedCells ignores a truncated last line", () => {
  saveCell(folder, "kept", put);
  appendFileSync(join(folder, "kept"), JSON.stringify(get).slice(0, 10));
  expect(loadSavedCells(folder, "kept")).toEqual([put]);
});

it("saveCell drops a truncated last line before it appends a result", () => {
  saveCell(folder, "kept", put);
  appendFileSync(join(folder, "kept"), JSON.stringify(get).slice(0, 10));
  saveCell(folder, "kept", get);
  expect(loadSavedCells(folder, "kept")).toEqual([put, get]);
});

it("an invalid saved result is reported with its file and line number", () => {
  expect(() => parseSavedCells(`${JSON.stringify(put)}\n{}\n`, "kept")).toThrow("kept:2");
  expect(() => parseSavedCells("nothing\n", "kept")).toThrow("kept:1");
});
