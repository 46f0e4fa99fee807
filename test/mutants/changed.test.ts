import { globSync } from "node:fs";
import { expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";
import { selectChanged } from "./changed.ts";
import { type Killer, type Mutant, byExplorer, bySimulator, byTest } from "./mutant.ts";
import { mutants } from "./registry/index.ts";

function mutantOf(name: string, killer: Killer): Mutant {
  return { name, rule: "R1", breaks: "", rewrites: [{ file: `src/${name}.ts`, from: "a", to: "b" }], killer };
}

const router = "packages/services/src/store/txn/router.test.ts";
const examples = [
  mutantOf("by-test", byTest(router, "")),
  mutantOf("by-replicas", bySimulator()),
  mutantOf("by-clients", bySimulator("clients")),
  mutantOf("by-explorer", byExplorer("S1", 1)),
];

it.each([
  ["src/by-replicas.ts", ["by-replicas"]],
  [router, ["by-test"]],
  ["packages/services/src/testing/routed-cluster.test-support.ts", ["by-test"]],
  ["packages/replica/src/test-support/cluster.test-support.ts", ["by-test"]],
  ["packages/simulator/src/world/network.ts", ["by-replicas", "by-clients"]],
  ["test/simulation/seed-profiles.ts", ["by-replicas", "by-clients"]],
  ["test/simulation/workloads/locks.ts", ["by-clients"]],
  ["packages/simulator/src/explorer/explore.ts", ["by-explorer"]],
  ["packages/simulator/src/run-seed.test.ts", []],
  ["packages/simulator/README.md", []],
  ["test/mutants/registry/deleted.ts", []],
])("a change to %s selects %j", (file, expected) => {
  expect(selectChanged(examples, [file]).map(({ name }) => name)).toEqual(expected);
});

it("every mutant is selected by a change to the registry file that defines it", () => {
  const selected = new Set(selectChanged(mutants, globSync("test/mutants/registry/*.ts", { cwd: root })));
  expect(mutants.filter((mutant) => !selected.has(mutant)).map(({ name }) => name)).toEqual([]);
});
