import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The lines in which LevelDB has logged a completed compaction since the store was last opened. Each is unique. */
export function readCompactions(directory: string): readonly string[] {
  const file = join(directory, "LOG");
  return existsSync(file) ? (readFileSync(file, "latin1").match(/^.* Compacted \d+@.*$/gm) ?? []) : [];
}
