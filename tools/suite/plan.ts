import { matchesGlob } from "node:path";
import { findTestFiles, type Tier, tierOf } from "./tiers.ts";

/** Test files that one vitest process runs: a stage of the gate, or a shard of the full suite. */
export interface Group {
  readonly name: string;
  readonly suite: "gate" | "full";
  /** How many files run at once. */
  readonly workers: number | "100%";
  readonly files: readonly string[];
  /** Whether any file can affect the result, beyond those that `inputs.ts` finds. */
  readonly readsEverything?: boolean | undefined;
}

interface Rule extends Omit<Group, "files"> {
  readonly matches: (file: string) => boolean;
}

const inTier = (tier: Tier) => (file: string) => tierOf(file) === tier;
const anyOf = (patterns: readonly string[]) => (file: string) => patterns.some((glob) => matchesGlob(file, glob));

/** Tests with processes spend half their time waiting, so a shard runs two files at once by default. */
function shard(name: string, patterns: readonly string[], workers = 2): Rule {
  return { name, suite: "full", workers, matches: anyOf(patterns) };
}

/** In-memory searches that take too long for the gate. None kills a mutant. */
const slowModelFiles = [
  "packages/simulator/src/{run-seed,explorer/engine,explorer/**/scopes}.test.ts",
  "packages/linearizability/src/{exhaustive,generated}.test.ts",
  "packages/testing/src/simulate-seeds.test.ts",
  "packages/xstate/src/oldest.test.ts",
  "apps/visualizer/src/search/explore.test.ts",
  "tools/reference/api.test.ts",
  "test/simulation/{calls,progress}.test.ts",
];

/** In-memory tests that try many seeds or a large load, and take too long for the gate. None kills a mutant. */
const slowSeedFiles = [
  "packages/replica/src/{soak,list-snapshots/throughput,forwarding/preferred-proposer}.test.ts",
  "packages/services/src/{store/locks/lock-faults,cluster/autopilot/scaling}.test.ts",
  "packages/membership/src/coordinator/coordinator.random.test.ts",
  "packages/simulator/src/explorer/{lists,multi-key}/system.test.ts",
  "packages/xstate/src/differential*.test.ts",
  "test/effects/xstate-lifecycle.test.ts",
  "test/simulation/{contention-seeds,etcd-transfers,simulation}.test.ts",
];

/** In-memory tests that take too long for `npm test`. */
const slowScenarioFiles = [
  "packages/services/src/store/{leases/faults,idempotency/retention}.test.ts",
  "packages/services/src/store/txn/{router,slow-coordinator}.test.ts",
  "packages/services/src/{actors/alarms/faults,actors/messages/load}.test.ts",
  "packages/replica/src/{transfers*,list-snapshots/distant,watch/atomic-transactions,proposer/faults}.test.ts",
  "packages/replica/src/membership/{long-absence,newcomer-lost,slow-return}.test.ts",
  "apps/node/src/backup/format/format.test.ts",
  "test/conformance/delay.test.ts",
  "test/simulation/{contention,costs,operator}.test.ts",
];

const smokeFiles = [
  "test/{features,server-bundle}.e2e.test.ts",
  "test/released/{data,rolling}.e2e.test.ts",
  "test/cluster/crash.e2e.test.ts",
  "tools/lint.e2e.test.ts",
];

