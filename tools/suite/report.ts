import { relative } from "node:path";
import { root } from "../workspace.ts";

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
  readonly message?: string;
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
  const brokenFiles = report.testResults.filter(failedOutsideTests);
  const failed = report.numFailedTests + brokenFiles.length;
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

/** Whether a file did not load, or failed in a hook. */
function failedOutsideTests({ status, assertionResults }: FileReport): boolean {
  return status === "failed" && assertionResults.every((test) => test.status !== "failed");
}

function failuresOf(file: FileReport): readonly string[] {
  const { name, message, assertionResults } = file;
  if (failedOutsideTests(file)) return [`${name} (${message || "did not load"})`];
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
