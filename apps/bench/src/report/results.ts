import type { CellResult, Sample } from "../samples/sample.ts";

/** The samples of a run, by cell. */
export type Results = ReadonlyMap<string, readonly Sample[]>;

/** Indexes results by cell. If a cell occurs twice, the later result wins. */
export function indexByCell(cells: readonly CellResult[]): Results {
  return new Map(cells.map(({ cell, samples }) => [cell, samples]));
}