/** A file belongs to the first rule that matches it. The last rule matches every file, so none is left out. */
const rules: readonly Rule[] = [
  shard("timing-cluster", ["test/cluster/**/*.timing.*"], 1),
  shard("timing-node", ["**/*.timing.*"], 1),
  // These need no processes, but wait for real failovers and delays, or are too slow for the gate.
  shard("slow-io", [
    "test/conformance/{cluster,delay,retry,standby}.io.*",
    "apps/node/src/embedded/{recovery,standby}.*",
    "apps/node/src/{embedded/backup,integration/failures,sandbox/bundler,sandbox/code-image}.io.test.ts",
    "apps/etcd/src/member/open-node.io.test.ts",
    "packages/store-level/src/{damage,garbage-collection,files/files}.io.test.ts",
    "packages/client/src/{connection/session,operations/unary-endpoints,operations/unary-operations}.io.test.ts",
  ]),
  { name: "simulation", suite: "gate", workers: "100%", matches: anyOf(["test/simulation/gate/**", "test/counts/**"]) },
  shard("models", slowModelFiles),
  shard("slow-memory", slowSeedFiles),
  { name: "scenarios", suite: "gate", workers: "100%", matches: anyOf(slowScenarioFiles) },
  { name: "memory", suite: "gate", workers: "100%", matches: inTier("memory") },
  { name: "io", suite: "gate", workers: "100%", matches: inTier("io") },
  { name: "smoke", suite: "gate", workers: 2, matches: anyOf(smokeFiles) },
  shard("node", ["apps/node/**"]),
  shard("cluster-recovery", ["test/cluster/{advice,witness}/**"]),
  shard("cluster-operations", ["test/cluster/{autopilot,standby,pod}*"]),
  shard("cluster-services", [
    "test/cluster/{leases,machines}/**",
    "test/cluster/{deploy,reload,transaction,watch,follow}*",
    "test/{effects,log}/**",
  ]),
  shard("cluster-interfaces", ["test/cluster/{access,bad-input,contract,import-export,prometheus,proxy}*"]),
  shard("cluster-core", ["test/cluster/**"]),
  shard("examples-go", ["test/examples/go.*"]),
  shard("examples-go-crashes", ["test/examples/go-crashes.*"]),
  shard("examples-python", ["test/examples/python.*"]),
  shard("examples-python-crashes", ["test/examples/python-crashes.*"]),
  shard("conformance", ["test/conformance/**"]),
  shard("chaos", ["test/chaos/**"]),
  shard("etcd", ["{apps,test}/etcd/**"]),
  { ...shard("released-manual", ["test/released/interfaces.*"]), readsEverything: true },
  shard("released-data", ["test/released/**"]),
  shard("browser", ["test/browser/**", "apps/visualizer/**"]),
  // The commands in a page can use any file.
  { ...shard("docs", ["test/docs/**"]), readsEverything: true },
  { ...shard("install-git", ["test/consume/git-url.*"]), readsEverything: true },
  shard("install-tarballs", ["test/consume/**"]),
  shard("store-model", ["test/store/released.*"]),
  // Each search uses all cores.
  shard("seeds-replica", ["tools/simulate-seeds.*"], 1),
  shard("seeds-clients", ["test/simulation/**"], 1),
  { ...shard("tools", ["tools/**", "test/mutants/**", "apps/{bench,demo}/**"]), readsEverything: true },
  shard("packages", ["**"]),
];

/** Assigns each test file to exactly one group, and returns the groups of a suite. */
export function planSuite(suite: Group["suite"], files: readonly string[] = findTestFiles()): Group[] {
  const byRule = Map.groupBy(files, (file) => rules.find(({ matches }) => matches(file)));
  return rules
    .filter((rule) => rule.suite === suite)
    .map((rule) => ({
      name: rule.name,
      suite,
      workers: rule.workers,
      readsEverything: rule.readsEverything,
      files: byRule.get(rule) ?? [],
    }));
}

/** The test files that `.ci/run` runs. */
export function gateFiles(): string[] {
  return planSuite("gate").flatMap(({ files }) => files);
}

/** Selects shards by name, or by area: `cluster` selects every `cluster-*`. Without names, selects all. */
export function selectShards(shards: readonly Group[], names: readonly string[]): readonly Group[] {
  const isIn = ({ name }: Group, area: string): boolean => `${name}-`.startsWith(`${area}-`);
  const unknown = names.find((area) => !shards.some((one) => isIn(one, area)));
  if (unknown !== undefined) {
    throw new RangeError(`shard must be one of ${shards.map(({ name }) => name).join(", ")}, got "${unknown}"`);
  }
  return names.length === 0 ? shards : shards.filter((one) => names.some((area) => isIn(one, area)));
}
