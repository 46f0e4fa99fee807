import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CellResult } from "../samples/sample.ts";

/** Writes a result file, creating the directory if needed. */
export function writeResult(folder: string, name: string, content: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), content);
}

/** Appends a finished cell to the file from which a later run resumes. */
export function saveCell(folder: string, name: string, result: CellResult): void {
  const file = join(folder, name);
  mkdirSync(folder, { recursive: true });
  const before = existsSync(file) ? readFileSync(file, "utf8") : "";
  // Drop a truncated last line, which would corrupt the new one.
  const completeLines = before.slice(0, before.lastIndexOf("\n") + 1);
  writeFileSync(`${file}.new`, `${completeLines}${JSON.stringify(result)}\n`);
  renameSync(`${file}.new`, file);
}

/** The cells saved in a file; empty if the file does not exist. */
export function loadSavedCells(folder: string, name: string): readonly CellResult[] {
  const file = join(folder, name);
  return existsSync(file) ? parseSavedCells(readFileSync(file, "utf8"), file) : [];
}

/**
 * Parses one finished cell per line. An unterminated last line comes from an interrupted run and is ignored; any other
 * invalid line throws.
 */
export function parseSavedCells(text: string, file: string): readonly CellResult[] {
  const lines = text.split("\n");
  lines.pop();
  return lines.map((line, index) => {
    const result = parseCellResult(line);
    if (result !== undefined) return result;
    throw new Error(
      `${file}:${index + 1} is not a valid cell result; delete the line, or pass another directory to --results`,
    );
  });
}

function parseCellResult(line: string): CellResult | undefined {
  try {
    const value = JSON.parse(line) as Partial<CellResult> | null;
    return typeof value?.cell === "string" && Array.isArray(value.samples) ? (value as CellResult) : undefined;
  } catch {
    return undefined;
  }
}
