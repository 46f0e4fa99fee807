import { globSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { root } from "./workspace.ts";

/** Code that changes or observes the state of the whole process: modules, prototypes, globals, memory and warnings. */
const processWideState =
  /vi\.(mock|doMock|resetModules|stub\w+)\(|spyOn\(([A-Z]|console|globalThis|node\.log|performance|proto|realClock)|\bprocess(, "|\.(chdir|eventNames|env\S+ =|memoryUsage|getActiveResourcesInfo|on|pid|std))|"node:v8"|@opentelemetry/;

/** The test files among `patterns` that cannot share a process with other files. */
export function findIsolatedFiles(patterns: readonly string[]): string[] {
  const exclude = (path: string): boolean => ["node_modules", "dist"].includes(basename(path));
  return globSync(patterns, { cwd: root, exclude }).filter((file) =>
    processWideState.test(readFileSync(join(root, file), "utf8")),
  );
}

/**
 * The long tests that only compute. They run at a low priority beside the others, on the CPU time that those spend
 * waiting. They must not depend on real time or set their own timeouts.
 */
export const backgroundFiles: readonly string[] = [
  "apps/visualizer/src/{language,search}/*.long.test.ts",
  "packages/{linearizability,membership,simulator}/src/**/*.long.test.ts",
  "packages/replica/src/cache/*.long.test.ts",
  "test/simulation/simulation.long.test.ts",
  "tools/simulate-seeds.long.test.ts",
];

/** The tests that install and build for minutes. They run beside the others, and lower the priority of those commands. */
export const installFiles: readonly string[] = ["test/consume/git-url.test.ts"];

/** Slow files that vitest would start late. They start first, so that no worker idles while the last one finishes. */
export const slowFiles: readonly string[] = [
  "test/docs/examples.long.test.ts",
  "test/chaos/orders.test.ts",
  "test/chaos/chaos.test.ts",
  "test/conformance/conformance.test.ts",
  "test/mutants/kill.long.test.ts",
  "tools/reference/api.long.test.ts",
];

/** In a fresh clone vitest knows no durations and orders files by size, but some of the slowest are the smallest. */
export class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = ({ moduleId }: TestSpecification): boolean =>
      slowFiles.includes(relative(this.ctx.config.root, moduleId));
    // oxlint-disable-next-line unicorn/no-array-sort -- this is not an array method
    const sorted = await super.sort(files);
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
  }
}
