import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { run } from "./run.ts";
import { loadProgress } from "./simulate/state.ts";
import { root } from "./workspace.ts";

const from = process.env["SEED"] ?? "1";
const seeds = 2_000;
/** The search takes minutes, so on a slow host it can exceed the default timeout without hanging. */
const deadlineMs = 60 * 60_000;

it(`${seeds} simulated clusters violate no invariant`, { timeout: deadlineMs }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-seeds-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "progress.json");
  const command = [join(root, "tools/simulate.ts"), "--from", from, "--seeds", String(seeds), "--resume", file];
  command.push("--jobs", String(availableParallelism()));
  const { code, output } = await run(process.execPath, ["--conditions=@quorate/source", ...command], { deadlineMs });
  expect(code, output).toBe(0);

  const { summary } = loadProgress(file);
  expect(summary.seeds).toBe(seeds);
  expect(summary.operationsMin).toBeGreaterThanOrEqual(100);
  expect(summary.completed).toBeGreaterThanOrEqual(seeds);
  const shareOf = (situation: string) => (summary.situations[situation] ?? 0) / seeds;
  const returned = "a node returned from a long isolation with an unchosen";
  expect(shareOf(`${returned} commit record`)).toBeGreaterThan(0.04);
  expect(shareOf(`${returned} lock`)).toBeGreaterThan(0.02);
  expect(shareOf(`${returned} tombstone`)).toBeGreaterThan(0.003);
  expect(shareOf("a transaction at the size limit was applied")).toBeGreaterThan(0.01);
});
