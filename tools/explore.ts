import { Worker } from "node:worker_threads";
import { mapConcurrently } from "@quorate/primitives";
import { runCommand } from "./arguments.ts";
import { readArguments, usage } from "./explore/arguments.ts";
import {
  type ExploreReport,
  type ExploreRun,
  tableHeader,
  hitStatesFlagLimit,
  describeFailure,
  formatRow,
  runs,
  formatCounterexample,
  formatVerdict,
} from "./explore/runs.ts";

// `npm run explore`: model-checks the production protocol code, running each scope in its own thread.

/** The search frontier is held in memory in full. Visited states take only a few bytes each. */
const resourceLimits = { maxOldGenerationSizeMb: 6_000, maxYoungGenerationSizeMb: 64 };

await runCommand("explore", usage, async (args) => {
  const names = runs.map(({ name }) => name);
  const wanted = readArguments(args, names);
  const chosen = runs.filter(({ name }) => wanted.scopes.includes(name));
  if (wanted.list) {
    for (const { name, about, statesMax } of chosen) console.log(`${name}\n  ${about}; at most ${statesMax} states`);
    return 0;
  }
  return exploreAll(chosen, wanted.jobs, wanted.states);
});

async function exploreAll(chosen: readonly ExploreRun[], jobs: number, bound: number | undefined): Promise<number> {
  console.log(tableHeader);
  let states = 0;
  const problems: string[] = [];
  const good: (readonly [run: ExploreRun, isShort: boolean])[] = [];
  const startedAtMs = performance.now();
  await mapConcurrently(chosen, jobs, async (run) => {
    const statesMax = bound ?? run.statesMax;
    const report = await exploreInWorker(run, statesMax);
    console.log(formatRow(run, report, statesMax));
    if (report.exploration.violation !== undefined) console.log(formatCounterexample(run, report.exploration));
    states += report.exploration.states;
    const problem = describeFailure(run, report.exploration, statesMax);
    if (problem === undefined) good.push([run, hitStatesFlagLimit(run, report.exploration, statesMax)]);
    else problems.push(`${run.name}: ${problem}`);
  });
  const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1);
  const verdict = problems.length === 0 ? formatVerdict(good) : `${problems.length} failed`;
  const count = chosen.length === 1 ? "1 scope" : `${chosen.length} scopes`;
  console.log(`${states.toLocaleString("en")} states in ${count}, ${seconds} s: ${verdict}`);
  for (const problem of problems) console.log(problem);
  return problems.length === 0 ? 0 : 1;
}

function exploreInWorker({ name }: ExploreRun, statesMax: number): Promise<ExploreReport> {
  return new Promise((resolve, reject) => {
    const workerData = { name, statesMax };
    const thread = new Worker(new URL("explore/worker.ts", import.meta.url), { workerData, resourceLimits });
    thread.once("error", (error) => reject(new Error(`${name}: ${String(error)}`)));
    thread.once("message", resolve);
    thread.once("exit", (code) =>
      reject(new Error(`${name}: the worker thread exited with code ${code} without a result`)),
    );
  });
}
