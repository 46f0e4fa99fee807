import { type Stream, distantNodesOf, streamOf } from "@quorate/simulator/services";
import { type Dimensions, randomPlanVariations, padKey, slowdownFactor } from "./dimensions.ts";
import type { Transition } from "./model.ts";

// Each seed enables a random subset of operations and faults (swarm testing). A fifth of the seeds draw all
// parameters independently. The others then narrow them to one kind of stress, because a race that needs several unusual
// parameters at once would almost never be drawn.

/** The prefix of the keys that the workload reads, writes, lists and watches. */
export const keyPrefix = "k/";

const keyNames = ["a", "b", "c"].map((name) => keyPrefix + name);
const accountNames = ["x", "y"];
const storeOnly = { lockers: 0, producers: 0, watchers: 0 };

const keyOperations = [
  "get",
  "put",
  "delete",
  "conditional",
  "expiring",
  "lease",
  "update",
  "snapshot",
  "list",
] as const;
const machineOperations = ["execute", "execute", "readState", "deleteState"] as const;
const transactions = ["txn", "txn", "function"] as const;
export type OperationKind = (typeof keyOperations | typeof machineOperations | typeof transactions)[number];

const faultKinds = [
  "reset",
  "loseResponses",
  "stallRequests",
  "stallResponses",
  "freezeClient",
  "freezeNode",
  "crashNode",
  "closeClient",
] as const;
export type FaultKind = (typeof faultKinds)[number];

/** The roles in a cluster that has more than voters. */
export interface Layout {
  /** Whether the members are two voters and a witness, instead of three voters. */
  readonly witness: boolean;
  readonly standbys: number;
  /** The zones of n1, n2 and so on, repeating. Empty if the nodes have none. */
  readonly zones: readonly string[];
  /** What happens while autopilot is on; undefined if it is off. */
  readonly event: "nothing" | "outage" | "disk loss" | "leave" | "grow" | "shrink" | undefined;
}

export function zoneOf({ zones }: Layout, node: string): string | undefined {
  return zones[(Number(node.slice(1)) - 1) % zones.length];
}

/** The workload and faults of one seed. */
export interface Plan extends Dimensions {
  readonly layout?: Layout;
  readonly clients: number;
  /** Concurrent callers of key and machine operations per client. */
  readonly workers: number;
  readonly operations: number;
  readonly thinkMs: number;
  readonly keys: readonly string[];
  readonly accounts: readonly string[];
  /** Each operation kind appears once per unit of its weight. */
  readonly mix: readonly OperationKind[];
  /** The transitions that `execute` calls, weighted like `mix`. */
  readonly transitions: readonly Transition[];
  /** The probability that a `txn` has conditions. */
  readonly conditions: number;
  /** A worker starts up to this many calls at once. They reach one node together, and share its rounds. */
  readonly burst: number;
  /** The probabilities that a call has a short timeout, is cancelled, or has an idempotency key. */
  readonly shortTimeouts: number;
  readonly cancellations: number;
  readonly idempotent: number;
  readonly shortTimeoutMsMax: number;
  /** The numbers of lock users, log producers and watchers. */
  readonly lockers: number;
  readonly producers: number;
  readonly watchers: number;
  /** The maximum one-way latency between a client and a node. */
  readonly delayMs: number;
  /** The probability that a response, and everything behind it, is delayed by up to 400 ms. */
  readonly lateResponses: number;
  /** The maximum time that the machine sandbox takes to respond; 0 runs machines in the node's process. */
  readonly sandboxMs: number;
  /** The longest that a node works on one request. */
  readonly requestTimeoutMs: number;
  /** Faults that affect clients, weighted like `mix`, and the mean time between two of them. */
  readonly faults: readonly FaultKind[];
  readonly faultMs: number;
  /** Overrides for the plan of the replica simulator, which injects faults between nodes and on disks. */
  readonly cluster: Readonly<Record<string, unknown>>;
}

/** Generates the plan of a seed. One seed in seven runs on two voters and a witness. */
export function generatePlan(seed: number): Plan {
  const plan = applyVariations(randomWorkloadPlan(seed), randomPlanVariations(seed));
  if (plan.layout !== undefined || seed % 7 !== 3)
    return distantNodesOf(seed) === undefined ? plan : { ...plan, cluster: { ...plan.cluster, nodes: 3 } };
  return { ...plan, cluster: { ...plan.cluster, nodes: 3, birth: "form", witness: true, witnessChanges: 0.7 } };
}

