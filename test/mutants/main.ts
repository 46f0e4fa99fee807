import { mkdirSync, writeFileSync } from "node:fs";
import { cleanUpOnSignals } from "@quorate/harness";
import { mapConcurrently, messageOf } from "@quorate/primitives";
import { runCommand } from "../../tools/arguments.ts";
import { readArguments, usage } from "./arguments.ts";
import { MutantRunner, searchSeed } from "./kill.ts";
import type { Killer, Mutant } from "./mutant.ts";

const reports = new URL("../../reports/", import.meta.url);

type Result = readonly [verdict: "killed" | "STALE" | "SURVIVED" | "BROKEN", detail: string];

function describeKiller(killer: Killer): string {
  if (killer.by === "scenario") return killer.file;
  if (killer.by === "explorer") return `${killer.states} states of ${killer.scope}`;
  return `${killer.by} seed ${killer.seed}`;
}

async function runMutant(runner: MutantRunner, mutant: Mutant, search: number): Promise<Result> {
  try {
    const failure = await runner.kill(mutant);
    if (failure !== undefined) return ["killed", failure];
    const found = await searchSeed(mutant, search);
    if (found !== undefined) return ["STALE", `pin ${describeKiller(found.check)} instead: ${found.invariant}`];
    return ["SURVIVED", "seed" in mutant.killer ? `look for another seed with --search ${search + 3_000}` : ""];
  } catch (error) {
    return ["BROKEN", messageOf(error)];
  }
}

function writeReport(summary: string, results: ReadonlyMap<Mutant, Result>): void {
  const head = ["Mutant", "Rule", "Bug", "Killer", "Result", "Detail"];
  const rows = [head, head.map(() => "---")];
  for (const [{ name, rule, breaks, killer }, result] of results) {
    rows.push([name, rule, breaks, describeKiller(killer), ...result]);
  }
  const lines = rows.map((row) => row.map((cell) => cell.replaceAll("|", "\\|").replaceAll("\n", " ")).join(" | "));
  mkdirSync(reports, { recursive: true });
  writeFileSync(new URL("mutants.md", reports), `# ${summary}\n\n${lines.map((line) => `| ${line} |\n`).join("")}`);
}

cleanUpOnSignals();
await runCommand("mutants", usage, async (args) => {
  const { chosen, seed, search, jobs } = readArguments(args, process.env["SEED"]);
  // A test must use the same seed with and without the mutant, even for SEED=random.
  process.env["SEED"] = String(seed);
  const runner = new MutantRunner(chosen);
  const results = new Map<Mutant, Result>();
  await mapConcurrently(chosen, jobs, async (mutant) => {
    const startedAtMs = performance.now();
    const [verdict, detail] = await runMutant(runner, mutant, search);
    const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    console.log(`${verdict.padEnd(8)} ${mutant.name} (${describeKiller(mutant.killer)}, ${seconds} s) ${detail}`);
    results.set(mutant, [verdict, detail]);
  });
  const killed = [...results.values()].filter(([verdict]) => verdict === "killed").length;
  const summary = `${killed} of ${chosen.length} mutants killed (SEED=${seed})`;
  console.log(summary);
  writeReport(summary, results);
  return killed === chosen.length ? 0 : 1;
});
