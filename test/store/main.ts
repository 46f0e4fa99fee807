import { cleanUpOnSignals } from "../../packages/harness/src/cleanup.ts";
import { parseFlags, parseIntegerFlag, runCommand } from "../../tools/arguments.ts";
import { formatFailure, formatSummary } from "./report.ts";
import { type RunOptions, type SeedResult, runSeed } from "./run.ts";
import { currentStore, loadReleasedStore } from "./subject.ts";

// The npm script gives this process a small young generation, which frees the buffers of large values sooner.

const usage = `usage: npm run store-model -- [options]

Runs random operations on the LevelDB store, and compares every result with a model.

  --seed N              the first seed (default: 1)
  --seeds N             the number of seeds (default: 1 with --seed, otherwise 100)
  --release VERSION     test the store of a release in test/released, from 0.6.0 on
  --no-unreadable-logs  never hide a log from LevelDB while it opens
  --trace               print each step, and the tables after it`;

async function main(args: readonly string[]): Promise<number> {
  const flags = parseFlags(args, {
    seed: { type: "string" },
    seeds: { type: "string" },
    release: { type: "string" },
    "no-unreadable-logs": { type: "boolean" },
    trace: { type: "boolean" },
  });
  const first = parseIntegerFlag("--seed", flags.seed ?? "1", 0, 2 ** 32 - 1);
  const count = parseIntegerFlag("--seeds", flags.seeds ?? (flags.seed === undefined ? "100" : "1"), 1);
  const options: RunOptions = {
    subject: flags.release === undefined ? currentStore : await loadReleasedStore(flags.release),
    hasUnreadableLogs: flags["no-unreadable-logs"] !== true,
    trace: flags.trace === true ? console.log : undefined,
  };
  const results: SeedResult[] = [];
  for (let seed = first; seed < first + count; seed++) {
    const result = await runSeed(seed, options);
    results.push(result);
    if (result.failure !== undefined) console.log(formatFailure(result, options));
    if (results.length % 100 === 0) console.log(`${results.length} of ${count} seeds done`);
  }
  console.log(formatSummary(results));
  return results.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

cleanUpOnSignals();
await runCommand("store-model", usage, main);
process.exit();
