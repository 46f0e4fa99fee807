import { mkdirSync, writeFileSync } from "node:fs";
import { cleanUpOnSignals } from "@quorate/harness";
import { mapConcurrently, messageOf } from "@quorate/primitives";
import { runCommand } from "../../tools/arguments.ts";
import { profiles, quickSeeds } from "../simulation/seed-profiles.ts";
import { readArguments, usage } from "./arguments.ts";
import { MutantRunner } from "./kill.ts";
import type { Killer, Mutant } from "./mutant.ts";
import { SeedCache } from "./seed-cache.ts";

const reports = new URL("../../reports/", import.meta.url);

/** A `late` mutant is killed too, but only by a longer search than it should need. */
type Result = readonly [verdict: "killed" | "late" | "SURVIVED" | "BROKEN", detail: string];

function describeKiller(killer: Killer): string {
  if (killer.by === "scenario") return killer.file;
  if (killer.by === "explorer") return `${killer.states} states of ${killer.scope}`;
  return `seeds of ${killer.profile}`;
}

async function runMutant(runner: MutantRunner, mutant: Mutant): Promise<Result> {
  const { killer } = mutant;
  try {
    const kill = await runner.kill(mutant);
    if (kill === undefined) return ["SURVIVED", killer.by === "seeds" ? "--search N tries more seeds" : ""];
    if (kill.found === undefined || killer.by !== "seeds") return ["killed", kill.failure];
    const { seed, seedsNeeded } = kill.found;
    const isLate = seedsNeeded > Math.min(quickSeeds, profiles[killer.profile].inGate);
    return [isLate ? "late" : "killed", `seed ${seed}, number ${seedsNeeded} of the profile: ${kill.failure}`];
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
  await using runner = new MutantRunner(new SeedCache(), search);
  const results = new Map<Mutant, Result>();
  await mapConcurrently(chosen, jobs, async (mutant) => {
    const startedAtMs = performance.now();
    const [verdict, detail] = await runMutant(runner, mutant);
    const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(1);
    console.log(`${verdict.padEnd(8)} ${mutant.name} (${describeKiller(mutant.killer)}, ${seconds} s) ${detail}`);
    results.set(mutant, [verdict, detail]);
  });
  const namesWith = (verdict: Result[0]): string[] =>
    chosen.filter((mutant) => results.get(mutant)?.[0] === verdict).map(({ name }) => name);
  const late = namesWith("late");
  if (late.length > 0) console.log(`these need a scripted test or a narrower profile: ${late.join(", ")}`);
  const killed = namesWith("killed").length + late.length;
  const summary = `${killed} of ${chosen.length} mutants killed (SEED=${seed})`;
  console.log(summary);
  writeReport(summary, results);
  return killed === chosen.length ? 0 : 1;
});
