import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readArguments, usage, UsageError } from "./arguments.ts";
import { goRequirement } from "./generators/stock.ts";
import { readMachineFacts } from "./report/machine-facts.ts";
import { buildPlan } from "./runner/plan.ts";
import { runPlan } from "./runner/run.ts";
import { stackOf } from "./stack.ts";
import { resolveSystem } from "./systems.ts";

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;
const EXIT_INTERRUPTED = 130;
/** A load average above this means that the machine is busy with other work. */
const BUSY_LOAD = 0.7;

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
    const machine = readMachineFacts();
    const plan = buildPlan(given, machine);
    if (given.list) {
      const cells = plan.suites.flatMap((suite) => suite.cells);
      process.stdout.write(cells.map(({ id, title }) => `${id.padEnd(26)} ${title}\n`).join(""));
      return 0;
    }
    const folder = given.results === undefined ? fileURLToPath(new URL("../results", import.meta.url)) : given.results;
    if (!plan.systems.includes("etcd") && given.compare.length === 0)
      log("etcd is not installed (Debian package: etcd-server); its results are omitted");
    if (machine.go === undefined && given.only.length === 0) log(`${goRequirement}; they are omitted`);
    if (machine.loadBefore > BUSY_LOAD) log(`this machine is busy (load average ${machine.loadBefore.toFixed(1)})`);
    const systems = plan.systems.map((name) => resolveSystem(name, log));
    const failedCells = await runPlan(plan, { systems, machine, folder: resolve(folder), log });
    if (failedCells.length === 0) return 0;
    process.stderr.write(`bench: these cells failed in at least one repetition: ${failedCells.join(", ")}\n`);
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
