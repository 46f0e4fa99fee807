import { type Plugin, type TestProjectConfiguration, defineConfig } from "vitest/config";
import { chosenMutant, rewriteSource } from "./test/mutants/rewriting.ts";
import { chooseSeed } from "./tools/seed.ts";
import { backgroundFiles, findIsolatedFiles, installFiles, SlowFirstSequencer } from "./tools/test-schedule.ts";

// Workspace packages resolve to their sources, so only tests that use the built program need a build.
const conditions = ["@quorate/source", "module", "node", "development|production"];

// Mutation testing: QUORATE_MUTANT names a mutant in the registry, whose sources are loaded instead of the real ones.
const mutant = chosenMutant();
const mutation: Plugin = {
  name: "mutation",
  enforce: "pre",
  transform: (code, id) => mutant && rewriteSource(mutant, id, code),
};

// This file is loaded once per project; writing the seed back makes all of them agree on a random one.
process.env["SEED"] = String(chooseSeed(process.env["SEED"]));

// The deployment tests in test/rehearsal need a dedicated machine, and have their own configuration.
const excluded = ["**/node_modules/**", "**/dist/**", "test/rehearsal/**"];

const unit = ["{packages,apps,examples,tools,protos,deploy}/**/*.test.ts"];

/** The tests of `npm run test:long`: slow ones, and those that need root or a system package. */
const longUnit = ["{packages,apps,examples,tools,protos,deploy}/**/*.long.test.ts"];
const longCluster = ["test/**/*.long.test.ts", "test/{browser,chaos,cluster,consume,log}/**/*.test.ts"];
const long = [...longUnit, ...longCluster];

/** One worker per core: by default vitest leaves one core free, and many tests wait for timers. */
const units = { maxWorkers: "100%", testTimeout: 60_000, hookTimeout: 60_000, sequence: { groupOrder: 0 } };

/** Most files share a process, which loads and optimizes their common modules once. That halves the CPU time. */
function unitProjects(name: string, include: string[], exclude: readonly string[]): TestProjectConfiguration[] {
  const isolated = findIsolatedFiles(include);
  return [
    { extends: true, test: { name, include, exclude: [...exclude, ...isolated], isolate: false, ...units } },
    { extends: true, test: { name: `${name}-isolated`, include: isolated, exclude: [...exclude], ...units } },
  ];
}

/** Tests with real processes spend half their time waiting, so two files run concurrently, after all other tests. */
const realProcesses = {
  testTimeout: 120_000,
  hookTimeout: 120_000,
  maxWorkers: 2,
  // Each concurrent test of a file starts several nodes of its own.
  maxConcurrency: 2,
  sequence: { groupOrder: 1 },
};

/** A background test gets little CPU time while other tests are busy, so its duration says nothing about it. */
const background = { maxWorkers: 1, testTimeout: 3_600_000, hookTimeout: 3_600_000, sequence: { groupOrder: 2 } };

export default defineConfig({
  plugins: mutant === undefined ? [] : [mutation],
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // The module cache is off for mutants, so that mutated code is never reused as production code.
    fsModuleCache: mutant === undefined,
    exclude: excluded,
    execArgv: ["--conditions=@quorate/source"],
    sequence: { sequencer: SlowFirstSequencer },
    pool: "forks",
    teardownTimeout: 5_000,
    setupFiles: ["tools/test-setup.ts"],
    env: { SEED: process.env["SEED"] },
    expect: { poll: { timeout: 30_000 } },
    projects: [
      ...unitProjects("unit", unit, long),
      { extends: true, test: { name: "cluster", include: ["test/**/*.test.ts"], exclude: long, ...realProcesses } },
      ...unitProjects("long-unit", longUnit, backgroundFiles),
      {
        extends: true,
        test: {
          name: "long-cluster",
          include: longCluster,
          exclude: [...backgroundFiles, ...installFiles],
          ...realProcesses,
        },
      },
      { extends: true, test: { name: "long-background", include: [...backgroundFiles], ...background } },
      { extends: true, test: { name: "long-install", include: [...installFiles], ...background } },
    ],
  },
});
