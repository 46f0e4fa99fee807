import { join } from "node:path";
import { type Vitest, createVitest } from "vitest/node";
import { root } from "../../tools/workspace.ts";
import { processTimeoutMs } from "../simulation/checks.ts";
import type { Mutant } from "./mutant.ts";
import { environmentOf, rewriteSource } from "./rewriting.ts";

/** The full names of the tests that ran, and every error of the run. */
export interface TestResults {
  readonly passed: readonly string[];
  readonly failed: readonly string[];
  readonly errors: readonly string[];
}

/**
 * Runs one test file at a time, each in a new process. Starting vitest and transforming the sources takes several times
 * as long as a typical killer, so one instance serves many mutants.
 */
export class TestServer {
  readonly #started = this.#start();
  #mutant: Mutant | undefined;

  async #start(): Promise<Vitest> {
    // Loading it reads SEED, which the command must have checked first.
    const { default: configuration } = await import("../../vitest.config.ts");
    const { projects: _, ...common } = configuration.test ?? {};
    const mutation = {
      name: "mutation",
      enforce: "pre",
      transform: (code: string, id: string) => this.#mutant && rewriteSource(this.#mutant, id, code),
    } as const;
    const env = { ...common.env, NODE_COMPILE_CACHE: join(root, "node_modules/.cache/compiled") };
    // Without vitest's cache on disk, no other run can load a mutated module.
    const test = { ...common, env, fsModuleCache: false, reporters: [{}], silent: true };
    return await createVitest({ root, config: false, watch: false }, { ...configuration, plugins: [mutation], test });
  }

  /** Runs the tests whose names match `pattern`. With a mutant, stops at the first failure. */
  async run(file: string, pattern: RegExp, mutant?: Mutant): Promise<TestResults> {
    const vitest = await this.#started;
    const project = vitest.getRootProject();
    const rewritten = [this.#mutant, mutant].flatMap((each) => each?.rewrites ?? []);
    for (const rewrite of rewritten) vitest.invalidateFile(join(root, rewrite.file));
    this.#mutant = mutant;
    project.config.env = { ...project.config.env, ...environmentOf(mutant) };
    project.config.bail = mutant === undefined ? 0 : 1;
    const specification = project.createSpecification(join(root, file), { testNamePattern: pattern });
    // The first cancellation waits for the running test, and the second kills its process.
    using _deadline = setInterval(() => void vitest.cancelCurrentRun("keyboard-input"), processTimeoutMs / 2);
    vitest.state.filesMap.clear();
    const { testModules, unhandledErrors } = await vitest.runTestSpecifications([specification]);
    const tests = testModules.flatMap(({ children }) => [...children.allTests()]);
    const namesOf = (state: "passed" | "failed"): string[] =>
      tests.filter((test) => test.result().state === state).map(({ fullName }) => fullName);
    const errors = [
      ...tests.flatMap((test) => test.result().errors ?? []),
      ...testModules.flatMap((module) => module.errors()),
      ...(unhandledErrors as Error[]),
    ].map(({ name, message }) => `${name}: ${message}`);
    return { passed: namesOf("passed"), failed: namesOf("failed"), errors };
  }

  async close(): Promise<void> {
    await (await this.#started).close();
  }
}
