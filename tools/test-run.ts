import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { run } from "./run.ts";
import { root } from "./workspace.ts";

/** The result of a vitest run. A test file that fails to load, and a run that crashes, count as one failure each. */
export interface TestCount {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** The tests that failed, with their errors, and the files that did not load. */
  readonly failures: readonly string[];
}

/** The part of vitest's JSON report that is counted. */
interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly success: boolean;
  readonly testResults: readonly FileReport[];
}

interface FileReport {
  readonly name: string;
  readonly status: string;
  readonly startTime: number;
  readonly endTime: number;
  readonly assertionResults: readonly TestReport[];
}

interface TestReport {
  readonly fullName: string;
  readonly status: string;
  readonly failureMessages?: readonly string[];
}

const ERROR_LINES_SHOWN = 5;

/**
 * Counts a report of vitest; `text` is undefined if none was written, `code` is the exit code. With `skipsFail`, a
 * skipped test counts as failed.
 */
export function countTests(text: string | undefined, code: number, skipsFail = false): TestCount {
  const broken = { passed: 0, failed: 1, skipped: 0, failures: ["the run as a whole"] };
  if (text === undefined) return broken;
  let report: Report;
  try {
    report = JSON.parse(text);
  } catch {
    return broken;
  }
  const unloaded = report.testResults.filter((file) => file.status === "failed" && file.assertionResults.length === 0);
  const failed = report.numFailedTests + unloaded.length;
  const passed = report.numPassedTests;
  // Errors outside any test, and a run that found no test, count as one failure of the entire run.
  const runFailures = failed === 0 && (code !== 0 || !report.success || passed === 0) ? 1 : 0;
  const failures = runFailures === 1 ? broken.failures : report.testResults.flatMap(failuresOf);
  const skipped = report.numPendingTests + report.numTodoTests;
  if (!skipsFail) return { passed, failed: failed + runFailures, skipped, failures };
  return {
    passed,
    failed: failed + runFailures + skipped,
    skipped: 0,
    failures: [...failures, ...report.testResults.flatMap(skippedTestsOf)],
  };
}

function skippedTestsOf({ name, assertionResults }: FileReport): readonly string[] {
  const skipped = assertionResults.filter(({ status }) => status !== "passed" && status !== "failed");
  return skipped.map(({ fullName }) => `${name}: ${fullName} (skipped, which CI does not allow)`);
}

function failuresOf({ name, status, assertionResults }: FileReport): readonly string[] {
  if (status === "failed" && assertionResults.length === 0) return [`${name} (did not load)`];
  return assertionResults.filter((test) => test.status === "failed").map((test) => `${name}: ${formatFailure(test)}`);
}

/** Includes the start of the error, because the summary may be all that remains of a truncated log. */
function formatFailure({ fullName, failureMessages = [] }: TestReport): string {
  return [fullName, ...(failureMessages[0]?.split("\n", ERROR_LINES_SHOWN) ?? [])].join("\n  ");
}

/** Lists the files of a report whose tests took longest. */
export function formatSlowestFiles(text: string, count: number): string {
  return (JSON.parse(text) as Report).testResults
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1_000 }))
    .toSorted((one, other) => other.seconds - one.seconds)
    .slice(0, count)
    .map(({ name, seconds }) => `${seconds.toFixed(1).padStart(8)} s  ${relative(root, name)}`)
    .join("\n");
}

/** One vitest process, which runs these projects of vitest.config.ts. */
interface VitestRun {
  readonly projects: readonly string[];
  readonly deadlineMs: number;
  readonly niceness?: number;
}

/** Ends a hung run. It is what the CI job's 90 minutes leave after the quick suite. */
const longDeadlineMs = 82 * 60_000;

/** The processes of a suite run concurrently. */
const suites = {
  quick: [{ projects: ["unit", "unit-isolated", "cluster"], deadlineMs: 20 * 60_000 }],
  long: [
    { projects: ["long-unit", "long-unit-isolated", "long-cluster"], deadlineMs: longDeadlineMs },
    // A tenth of the normal CPU share. With less, vitest could time out while it starts a worker.
    { projects: ["long-background"], deadlineMs: longDeadlineMs, niceness: 10 },
    { projects: ["long-install"], deadlineMs: longDeadlineMs },
  ],
} satisfies Record<string, readonly VitestRun[]>;

const SLOWEST_SHOWN = 20;

/** Runs a suite with this seed, printing a line for each file as it ends, and counts its tests. */
export async function runTests(suite: keyof typeof suites, seed: number): Promise<TestCount> {
  const counts = await Promise.all(suites[suite].map((one) => runVitest(one, seed)));
  return counts.reduce((sum, count) => ({
    passed: sum.passed + count.passed,
    failed: sum.failed + count.failed,
    skipped: sum.skipped + count.skipped,
    failures: [...sum.failures, ...count.failures],
  }));
}

async function runVitest({ projects, ...limits }: VitestRun, seed: number): Promise<TestCount> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-tests-"));
  const file = join(folder, "report.json");
  const reporting = [
    "--reporter=default",
    "--silent=passed-only",
    "--slowTestThreshold=20000",
    "--reporter=json",
    `--outputFile.json=${file}`,
  ];
  try {
    const { code } = await run(
      join(root, "node_modules/.bin/vitest"),
      ["run", "--allowOnly=false", ...projects.map((name) => `--project=${name}`), ...reporting],
      {
        ...limits,
        // Nodes start hundreds of times, and the compile cache avoids recompiling their code after the first start.
        env: { NODE_COMPILE_CACHE: join(folder, "compiled"), SEED: String(seed) },
        onOutput: (text) => process.stdout.write(text),
      },
    );
    const report = readReport(file);
    const count = countTests(report, code, process.env["CI"] === "true");
    if (report !== undefined && count.passed > 0) {
      console.log(
        `slowest files of ${projects.join(", ")}, without their setup:\n${formatSlowestFiles(report, SLOWEST_SHOWN)}`,
      );
    }
    return count;
  } finally {
    rmSync(folder, { recursive: true, maxRetries: 5 });
  }
}

function readReport(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}
