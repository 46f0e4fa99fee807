import { join } from "node:path";
// Imported from source, because this script runs before the build.
import { cleanUpOnSignals } from "../packages/harness/src/cleanup.ts";
import { mapConcurrently } from "../packages/primitives/src/semaphore.ts";
import { shareTarballs } from "./pack/pack.ts";
import { type RunResult, run, runPnpm } from "./run.ts";
import { chooseSeed } from "./seed.ts";
import { planSuite } from "./suite/plan.ts";
import { type Count, deadlineMs, reportTotal, runGroup } from "./suite/run-group.ts";
import { root } from "./workspace.ts";

// Runs the stages of `npm test`, or with --rest the remaining stages of the gate, and stops at the first that fails.
// Names as arguments select single steps. In the total, each test and each check counts once.

const runTool = (name: string, ...args: string[]) => run(join(root, "node_modules/.bin", name), args, { deadlineMs });
const runScript = (name: string) => run(process.execPath, [join(root, "tools/checks", name)], { deadlineMs });

const checks: Readonly<Record<string, () => Promise<RunResult>>> = {
  build: () => runPnpm(["run", "build"], { deadlineMs }),
  types: () => runTool("tsc", "-p", "tsconfig.test.json"),
  lint: () => runTool("oxlint"),
  format: () => runTool("biome", "format", "--max-diagnostics=200", "."),
  unused: () => runTool("knip", "--no-config-hints"),
  tidy: () => runScript("tidy.ts"),
  generated: () => runScript("generated.ts"),
  packages: () => runScript("packages.ts"),
};

/** The steps of a stage run two at a time. A group of tests is a stage of its own, so nothing runs beside it. */
const firstStages = [["build"], ["lint", "types", "format", "tidy"], ["memory"]];
const remainingStages = [["packages", "unused", "generated"], ["scenarios"], ["io"], ["simulation"], ["smoke"]];

async function runCheck(name: string, body: () => Promise<RunResult>): Promise<Count> {
  const startedAtMs = performance.now();
  const { code, output } = await body();
  const elapsed = `${Math.round((performance.now() - startedAtMs) / 1_000)} s`;
  console.log(code === 0 ? `ok    ${name} (${elapsed})` : `FAIL  ${name} (${elapsed}, exit code ${code})\n${output}`);
  return code === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 };
}

function selectStages(): readonly (readonly string[])[] {
  const names = process.argv.slice(2);
  if (names.length === 0) return firstStages;
  if (names.join() === "--rest") return remainingStages;
  const all = [...firstStages, ...remainingStages];
  const unknown = names.find((name) => !all.flat().includes(name));
  if (unknown === undefined) return all.map((stage) => stage.filter((name) => names.includes(name)));
  console.error("usage: npm test [-- --rest | STEP...]");
  console.error(`step must be one of ${all.flat().join(", ")}, got "${unknown}"`);
  return process.exit(64);
}

const seed = chooseSeed(process.env["SEED"]);
const steps = [
  ...Object.entries(checks).map(([name, body]) => ({ name, run: () => runCheck(name, body) })),
  ...planSuite("gate").map((group) => ({ name: group.name, run: () => runGroup(group, seed) })),
];

cleanUpOnSignals();
shareTarballs();
const counts: Count[] = [];
for (const stage of selectStages()) {
  const selected = stage.flatMap((name) => steps.filter((step) => step.name === name));
  counts.push(...(await mapConcurrently(selected, 2, (step) => step.run())));
  if (counts.some(({ failed }) => failed > 0)) break;
}
reportTotal(counts);
