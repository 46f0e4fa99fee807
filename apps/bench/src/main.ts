import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readArguments, usage, UsageError } from "./arguments.ts";
import { buildComparison, runComparison } from "./compare/comparison.ts";
import { buildPlan } from "./plan.ts";
import { runPlan } from "./run.ts";
import { stackOf } from "./stack.ts";

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;
const EXIT_INTERRUPTED = 130;

const startedAtMs = performance.now();
const log = (line: string): void => {
  const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1).padStart(7);
  process.stdout.write(`${seconds} s  ${line}\n`);
};

// The result files are still written if stdout is closed.
process.stdout.on("error", () => undefined);
// Exit explicitly, so that the exit handler kills the child processes.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(signal, () => {
    process.stderr.write("interrupted; stopping child processes\n");
    process.exit(EXIT_INTERRUPTED);
  });
}
process.exit(await main(process.argv.slice(2)));

async function main(argv: readonly string[]): Promise<number> {
  try {
    const given = readArguments(argv);
    if (given === "help") {
      process.stdout.write(usage);
      return 0;
    }
    const plan = given.compare.length > 0 ? buildComparison(given) : buildPlan(given);
    if (given.list) {
      process.stdout.write(plan.cells.map(({ id, title }) => `${id.padEnd(26)} ${title}\n`).join(""));
      return 0;
    }
    const folder = given.results === undefined ? fileURLToPath(new URL("../results", import.meta.url)) : given.results;
    const output = { folder: resolve(folder), log };
    const failedCells = await ("systems" in plan ? runComparison(plan, output) : runPlan(plan, output));
    if (failedCells.length === 0) return 0;
    process.stderr.write(`bench: these cells failed and were not measured: ${failedCells.join(", ")}\n`);
    return EXIT_FAILED;
  } catch (error) {
    if (error instanceof UsageError) {
      process.stderr.write(`bench: ${error.message}\n\n${usage}`);
      return EXIT_USAGE;
    }
    process.stderr.write(`bench: ${stackOf(error)}\n`);
    return EXIT_FAILED;
  }
}
