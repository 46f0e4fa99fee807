import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** One seed. `lock-simulation` is the replica simulator with a plan in which every transaction takes locks. */
export interface SeedCheck {
  readonly by: "simulator" | "lock-simulation" | "client-simulation";
  readonly seed: number;
}

/** A deterministic run: one seed, or the first states of an explorer scope. */
export type Check = SeedCheck | { readonly by: "explorer"; readonly scope: string; readonly states: number };

/** A violation, and the check that found it. */
export interface Finding {
  readonly check: Check;
  readonly invariant: string;
  readonly detail: string;
}

const script = fileURLToPath(new URL("checks-process.ts", import.meta.url));

/** The young generation is enlarged, because simulations allocate many short-lived objects. */
const nodeFlags = ["--conditions=@quorate/source", "--min-semi-space-size=32"];

/** Only detects a hang. */
export const processTimeoutMs: number = 10 * 60_000;

export function seedRange(by: SeedCheck["by"], from: number, count: number): SeedCheck[] {
  return Array.from({ length: count }, (_, index) => ({ by, seed: from + index }));
}

/** Runs each distinct check in one new process, where simulations are faster than under vitest's module loader. */
export async function runChecks(
  checks: readonly Check[],
  { env = process.env, findingsMax = Infinity }: { env?: NodeJS.ProcessEnv; findingsMax?: number } = {},
): Promise<Finding[]> {
  const distinct = new Set(checks.map((check) => JSON.stringify(check)));
  const args = [...nodeFlags, script, `[${[...distinct].join(",")}]`, String(findingsMax)];
  const options = { env, timeout: processTimeoutMs, maxBuffer: Infinity };
  const { stdout } = await promisify(execFile)(process.execPath, args, options);
  return JSON.parse(stdout.trim().split("\n").at(-1) ?? "") as Finding[];
}
