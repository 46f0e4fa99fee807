import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type GroupResult, reportsFolder } from "./run-group.ts";

/** One run of a shard. */
export interface ShardRun extends GroupResult {
  readonly name: string;
  readonly seed: number;
  /** The fingerprint of the shard's inputs when the run started. */
  readonly inputs: string;
  /** Whether the inputs were different when it ended, so that a pass proves nothing. */
  readonly wasDisturbed?: boolean;
}

const historyFile = join(reportsFolder, "shards.jsonl");

/** The runs in this checkout, oldest first. */
export function readHistory(): ShardRun[] {
  const lines = existsSync(historyFile) ? readFileSync(historyFile, "utf8").split("\n").slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line) as ShardRun);
}

export function appendHistory(run: ShardRun): void {
  appendFileSync(historyFile, `${JSON.stringify(run)}\n`);
}

/** The last run of a shard with these inputs and this seed, if all of its tests ran and passed. */
export function findPassedRun(
  history: readonly ShardRun[],
  { name, inputs, seed }: Pick<ShardRun, "name" | "inputs" | "seed">,
): ShardRun | undefined {
  const last = history.findLast((run) => run.name === name && run.inputs === inputs && run.seed === seed);
  return last?.failed === 0 && last.skipped === 0 && !last.wasDisturbed ? last : undefined;
}
