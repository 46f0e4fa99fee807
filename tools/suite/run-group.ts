import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { run } from "../run.ts";
import { root } from "../workspace.ts";
import type { Group } from "./plan.ts";
import { countTests, formatSlowestFiles } from "./report.ts";

/** Holds the timings of every run, and the logs of the runs that failed. */
export const reportsFolder: string = join(root, "reports");

/** The result of a check or a group of tests. */
export interface Count {
  readonly passed: number;
  readonly failed: number;
}

export interface GroupResult extends Count {
  readonly skipped: number;
  readonly seconds: number;
}

/** Ends a hung command. A check or group takes less than ten minutes on an idle host. */
export const deadlineMs: number = 45 * 60_000;

const slowestShown = 10;

/** Runs the tests of a group once, and prints their progress and a summary. */
export async function runGroup({ name, workers, files }: Group, seed: number): Promise<GroupResult> {
  // Without a file filter, vitest would run every test.
  if (files.length === 0) throw new Error(`no test file belongs to ${name}`);
  mkdirSync(reportsFolder, { recursive: true });
  const base = join(reportsFolder, `${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "")}-${name}`);
  const [reportFile, logFile] = [`${base}.json`, `${base}.log`];
  const reporting = ["--reporter=default", "--reporter=json", `--outputFile.json=${reportFile}`];
  const flags = ["--allowOnly=false", "--silent=passed-only", "--slowTestThreshold=20000", `--maxWorkers=${workers}`];

  console.log(`run   ${name} (${files.length} files, SEED=${seed})`);
  const startedAtMs = performance.now();
  const { code } = await run(join(root, "node_modules/.bin/vitest"), ["run", ...flags, ...reporting, ...files], {
    deadlineMs,
    env: {
      // Nodes start hundreds of times, and the compile cache avoids recompiling their code after the first start.
      NODE_COMPILE_CACHE: join(root, "node_modules/.cache/compiled"),
      SEED: String(seed),
    },
    onOutput(text) {
      process.stdout.write(text);
      appendFileSync(logFile, text);
    },
  });
  const seconds = Math.round((performance.now() - startedAtMs) / 1_000);

  const report = existsSync(reportFile) ? readFileSync(reportFile, "utf8") : undefined;
  const { passed, skipped, ...count } = countTests(report, code, process.env["CI"] === "true");
  const missing = files.filter((file) => report?.includes(JSON.stringify(join(root, file))) === false);
  const failed = count.failed + missing.length;
  const failures = [...count.failures, ...missing.map((file) => `${file} (did not run)`)];
  if (report !== undefined && passed > 0) console.log(`slowest files:\n${formatSlowestFiles(report, slowestShown)}`);
  const summary = `${name} (SEED=${seed}, ${passed} passed, ${failed} failed, ${skipped} skipped, ${seconds} s)`;
  if (failed === 0) {
    rmSync(logFile);
    console.log(`ok    ${summary}`);
  } else {
    console.log([`FAIL  ${summary}`, ...failures, `exit code ${code}, log in ${relative(root, logFile)}`].join("\n"));
  }
  return { passed, failed, skipped, seconds };
}

/** Prints "N passed, N failed", which must be the last line of a suite, and sets the exit code. */
export function reportTotal(counts: readonly Count[]): void {
  const sum = (field: keyof Count): number => counts.reduce((total, count) => total + count[field], 0);
  console.log(`${sum("passed")} passed, ${sum("failed")} failed`);
  process.exitCode = sum("failed") === 0 ? 0 : 1;
}
