import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { type RunResult, run } from "../../tools/run.ts";
import {
  type Check,
  type Finding,
  processTimeoutMs as deadlineMs,
  runChecks,
  seedRange,
} from "../simulation/checks.ts";
import type { Mutant, TestKiller } from "./mutant.ts";
import { mutantVariable } from "./rewriting.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const preload = new URL("preload.ts", import.meta.url).href;
const vitest = `${root}node_modules/.bin/vitest`;

/** Keeps each process of a search within its timeout. */
const seedsPerProcess = 200;

/** The client simulation selects special workloads, such as etcd gateways, by ranges of this many seeds. */
const seedsPerWorkload = 1_000_000;

/** Runs the killers of a set of mutants. A killer runs once on the unmodified source, however many mutants share it. */
export class MutantRunner {
  readonly #checks: readonly Check[];
  readonly #testBaselines = new Map<string, Promise<RunResult>>();
  #checkBaseline: Promise<Finding[]> | undefined;

  constructor(mutants: readonly Mutant[]) {
    this.#checks = mutants.map(({ killer }) => killer).filter((killer) => killer.by !== "scenario");
  }

  /**
   * Resolves with the invariant or test that detected the mutant, or with undefined if it survived. Rejects if the result
   * proves nothing: the mutant fails to load, or its killer also fails on the unmodified source.
   */
  kill(mutant: Mutant): Promise<string | undefined> {
    const { killer } = mutant;
    return killer.by === "scenario" ? this.#killByTest(mutant, killer) : this.#killByCheck(mutant, killer);
  }

  async #killByCheck(mutant: Mutant, killer: Check): Promise<string | undefined> {
    this.#checkBaseline ??= runChecks(this.#checks);
    requireNoViolation((await this.#checkBaseline).filter(({ check }) => isDeepStrictEqual(check, killer)));
    const [finding] = await runChecks([killer], { env: environmentOf(mutant) });
    return finding?.invariant;
  }

  async #killByTest(mutant: Mutant, { file, test }: TestKiller): Promise<string | undefined> {
    const args = ["run", file, `--testNamePattern=${test}`, "--reporter=dot", "--bail=1"];
    const key = `${file} ${test}`;
    const pending = this.#testBaselines.get(key) ?? run(vitest, args, { deadlineMs });
    this.#testBaselines.set(key, pending);
    const baseline = await pending;
    if (baseline.code !== 0 || !/Tests\s+\d+ passed/.test(baseline.output)) {
      throw new Error(`its tests do not pass without it:\n${baseline.output}`);
    }
    await checkMutantLoads(mutant);
    const { code, output } = await run(vitest, args, { deadlineMs, env: environmentOf(mutant) });
    return code !== 0 && /Tests\s+\d+ failed/.test(output) ? test : undefined;
  }
}

/** Finds the lowest of `seeds` seeds that kills a mutant, in the same simulation and workload as its pinned seed. */
export async function searchSeed(mutant: Mutant, seeds: number): Promise<Finding | undefined> {
  const { killer } = mutant;
  if (!("seed" in killer)) return undefined;
  const first = killer.seed - (killer.seed % seedsPerWorkload) + 1;
  for (let done = 0; done < seeds; done += seedsPerProcess) {
    const checks = seedRange(killer.by, first + done, Math.min(seedsPerProcess, seeds - done));
    const [finding] = await runChecks(checks, { env: environmentOf(mutant), findingsMax: 1 });
    if (finding === undefined) continue;
    requireNoViolation(await runChecks([finding.check]));
    return finding;
  }
  return undefined;
}

function requireNoViolation([finding]: readonly Finding[]): void {
  if (finding !== undefined) throw new Error(`the unmodified source fails too: ${JSON.stringify(finding)}`);
}

async function checkMutantLoads(mutant: Mutant): Promise<void> {
  const script = mutant.rewrites.map(({ file }) => `await import(${JSON.stringify(root + file)});`).join("\n");
  const args = ["--conditions=@quorate/source", "--input-type=module", "--eval", script];
  const { code, output } = await run(process.execPath, args, { deadlineMs, env: environmentOf(mutant) });
  if (code !== 0) throw new Error(`it does not load:\n${output}`);
}

/** Uses NODE_OPTIONS, because the child processes of a test must load the mutant too. */
function environmentOf(mutant: Mutant): NodeJS.ProcessEnv {
  return { ...process.env, NODE_OPTIONS: `--import=${preload}`, [mutantVariable]: mutant.name };
}
