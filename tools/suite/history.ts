import { createHash } from "node:crypto";
import { appendFileSync, existsSync, lstatSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { captureOutput } from "../run.ts";
import { root } from "../workspace.ts";
import { type GroupResult, reportsFolder } from "./run-group.ts";

/** One run of a shard. */
export interface ShardRun extends GroupResult {
  readonly name: string;
  readonly seed: number;
  /** The result of {@link identifySource} when the run started. */
  readonly source: string;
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

/** The last run of a shard on this source and seed, if all of its tests ran and passed. */
export function findPassedRun(
  history: readonly ShardRun[],
  { name, source, seed }: Pick<ShardRun, "name" | "source" | "seed">,
): ShardRun | undefined {
  const last = history.findLast((run) => run.name === name && run.source === source && run.seed === seed);
  return last?.failed === 0 && last.skipped === 0 ? last : undefined;
}

/** The commit, followed by a hash of the uncommitted changes if there are any. */
export async function identifySource(): Promise<string> {
  const git = (...args: readonly string[]): Promise<string> => captureOutput("git", args);
  const isFile = (path: string): boolean => lstatSync(join(root, path)).isFile();
  const commit = (await git("rev-parse", "--short=12", "HEAD")).trim();
  const untracked = (await git("ls-files", "-z", "--others", "--exclude-standard")).split("\0").filter(isFile);
  const changes = (await git("diff", "HEAD")) + untracked.join() + (await git("hash-object", "--", ...untracked));
  return changes === "" ? commit : `${commit}+${createHash("sha256").update(changes).digest("hex").slice(0, 12)}`;
}
