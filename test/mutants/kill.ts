import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { KillResult } from "./hunt.ts";
import type { Mutant } from "./mutant.ts";
import { mutantVariable } from "./rewriting.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const preload = fileURLToPath(new URL("preload.ts", import.meta.url));
const hunt = fileURLToPath(new URL("hunt.ts", import.meta.url));
const vitest = fileURLToPath(new URL("../../node_modules/.bin/vitest", import.meta.url));

/** The timeout of each child process. */
const deadlineMs = 10 * 60_000;

interface ProcessResult {
  readonly code: number | null;
  readonly output: string;
}

/**
 * Runs the check that should detect a mutant, in a separate process. Rejects if the mutant fails to load, because that
 * proves nothing about the tests, or if the check also fails on the unmodified source.
 */
export async function killMutant(mutant: Mutant): Promise<KillResult> {
  const { killer } = mutant;
  switch (killer.by) {
    case "simulator":
    case "lock-simulation":
    case "etcd-simulation":
    case "client-simulation": {
      const end = await runSearch(mutant, [killer.by, "1", String(killer.seeds)]);
      const seed = String(end.effort);
      return end.killed ? confirmAgainstOriginal(end, [killer.by, seed, seed]) : end;
    }
    case "explorer": {
      const end = await runSearch(mutant, ["explorer", killer.scope, String(killer.states)]);
      return end.killed ? confirmAgainstOriginal(end, ["explorer", killer.scope, String(end.effort)]) : end;
    }
    case "scenario":
      return runKillerTests(
        mutant,
        ["run", killer.file, "--testNamePattern", killer.test, "--reporter=dot"],
        killer.test,
      );
  }
}

async function confirmAgainstOriginal(end: KillResult, args: readonly string[]): Promise<KillResult> {
  const original = await runSearch(undefined, args);
  if (!original.killed) return end;
  throw new Error(`the shipped source breaks too (${original.what}): mend it first`);
}

async function runKillerTests(mutant: Mutant, args: readonly string[], what: string): Promise<KillResult> {
  await checkMutantLoads(mutant);
  const baseline = await runProcess(vitest, args, undefined);
  if (baseline.code !== 0 || !/Tests\s+\d+ passed/.test(baseline.output)) {
    throw new Error(`the tests that are to kill it do not pass without it:\n${baseline.output}`);
  }
  const { code, output } = await runProcess(vitest, args, mutant);
  return { killed: code !== 0 && /Tests\s+\d+ failed/.test(output), effort: 1, what };
}

async function runSearch(mutant: Mutant | undefined, args: readonly string[]): Promise<KillResult> {
  const { code, output } = await runProcess(process.execPath, [...preloadArguments, hunt, ...args], mutant);
  if (code !== 0) throw new Error(`the hunt ended with ${code}:\n${output}`);
  return JSON.parse(output.trim().split("\n").at(-1) ?? "") as KillResult;
}

async function checkMutantLoads(mutant: Mutant): Promise<void> {
  const files = [...new Set(mutant.rewrites.map(({ file }) => `${root}${file}`))];
  const script = files.map((file) => `await import(${JSON.stringify(file)});`).join("\n");
  const { code, output } = await runProcess(
    process.execPath,
    [...preloadArguments, "--input-type=module", "--eval", script],
    mutant,
  );
  if (code !== 0) throw new Error(`it does not load:\n${output}`);
}

const preloadArguments = ["--conditions=@quorate/source", "--import", preload];

function runProcess(command: string, args: readonly string[], mutant: Mutant | undefined): Promise<ProcessResult> {
  return new Promise((resolve, reject) => {
    // Some tests spawn child processes, which must load the mutant too.
    const preloaded = mutant !== undefined && command === vitest ? { NODE_OPTIONS: `--import=${preload}` } : {};
    const env = { ...process.env, ...preloaded, [mutantVariable]: mutant?.name, NO_COLOR: "1" };
    const child = spawn(command, args, { cwd: root, env, stdio: ["ignore", "pipe", "pipe"], timeout: deadlineMs });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        output += text;
      });
    }
    child.on("error", reject).on("close", (code) => resolve({ code, output }));
  });
}
