import { cleanUpOnSignals } from "../../packages/harness/src/cleanup.ts";
import { UsageError, parseFlags, parseIntegerFlag, runCommand } from "../../tools/arguments.ts";
import { formatFailure, formatSummary } from "./report.ts";
import { type RunOptions, type SeedResult, runSeed } from "./run.ts";
import { disruptions } from "./steps.ts";

// The npm script gives this process a small young generation, which frees the buffers of large values sooner.

const usage = `usage: npm run store-model -- [options]

Runs random operations on the LevelDB store, and compares every result with a model.

  --seed N              the first seed (default: 1)
  --seeds N             the number of seeds (default: 1 with --seed, otherwise 100)
  --step NAME           use only this fault or restart, such as "flip a bit and compact"
  --trace               print each step, and the tables after it`;

async function main(args: readonly string[]): Promise<number> {
  const flags = parseFlags(args, {
    seed: { type: "string" },
    seeds: { type: "string" },
    step: { type: "string" },
    trace: { type: "boolean" },
  });
  const first = parseIntegerFlag("--seed", flags.seed ?? "1", 0, 2 ** 32 - 1);
  const count = parseIntegerFlag("--seeds", flags.seeds ?? (flags.seed === undefined ? "100" : "1"), 1);
  const disruption = disruptions.find(({ name }) => name === flags.step);
  if (flags.step !== undefined && disruption === undefined) {
    const names = disruptions.map(({ name }) => JSON.stringify(name)).join(", ");
    throw new UsageError(`--step must be one of ${names}, got ${JSON.stringify(flags.step)}`);
  }
  const options: RunOptions = { disruption, trace: flags.trace === true ? console.log : undefined };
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