/** Lengthens the keys, and keeps the number of faults and timeouts per round trip from growing with the distance. */
function applyVariations(plan: Plan, dimensions: Dimensions): Plan {
  const slowdown = slowdownFactor(dimensions);
  return {
    ...plan,
    ...dimensions,
    keys: plan.keys.map((key) => padKey(dimensions, key)),
    faultMs: plan.faultMs * slowdown,
    shortTimeoutMsMax: plan.shortTimeoutMsMax + 3 * (dimensions.distance?.roundTripMs ?? 0),
    requestTimeoutMs: dimensions.distance === undefined ? plan.requestTimeoutMs : 5_000,
  };
}

function randomWorkloadPlan(seed: number): Plan {
  const stream = streamOf(seed).fork("client plan");
  const plan = randomBasePlan(stream);
  if (seed % 5 === 0) return { ...plan, ...contendedTransactionOverrides(stream, plan) };
  const narrowed = {
    ...plan,
    ...stream.pick([() => ({}), contentionOverrides, outageOverrides, coordinationOverrides])(stream, plan),
  };
  return seed % 10 === 3 ? { ...narrowed, ...withRoles(stream, narrowed) } : narrowed;
}

/** Adds a witness, standbys or autopilot to any workload. */
function withRoles(stream: Stream, { cluster, thinkMs }: Plan): Partial<Plan> {
  const witness = stream.chance(0.4);
  const events = witness ? [] : (["disk loss", "disk loss", "grow", "shrink"] as const);
  const event = stream.pick([undefined, "nothing", "outage", "outage", "leave", ...events] as const);
  const standbys = event === undefined ? stream.between(witness ? 0 : 1, 2) : stream.between(2, 3);
  const zones = stream.pick([[], ["a", "b", "c"], ["a", "a", "a", "b", "c"]]);
  // These events assume the initial membership, so random membership changes are disabled.
  const changes = events.some((each) => each === event) ? 0 : cluster["changes"];
  return {
    layout: { witness, standbys, zones, event },
    // A replacement takes seconds, and the calls must last that long.
    thinkMs: event === undefined ? thinkMs : Math.max(thinkMs, 150),
    cluster: { ...cluster, nodes: 3, birth: "form", witness, changes },
  };
}

/** Draws every parameter independently. */
function randomBasePlan(stream: Stream): Plan {
  const subjects = stream.pick(["keys", "machines", "both", "both", "both"]);
  const keys = keyNames.slice(0, subjects === "machines" ? 0 : stream.between(1, 3));
  const accounts = accountNames.slice(0, subjects === "keys" ? 0 : stream.between(1, 2));
  const kinds = [
    ...(keys.length > 0 ? keyOperations : []),
    ...(accounts.length > 0 ? machineOperations : []),
    ...transactions,
  ];
  return {
    clients: stream.between(2, 4),
    workers: stream.pick([1, 1, 2]),
    operations: 60,
    thinkMs: stream.pick([2, 20, 100]),
    keys,
    accounts,
    mix: randomWeightedSubset(stream, kinds, stream.pick([0.4, 0.7, 1])),
    transitions: randomWeightedSubset(stream, ["deposit", "take", "raise"], 0.8),
    conditions: 0.5,
    burst: stream.pick([1, 1, 4]),
    shortTimeouts: stream.pick([0, 0.1, 0.3]),
    cancellations: stream.pick([0, 0.05, 0.15]),
    idempotent: stream.pick([0, 0.3, 0.8]),
    shortTimeoutMsMax: stream.pick([20, 80, 300]),
    lockers: stream.pick([0, 0, 0, 2]),
    producers: stream.pick([0, 0, 0, 1]),
    watchers: keys.length === 0 ? 0 : stream.pick([0, 1]),
    delayMs: stream.pick([1, 3, 10]),
    lateResponses: stream.pick([0, 0, 0.02]),
    sandboxMs: stream.pick([0, 3, 20]),
    requestTimeoutMs: stream.pick([1_000, 5_000]),
    faults: randomWeightedSubset(stream, faultKinds, stream.pick([0.3, 0.6, 1])),
    faultMs: stream.pick([80, 200, 500]),
    cluster: {
      nodes: stream.pick([1, 3, 3, 3, 3, 3, 3, 4]),
      changes: stream.pick([0, 0, 1, 1, 2]),
      upgrades: 0,
      // Background work is slower than in the replica simulator, because it would dominate the cost of a seed.
      repairMs: 2_000,
      watchMs: 2_000,
      pageEntries: stream.pick([2, 100, 100]),
      cachedRegisters: stream.pick([2, 1_000, 1_000]),
      stormMs: stream.pick([500, 2_000, 10_000]),
      storm: { wipe: 0, olderDisk: 0, tornBatch: 0, corruption: 0, misdirection: 0 },
    },
  };
}

/**
 * Overrides for bursts of writes to one key or account from every node, with timeouts about as long as a Paxos round,
 * and few faults.
 */
