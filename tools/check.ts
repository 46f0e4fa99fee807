import { join } from "node:path";
import { parseArgs } from "node:util";
// Imported from source, because this script runs before the build.
import { mapConcurrently } from "../packages/primitives/src/semaphore.ts";
import { type RunResult, killAll, run, runPnpm } from "./run.ts";
import { chooseSeed } from "./seed.ts";
import { runTests } from "./test-run.ts";
import { root } from "./workspace.ts";

// Runs the checks and tests of `npm test`, or with --long those of `npm run test:long`. Names as arguments select some of
// them. The last line of stdout is "N passed, N failed", where each test and each check counts once.

process.chdir(root);
const deadlineInMinutes = (count: number): { readonly deadlineMs: number } => ({ deadlineMs: count * 60_000 });
const binPath = (name: string): string => join(root, "node_modules/.bin", name);
const createScriptCheck = (name: string) => (): Promise<RunResult> =>
  run(process.execPath, [join(root, "tools", name)], deadlineInMinutes(8));

const checks: Readonly<Record<string, () => Promise<RunResult>>> = {
  types: () => run(binPath("tsc"), ["-p", "tsconfig.test.json"], deadlineInMinutes(3)),
  lint: () => run(binPath("oxlint"), [], deadlineInMinutes(3)),
  format: () => run(binPath("biome"), ["format", "--max-diagnostics=200", "."], deadlineInMinutes(3)),
  unused: () => run(binPath("knip"), ["--no-config-hints"], deadlineInMinutes(3)),
  tidy: createScriptCheck("checks/tidy.ts"),
  generated: createScriptCheck("checks/generated.ts"),
  packages: createScriptCheck("checks/packages.ts"),
};

const longChecks = new Set(["unused", "generated", "packages"]);

const { values, positionals: selected } = parseArgs({ allowPositionals: true, options: { long: { type: "boolean" } } });
const isLong = values.long === true;
const seed = chooseSeed(process.env["SEED"]);

interface Count {
  readonly passed: number;
  readonly failed: number;
}

function formatElapsed(startedAtMs: number): string {
  return `${((performance.now() - startedAtMs) / 1000).toFixed(1)} s`;
}

async function runCheck(name: string, body: () => Promise<RunResult>): Promise<Count> {
  const startedAtMs = performance.now();
  const { code, output } = await body();
  if (code === 0) {
    console.log(`ok    ${name} (${formatElapsed(startedAtMs)})`);
    return { passed: 1, failed: 0 };
  }
  console.log(`FAIL  ${name} (${formatElapsed(startedAtMs)}, exit code ${code})\n${output}`);
  return { passed: 0, failed: 1 };
}

async function runTestSuite(): Promise<Count> {
  const startedAtMs = performance.now();
  console.log(`run   tests (SEED=${seed})`);
  const { passed, failed, skipped, failures } = await runTests(isLong ? "long" : "quick", seed);
  const summary = `tests (SEED=${seed}, ${passed} passed, ${failed} failed, ${skipped} skipped, ${formatElapsed(startedAtMs)})`;
  console.log(failed === 0 ? `ok    ${summary}` : `FAIL  ${summary}\n${failures.join("\n")}`);
  return { passed, failed };
}

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => {
    killAll();
    process.exit(signal === "SIGINT" ? 130 : 143);
  });
}

const unknown = selected.filter((name) => !["build", "tests"].includes(name) && !(name in checks));
if (unknown.length > 0) {
  console.error(`unknown check ${unknown.join(", ")}; there are build, ${Object.keys(checks).join(", ")}, tests`);
  process.exit(64);
}
const isInSuite = (name: string): boolean => !(name in checks) || longChecks.has(name) === isLong;
const isSelected = (name: string): boolean => (selected.length === 0 ? isInSuite(name) : selected.includes(name));

const selectedChecks = Object.entries(checks).filter(([name]) => isSelected(name));
const counts = [
  // Build first, because the tests and half of the checks need its output.
  ...(isSelected("build") ? [await runCheck("build", () => runPnpm(["run", "build"], deadlineInMinutes(5)))] : []),
  ...(await mapConcurrently(selectedChecks, 2, ([name, body]) => runCheck(name, body))),
  // The tests do not run in parallel with the checks, because many of them wait for real processes.
  ...(isSelected("tests") ? [await runTestSuite()] : []),
];
const passed = counts.reduce((sum, count) => sum + count.passed, 0);
const failed = counts.reduce((sum, count) => sum + count.failed, 0);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
