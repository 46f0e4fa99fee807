import { join } from "node:path";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";

/** One seed of the replica simulator, or of the simulation with clients. */
export interface SeedCheck {
  readonly by: "simulator" | "client-simulation";
  readonly seed: number;
  /** Fields that replace those of the seed's plan. Only the replica simulator reads them. */
  readonly plan?: Readonly<Record<string, unknown>>;
}

/** The first states of an explorer scope. */
export interface ExplorerCheck {
  readonly by: "explorer";
  readonly scope: string;
  readonly states: number;
}

/** A deterministic run. */
export type Check = SeedCheck | ExplorerCheck;

/** A violation, and the check that found it. */
export interface Finding {
  readonly check: Check;
  readonly invariant: string;
  readonly detail: string;
}

const script = join(import.meta.dirname, "checks-process.ts");

const nodeFlags = [
  "--conditions=@quorate/source",
  // Simulations allocate many short-lived objects.
  "--min-semi-space-size=32",
  "--initial-old-space-size=256",
  "--no-allocation-site-pretenuring",
  // Other processes use the remaining cores, so V8's helper threads are not free.
  "--single-threaded-gc",
  "--invocation-count-for-turbofan=40000",
];

/** Only detects a hang. */
export const processTimeoutMs: number = 10 * 60_000;

/** Extends the timeout of a long search. */
const timeoutMsPerCheck = 2_000;

/**
 * Runs each distinct check, in order, in one new process, where simulations are faster than under vitest's module loader.
 * Stops at `findingsMax` findings.
 */
export async function runChecks(
  checks: readonly Check[],
  { env = {}, findingsMax = Infinity }: { env?: NodeJS.ProcessEnv; findingsMax?: number } = {},
): Promise<Finding[]> {
  const distinct = new Set(checks.map((check) => JSON.stringify(check)));
  const { code, stdout, output } = await run(process.execPath, [...nodeFlags, script, String(findingsMax)], {
    input: `[${[...distinct].join(",")}]`,
    env: { NODE_COMPILE_CACHE: join(root, "node_modules/.cache/compiled"), ...env },
    deadlineMs: processTimeoutMs + distinct.size * timeoutMsPerCheck,
  });
  if (code !== 0) throw new Error(`the simulation exited with ${code}:\n${output}`);
  return JSON.parse(stdout.trim().split("\n").at(-1) ?? "") as Finding[];
}