function contentionOverrides(stream: Stream, { cluster }: Plan): Partial<Plan> {
  const isKey = stream.chance(0.25);
  const writes: readonly OperationKind[] = isKey
    ? ["put", "conditional", "conditional", "delete", "update"]
    : ["execute"];
  return {
    ...storeOnly,
    keys: keyNames.slice(0, isKey ? 1 : 0),
    accounts: accountNames.slice(0, isKey ? 0 : 1),
    mix: [...writes, ...writes, ...writes, ...writes, "txn", isKey ? "function" : "txn"],
    transitions: stream.pick<readonly Transition[]>([["raise"], ["raise"], ["deposit", "take", "take", "raise"]]),
    clients: 3,
    workers: 1,
    operations: 200,
    thinkMs: 2,
    burst: 10,
    shortTimeouts: 0.5,
    conditions: isKey ? 0.5 : 0,
    shortTimeoutMsMax: stream.pick([100, 160]),
    cancellations: 0,
    idempotent: isKey ? 0.1 : 0,
    delayMs: 1,
    lateResponses: 0,
    sandboxMs: stream.pick([20, 28]),
    faultMs: 1_000,
    cluster: {
      ...cluster,
      nodes: 3,
      changes: 0,
      forwarding: true,
      delayMs: 1,
      stormMs: 10_000,
      faults: { loss: 0, thrifty: 0, writeDeath: 0, broadcastDeath: 0, eio: 0, fullDisk: 0 },
      cachedRegisters: 1_000,
      cachedPromises: 1_000,
    },
  };
}

/**
 * Overrides for transactions on the same keys from every node. Contention forwards them to one coordinator, which
 * freezes, crashes or leaves.
 */
function contendedTransactionOverrides(stream: Stream, { cluster }: Plan): Partial<Plan> {
  return {
    ...storeOnly,
    keys: keyNames.slice(0, 2),
    accounts: accountNames.slice(0, stream.between(1, 2)),
    mix: ["txn", "txn", "txn", "function", "function", "execute", "readState"],
    transitions: ["deposit", "deposit", "take"],
    clients: 4,
    workers: 1,
    operations: 150,
    thinkMs: 2,
    burst: 2,
    shortTimeouts: stream.pick([0, 0.1]),
    shortTimeoutMsMax: 300,
    idempotent: stream.pick([0, 0.5]),
    delayMs: 1,
    lateResponses: 0,
    sandboxMs: stream.pick([0, 3]),
    faults: ["freezeNode", "freezeNode", "crashNode"],
    faultMs: 400,
    cluster: { ...cluster, nodes: 3, delayMs: 1, syncMs: 1, cachedRegisters: 1_000, cachedPromises: 1_000 },
  };
}

/** Calls that fail over and are retried while nodes crash, freeze and respond late. New clients do not know which are down. */
function outageOverrides(stream: Stream, { cluster }: Plan): Partial<Plan> {
  return {
    ...storeOnly,
    thinkMs: 100,
    workers: 1,
    burst: 3,
    operations: 100,
    idempotent: stream.pick([0.5, 1, 1]),
    shortTimeouts: stream.pick([0.3, 0.9, 0.9]),
    shortTimeoutMsMax: 150,
    delayMs: 3,
    lateResponses: stream.pick([0.1, 0.3]),
    faults: ["crashNode", "crashNode", "closeClient", "closeClient", "freezeNode", stream.pick(faultKinds)],
    faultMs: 60,
    cluster: { ...cluster, delayMs: 1, nodes: 3, changes: stream.pick([0, 0, 0, 1]) },
  };
}

/** Overrides for a run with lock users or log producers, and little other load. */
function coordinationOverrides(stream: Stream, { cluster }: Plan): Partial<Plan> {
  const usesLock = stream.chance(0.5);
  return {
    operations: 10,
    delayMs: stream.pick([1, 3]),
    lockers: usesLock ? 3 : 0,
    producers: usesLock ? 0 : stream.between(1, 2),
    clients: 2,
    faults: ["reset", "freezeClient", "freezeClient", "stallResponses", stream.pick(faultKinds)],
    faultMs: usesLock ? 80 : 150,
    cluster: {
      ...cluster,
      delayMs: stream.pick([1, 2]),
      nodes: stream.pick([1, 3]),
      changes: stream.pick([0, 0, 0, 1]),
    },
  };
}

/** Includes each kind with the given probability and a random weight. Never empty. */
function randomWeightedSubset<Kind>(stream: Stream, kinds: readonly Kind[], probability: number): readonly Kind[] {
  const chosen = kinds.filter(() => stream.chance(probability));
  return [stream.pick(kinds), ...chosen].flatMap((kind) => Array<Kind>(stream.pick([1, 1, 4])).fill(kind));
}
