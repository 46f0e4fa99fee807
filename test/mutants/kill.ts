import { fileURLToPath } from "node:url";
import { run } from "../../tools/run.ts";
import { tierOf } from "../../tools/suite/tiers.ts";
import { type Check, type Finding, processTimeoutMs as deadlineMs, runChecks } from "../simulation/checks.ts";
import { profiles, seedsOf } from "../simulation/seed-profiles.ts";
import type { Mutant, SeedKiller, TestKiller } from "./mutant.ts";
import { mutants } from "./registry/index.ts";
import { environmentOf } from "./rewriting.ts";
import type { SeedCache } from "./seed-cache.ts";
import { type TestResults, TestServer } from "./test-server.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** How many seeds a mutant must survive by default. A seed with clients takes several times as long. */
export const defaultSearchSeeds = { simulator: 1_000, "client-simulation": 200 } as const;

/** How a mutant was detected. */
export interface Kill {
  /** The invariant or test that failed. */
  readonly failure: string;
  /** The seed that killed it, and how many seeds of its profile a search runs to get there. */
  readonly found?: { readonly seed: number; readonly seedsNeeded: number };
}

/** Runs the killers of mutants. A test or seed runs once on the unmodified source, however many mutants it kills. */
export class MutantRunner {
  readonly #cache: SeedCache;
  readonly #searchSeeds: number | undefined;
  readonly #testBaselines = new Map<string, Promise<TestResults>>();
  readonly #idleServers: TestServer[] = [];
  readonly #checkBaselines = new Map<string, Promise<Finding[]>>();

  constructor(cache: SeedCache, searchSeeds?: number) {
    this.#cache = cache;
    this.#searchSeeds = searchSeeds;
  }

  /**
   * Resolves with undefined if the mutant survived. Rejects if the result proves nothing: the mutant fails to load, or its
   * killer also fails on the unmodified source.
   */
  async kill(mutant: Mutant): Promise<Kill | undefined> {
    const { killer } = mutant;
    if (killer.by === "scenario") return await this.#killByTest(mutant, killer);
    if (killer.by === "seeds") return await this.#killBySeeds(mutant, killer);
    const finding = await this.#findFirstViolation(mutant, [killer]);
    return finding && { failure: finding.invariant };
  }

  async #killBySeeds(mutant: Mutant, { profile }: SeedKiller): Promise<Kill | undefined> {
    const checks = seedsOf(profile, this.#searchSeeds ?? defaultSearchSeeds[profiles[profile].by]);
    const cached = this.#cache.get(mutant.name);
    const finding = await this.#findFirstViolation(mutant, [
      ...checks.filter(({ seed }) => seed === cached),
      ...checks,
    ]);
    if (finding === undefined || finding.check.by === "explorer") return undefined;
    const { seed } = finding.check;
    if (seed !== cached) this.#cache.set(mutant.name, seed);
    const seedsNeeded = checks.findIndex((check) => check.seed === seed) + 1;
    return { failure: finding.invariant, found: { seed, seedsNeeded } };
  }

  async #findFirstViolation(mutant: Mutant, checks: readonly Check[]): Promise<Finding | undefined> {
    const [finding] = await runChecks(checks, { env: environmentOf(mutant), findingsMax: 1 });
    if (finding === undefined) return undefined;
    throwIfOutdated(finding.detail);
    const key = JSON.stringify(finding.check);
    const pending = this.#checkBaselines.get(key) ?? runChecks([finding.check]);
    this.#checkBaselines.set(key, pending);
    const [baseline] = await pending;
    if (baseline !== undefined) throw new Error(`the unmodified source fails too: ${JSON.stringify(baseline)}`);
    return finding;
  }

  async #killByTest(mutant: Mutant, { file, test }: TestKiller): Promise<Kill | undefined> {
    // Any other test may start a process, and would fail if that cannot load the mutant.
    if (tierOf(file) !== "memory") await checkMutantLoads(mutant);
    const { passed, failed, errors } = await this.#runTests(file, new RegExp(test), mutant);
    const [failure] = failed;
    if (failure === undefined) {
      if (passed.length > 0) return undefined;
      throw new Error([`no test ran that matches "${test}"`, ...errors].join("\n"));
    }
    throwIfOutdated(errors.join("\n"));
    const baseline = await this.#testBaselines.getOrInsertComputed(file, () => this.#runTests(file, killersIn(file)));
    if (!baseline.passed.includes(failure)) throw new Error(`the test does not pass without it: ${failure}`);
    return { failure };
  }

  async #runTests(file: string, pattern: RegExp, mutant?: Mutant): Promise<TestResults> {
    const server = this.#idleServers.pop() ?? new TestServer();
    try {
      return await server.run(file, pattern, mutant);
    } finally {
      this.#idleServers.push(server);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#idleServers.splice(0).map((server) => server.close()));
  }
}

/** A mutant is not type-checked, so after a renaming it fails for another reason than its bug. */
function throwIfOutdated(errors: string): void {
  const [crash] = /^.* is not (defined|a function)$/m.exec(errors) ?? [];
  if (crash !== undefined) throw new Error(`it uses a name that does not exist: ${crash}`);
}

/** Matches every test of a file that is registered as a killer. */
function killersIn(file: string): RegExp {
  const tests = mutants.flatMap(({ killer }) =>
    killer.by === "scenario" && killer.file === file ? [killer.test] : [],
  );
  return new RegExp(tests.join("|"));
}

async function checkMutantLoads(mutant: Mutant): Promise<void> {
  const script = mutant.rewrites.map(({ file }) => `await import(${JSON.stringify(root + file)});`).join("\n");
  const args = ["--conditions=@quorate/source", "--input-type=module", "--eval", script];
  const { code, output } = await run(process.execPath, args, { deadlineMs, env: environmentOf(mutant) });
  // This program loads, and then kills itself silently for lack of a parent.
  const hasKilledItself = output === "" && mutant.rewrites.every(({ file }) => file.endsWith("/sandbox/child.ts"));
  if (code !== 0 && !hasKilledItself) throw new Error(`it does not load:\n${output}`);
}
