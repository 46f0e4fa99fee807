import { type Plan as ReplicaPlan, planOfSeed } from "@quorate/simulator";
import type { SeedCheck } from "./checks.ts";
import { generatePlan } from "./plan.ts";

/**
 * A series of seeds in which one kind of situation is likely. A profile describes plans instead of listing seeds, so it
 * stays valid when a change to a simulation gives every seed another schedule.
 */
interface Profile extends Omit<SeedCheck, "seed"> {
  /** Default: 1. Some ranges of seeds select a workload; see the README. */
  readonly from?: number;
  /** Default: every seed. */
  readonly includes?: (seed: number) => boolean;
  /** How many of its seeds the gate runs. */
  readonly inGate: number;
}

/** The most seeds that a mutant should need. One that needs more should get a scripted test or a narrower profile. */
export const quickSeeds = 30;

function replicasWith(matches: (plan: ReplicaPlan) => boolean): Profile {
  return { by: "simulator", includes: (seed) => matches(planOfSeed(seed)), inGate: quickSeeds };
}

/** Spends a run on transactions, all of which take locks (M14). */
const locksOnly = {
  locks: 1,
  upgrades: 0,
  transfers: 100,
  operations: 10,
  witness: false,
  witnessChanges: 0,
  drills: 0,
  isolation: false,
  largeKeys: 0,
};

/** Whether the keys of a lease fill at least half of the value that lists them. */
function hasLargeLease(seed: number): boolean {
  const { sizes } = generatePlan(seed);
  return (
    sizes !== undefined && sizes.keysPerLease >= 400 && 2 * sizes.keysPerLease * sizes.keyBytes > sizes.valueBytesMax
  );
}

/** Whether a seed has small values and several nodes that are near each other. */
function isPlainCluster(seed: number): boolean {
  const { cluster, distance, sizes } = generatePlan(seed);
  return cluster["nodes"] !== 1 && (distance ?? sizes) === undefined;
}

const by = "client-simulation";

export const profiles = {
  replicas: { by: "simulator", inGate: 60 },
  witness: replicasWith(({ witness }) => witness),
  "identity-catch-up": replicasWith(({ catchUp, changes }) => catchUp === "identity" && changes > 0),
  transfers: { ...replicasWith(({ transfer }) => transfer !== "none"), inGate: 15 },
  "repair-transfers": { ...replicasWith(({ transfer }) => transfer === "repair"), inGate: 5 },
  locks: { by: "simulator", plan: locksOnly, inGate: quickSeeds },
  "isolated-locks": { ...replicasWith(({ isolation, locks }) => isolation && locks === 1), inGate: 15 },
  lists: { by: "simulator", plan: { lists: 0.5 }, inGate: quickSeeds },
  "distant-lists": {
    by: "simulator",
    from: 130_500_000,
    includes: (seed) => seed % 2 === 1,
    plan: { lists: 0.5 },
    inGate: quickSeeds,
  },
  raise: replicasWith(({ upgrades, firstLevel }) => upgrades > 0 && firstLevel < 7),
  "second-cluster": { ...replicasWith(({ secondCluster }) => secondCluster), inGate: 10 },
  "conditional-accepts": { by: "simulator", from: 84_000_000, includes: (seed) => seed % 2 === 1, inGate: quickSeeds },
  clients: { by, inGate: 15 },
  "large-leases": { by, includes: hasLargeLease, inGate: 2 },
  "large-transactions": { by, includes: (seed) => generatePlan(seed).sizes?.keysPerTransaction === 128, inGate: 2 },
  deployments: { by, includes: (seed) => generatePlan(seed).deployment !== undefined, inGate: 3 },
  deadlines: { by, from: 76_000_001, inGate: 2 },
  bulk: { by, from: 77_000_001, includes: isPlainCluster, inGate: 12 },
  replacement: { by, from: 14_000_001, inGate: 3 },
  etcd: { by, from: 8_000_001, inGate: 1 },
  "etcd-rescue": { by, from: 13_000_001, inGate: 10 },
} satisfies Record<string, Profile>;

export type ProfileName = keyof typeof profiles;

/** Ends the search for the seeds of a profile that matches almost no plan. */
const skippedSeedsMax = 100_000;

/** The first seeds of a profile: by default, those that the gate runs. */
export function seedsOf(name: ProfileName, count: number = profiles[name].inGate): SeedCheck[] {
  const { from = 1, includes = () => true, inGate: _, ...check }: Profile = profiles[name];
  const checks: SeedCheck[] = [];
  for (let seed = from; checks.length < count; seed++) {
    if (includes(seed)) checks.push({ ...check, seed });
    else if (seed - (checks.at(-1)?.seed ?? from) > skippedSeedsMax) {
      throw new Error(`the profile ${name} matches none of ${skippedSeedsMax} consecutive seeds`);
    }
  }
  return checks;
}

/** The seeds of one simulation that the gate runs. */
export function gateSeedsOf(simulation: SeedCheck["by"]): SeedCheck[] {
  const names = Object.keys(profiles) as ProfileName[];
  return names.filter((name) => profiles[name].by === simulation).flatMap((name) => seedsOf(name));
}
