import { type SeedResult, planOfSeed, planWith, runSeed } from "@quorate/simulator";
import {
  type Exploration,
  explore,
  multiKeyScopes,
  multiKeySystem,
  scopes,
  shippedCore,
} from "@quorate/simulator/explorer";

// Searches for a violation, in a process that may have loaded a mutant: `hunt.ts explorer SCOPE STATES`, or
// `hunt.ts simulator|lock-simulation|client-simulation|etcd-simulation FROM TO`. Prints a {@link KillResult} as JSON.

/** The result of an attempt to kill a mutant. */
export interface KillResult {
  readonly killed: boolean;
  /** The last seed that was run, or the number of states that were explored. */
  readonly effort: number;
  /** The invariant that was violated. */
  readonly what: string;
}

/** Far more steps than any scope needs. */
const depthMax = 10_000;

/** Spends a run on transactions at format level 4, where all of them take locks (M14). */
const locksOnly = {
  firstLevel: 4,
  // `firstLevel` applies only to a plan with upgrades, so they are made negligible instead of disabled.
  upgrades: Number.MIN_VALUE,
  transfers: 100,
  operations: 10,
  witness: false,
  witnessChanges: 0,
  drills: 0,
  isolation: false,
  largeKeys: 0,
};

function runWithLocks(seed: number): Promise<SeedResult> {
  return runSeed(seed, { plan: planWith(planOfSeed(seed), locksOnly) });
}

async function loadSimulation(
  by: string | undefined,
): Promise<(seed: number) => Promise<Pick<SeedResult, "violation">>> {
  if (by === "simulator") return runSeed;
  if (by === "lock-simulation") return runWithLocks;
  const clients = await import("../simulation/run.ts");
  const { firstEtcdSeed } = await import("../simulation/workloads/etcd.ts");
  return (seed) => clients.runSeed(by === "etcd-simulation" ? firstEtcdSeed + seed : seed);
}

async function runSeeds(by: string | undefined, from: number, to: number): Promise<KillResult> {
  const run = await loadSimulation(by);
  for (let seed = from; seed <= to; seed++) {
    const { violation } = await run(seed);
    if (violation !== undefined) return { killed: true, effort: seed, what: violation.invariant };
  }
  return { killed: false, effort: to, what: "" };
}

function exploreScope(name: string, statesMax: number): KillResult {
  const bounds = { statesMax, depthMax };
  const register = scopes.find((each) => each.name === name);
  if (register !== undefined) return toKillResult(explore(register.system(shippedCore), bounds));
  const multiKey = multiKeyScopes.find((each) => each.name === name);
  if (multiKey !== undefined) return toKillResult(explore(multiKeySystem(multiKey), bounds));
  throw new Error(`there is no scope ${name}`);
}

function toKillResult({ states, violation }: Exploration): KillResult {
  return { killed: violation !== undefined, effort: states, what: violation?.reason ?? "" };
}

const [by, first = "", last] = process.argv.slice(2);
const result = by === "explorer" ? exploreScope(first, Number(last)) : await runSeeds(by, Number(first), Number(last));
console.log(JSON.stringify(result));
