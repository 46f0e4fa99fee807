import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { KillResult } from "./hunt.ts";
import { killMutant } from "./kill.ts";
import type { Mutant } from "./mutant.ts";
import { mutantNamed, mutants } from "./registry/index.ts";
import { renderTable } from "./table.ts";

// `npm run mutants` runs the check that should kill each mutant, and writes the results to TABLE.md. Exits with 0 if
// every mutant is killed, with 1 if one survives or cannot be run, and with 64 on a usage error.

const usage = `usage: npm run mutants [-- --only NAME[,NAME...]] [--jobs N]

Without --only all of them are tried. Their rows in test/mutants/TABLE.md are written.`;
const tableFile = new URL("TABLE.md", import.meta.url);
const jobsMax = 64;

interface Arguments {
  readonly chosen: readonly Mutant[];
  readonly jobs: number;
}

/** Parses the command line. Returns undefined for `--help`. */
function readArguments(): Arguments | undefined {
  const { values } = parseArgs({
    options: {
      only: { type: "string", multiple: true },
      jobs: { type: "string", default: "2" },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  if (values.help) return undefined;
  const jobs = Number(values.jobs);
  if (!Number.isSafeInteger(jobs) || jobs < 1 || jobs > jobsMax) {
    throw new Error(`--jobs is ${JSON.stringify(values.jobs)}; give an integer from 1 to ${jobsMax}`);
  }
  const names = values.only?.flatMap((each) => each.split(","));
  return { chosen: names === undefined ? mutants : [...new Set(names)].map(mutantNamed), jobs };
}

/** Tries to kill one mutant and prints the result. Resolves with undefined if the mutant cannot be run. */
async function killAndReport(mutant: Mutant): Promise<KillResult | undefined> {
  const startedAtMs = performance.now();
  try {
    const result = await killMutant(mutant);
    const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1);
    const verdict = result.killed ? "killed  " : "SURVIVED";
    console.log(`${verdict} ${mutant.name} (${mutant.killer.by}, ${result.effort}, ${seconds} s) ${result.what}`);
    return result;
  } catch (error) {
    console.log(`BROKEN   ${mutant.name}: ${error instanceof Error ? error.message : String(error)}`);
    return undefined;
  }
}

async function killAll({ chosen, jobs }: Arguments): Promise<number> {
  const results = new Map<Mutant, KillResult>();
  const waiting = [...chosen];
  const runWorker = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const result = await killAndReport(mutant);
      if (result !== undefined) results.set(mutant, result);
    }
  };
  await Promise.all(Array.from({ length: jobs }, runWorker));
  writeFileSync(tableFile, renderTable(mutants, results, readFileSync(tableFile, "utf8")));
  const killed = [...results.values()].filter((result) => result.killed).length;
  const broken = chosen.length - results.size;
  const rest = broken === 0 ? "" : `, ${broken} could not be tried`;
  console.log(`${killed} mutants killed, ${results.size - killed} survived${rest}`);
  return killed === chosen.length ? 0 : 1;
}

try {
  const args = readArguments();
  if (args === undefined) console.log(usage);
  else process.exitCode = await killAll(args);
} catch (error) {
  console.error(`mutants: ${error instanceof Error ? error.message : String(error)}\n${usage}`);
  process.exitCode = 64;
}
