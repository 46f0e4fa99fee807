import { type TestProjectConfiguration, defineConfig } from "vitest/config";
import { hangMs } from "./packages/harness/src/wait.ts";
import { chooseSeed } from "./tools/seed.ts";
import { findTestFiles, isIsolated, type Tier, tierOf } from "./tools/suite/tiers.ts";

// Workspace packages resolve to their sources, so only tests that use the built program need a build.
const conditions = ["@quorate/source", "module", "node", "development|production"];

// Writing the seed back makes all projects and child processes agree on a random one.
process.env["SEED"] = String(chooseSeed(process.env["SEED"]));

const files = findTestFiles();
const filesOf = (tier: Tier): string[] => files.filter((file) => tierOf(file) === tier);

/** Most files share a process, which loads and optimizes their common modules once. That halves the CPU time. */
function inProcessProjects(tier: Tier): TestProjectConfiguration[] {
  const { shared = [], isolated = [] } = Object.groupBy(filesOf(tier), (file) =>
    isIsolated(file) ? "isolated" : "shared",
  );
  return [
    { extends: true, test: { name: tier, include: shared, isolate: false } },
    { extends: true, test: { name: `${tier}-isolated`, include: isolated } },
  ];
}

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    fsModuleCache: true,
    execArgv: ["--conditions=@quorate/source"],
    pool: "forks",
    teardownTimeout: 5_000,
    setupFiles: ["tools/suite/setup.ts"],
    env: { SEED: process.env["SEED"] },
    // Longer than any wait inside a test, so that a failure names the condition.
    testTimeout: 4 * hangMs,
    hookTimeout: 10 * hangMs,
    projects: [
      ...inProcessProjects("memory"),
      ...inProcessProjects("io"),
      // Concurrent tests would each start a cluster.
      { extends: true, test: { name: "e2e", include: filesOf("e2e"), maxConcurrency: 1, testTimeout: 10 * hangMs } },
    ],
  },
});
