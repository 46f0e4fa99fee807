import { featureLevels } from "@quorate/membership";
import { defaultRetainedEntries } from "@quorate/membership/internal";
import { type Stream, streamOf } from "./random.ts";

/** Relative frequencies of the operations that simulated clients send. */
export interface Mix {
  readonly read: number;
  readonly write: number;
  readonly append: number;
  readonly compareAndSet: number;
  readonly create: number;
  readonly delete: number;
}

/** The probability of each fault at every point where it can occur. 0 disables the fault. */
export interface Faults {
  /** A frame is silently dropped. */
  readonly loss: number;
  /**
   * A frame is delivered twice. With `late`, the duplicate arrives up to three seconds later, or at the end of the run.
   */
  readonly duplicate: number;
  readonly late: number;
  /** A frame is delivered out of order. */
  readonly reorder: number;
  /** The sender crashes during a broadcast, so only some of the frames are sent. */
  readonly broadcastDeath: number;
  /** A broadcast reaches at most a quorum. */
  readonly thrifty: number;
  /** A process crashes during a write: before the batch is durable, or after that but before it responds. */
  readonly writeDeath: number;
  /** A coordinator crashes at a step of a membership change, transaction or backup. */
  readonly stepDeath: number;
  /** A disk write or sync is slow. */
  readonly slowSync: number;
  readonly eio: number;
  readonly fullDisk: number;
}

/** The fault probabilities outside the fault phase. */
export const noFaults: Faults = {
  loss: 0,
  duplicate: 0,
  late: 0,
  reorder: 0,
  broadcastDeath: 0,
  thrifty: 0,
  writeDeath: 0,
  stepDeath: 0,
  slowSync: 0,
  eio: 0,
  fullDisk: 0,
};

/** Relative frequencies of the node, network and disk faults that are injected on a timer. 0 disables the fault. */
export interface TimedFaults {
  readonly crash: number;
  readonly pause: number;
  readonly cut: number;
  readonly partition: number;
  readonly slowLink: number;
  readonly heal: number;
  readonly wipe: number;
  readonly olderDisk: number;
  readonly tornBatch: number;
  readonly corruption: number;
  readonly misdirection: number;
}

/** The parameters of a run, generated from its seed. Plain data, so that `shrink` can reduce it field by field. */
export interface Plan {
  readonly seed: number;
  /**
   * Selects a different random schedule for the same plan. A plan reduced by `shrink` may fail only under another
   * schedule.
   */
  readonly variant: number;
  /**
   * The size of the initial cluster. `birth` selects whether it starts from a static member list or grows from one
   * node.
   */
  readonly nodes: number;
  readonly birth: "form" | "form-with";
  /** Whether the bootstrapping node crashes and restarts before the initial member list is committed. */
  readonly formerDies: boolean;
  /** The number of keys. Few keys cause contention; many keys are accessed rarely, so the stores diverge. */
  readonly keys: number;
  /** The number of keys that hold a counter state machine. */
  readonly counters: number;
  readonly clients: number;
  readonly operations: number;
  readonly thinkMs: number;
  /** The probability that an operation is sent to its key's preferred node, where it can take one round trip. */
  readonly affinity: number;
  /** Whether nodes forward operations to the node that holds the key's promise. */
  readonly forwarding: boolean;
  readonly deadlineMs: number;
  readonly mix: Mix;
  readonly delayMs: number;
  /** The time that is added to the delay of every frame. From 5 ms on, nodes use conditional accepts (R50). */
  readonly latencyMs: number;
  readonly syncMs: number;
  readonly roundMs: number;
  readonly watchMs: number;
  /** The delay before a tombstone, or a promise without a value, is garbage collected. */
  readonly settleMs: number;
  /**
   * The interval between anti-entropy comparisons of register ranges while no data is known to be missing (R29).
   */
  readonly repairMs: number;
  /** The probability that a client lists keys before an operation (R21). */
  readonly lists: number;
  /** The number of clients that watch all keys (R22). */
  readonly watches: number;
  /**
   * The probability that an administrator upgrades to the newest format level before a membership change (R26). If above 0, the
   * cluster starts at `firstLevel`.
   */
  readonly upgrades: number;
  /**
   * The number of operations in the bank workload, most of them transactions (R23).
   */
  readonly transfers: number;
  /** The probability that a process runs its transactions with locks, as if they were too large for one accept (M14). */
  readonly locks: number;
  /** The number of backups to take (R25). */
  readonly cuts: number;
  /** The initial format level of a cluster with `upgrades`. Below 7, it starts from old data, and raises the level. */
  readonly firstLevel: number;
  /** How many entries of the configuration history each store retains (T4). */
  readonly retainedLinks: number;
  /** Whether the last node of the initial cluster is a witness. Requires two or three nodes, `form`, and format level 4. */
  readonly witness: boolean;
  /** The probability that a membership change asks for a layout with a witness. */
  readonly witnessChanges: number;
  /**
   * The number of single failures that are injected, one at a time, into a recovered cluster of two voters and a witness.
   */
  readonly drills: number;
  /**
   * Whether nodes are cut off as they propose a value, for up to 13 s, so that they return with values that only a
   * minority accepted.
   */
  readonly isolation: boolean;
  /** The number of keys that the transactions at the size limit write, at most 128. With 0, there are none. */
  readonly largeKeys: number;
  /** Multiplies the timeouts and time limits that the plan has no field for, to suit a long `delayMs`. */
  readonly timeScale: number;
  /**
   * The memory for the promises of absent keys, in bytes. With 0, every promise is written (M13).
   */
  readonly volatilePromiseBytes: number;
  /** The memory for the watches of a node while faults are injected, in bytes. With 0, it is not reduced. */
  readonly watchBytes: number;
  /** The probability that all nodes lose power shortly after a step of a transaction. A raise is hit more often. */
  readonly powerCuts: number;
  /** Whether links drop, delay or duplicate all messages of one kind for a while. */
  readonly messageFaults: boolean;
  /** Whether the run ends with a phase without faults, in which contending operations must finish in time (R39). */
  readonly contention: boolean;
  /** Whether the operator mistypes the initial member list, if there is one, and finally swaps addresses (R44). */
  readonly addressMistakes: boolean;
  /** Whether the run ends with a wiped member that tries to create a second cluster (R56). */
  readonly secondCluster: boolean;
  /** The rate of each direction of each link. With 0, it is unlimited. */
  readonly bytesPerMs: number;
  /**
   * The transfer of megabytes with which the run ends (R54, R55). It needs `bytesPerMs`, and the timeouts of a server.
   * All but `grow` need three voters, of which one has missed the data and another is down.
   */
  readonly transfer: (typeof transferKinds)[number];
  readonly pageEntries: number;
  readonly cachedRegisters: number;
  readonly cachedPromises: number;
  readonly faults: Faults;
  readonly storm: TimedFaults;
  /** The average interval between the faults that are injected on a timer (see `storm`), in milliseconds. */
  readonly stormMs: number;
  /** The latest time at which fault injection stops, in milliseconds. */
  readonly calmAtMs: number;
  /** The number of membership changes that each administrator requests, about `changeMs` apart. */
  readonly changes: number;
  readonly changeMs: number;
  readonly aborts: number;
  readonly administrators: number;
  /**
   * How new members catch up: `copy` transfers pages of keys, as servers do. `identity`, in one seed of ten, runs a round
   * per key (the reference path).
   */
  readonly catchUp: "copy" | "identity";
}

export const transferKinds = ["none", "grow", "replace", "replace-beside-full", "repair"] as const;

const defaultVolatilePromiseBytes = 4 * 1024 * 1024;

/** Generates the plan for a seed. Each seed gets its own subset and intensity of faults. */
export function generatePlan(seed: number, stream: Stream): Plan {
  const shape = stream.fork("shape");
  const nodes = shape.pick([1, 3, 3, 3, 3, 4, 5]);
  const keys = shape.pick([1, 1, 2, 3, 5, 8, 16, 48]);
  const strength = shape.pick([0, 0.3, 1, 1]);
  const faults = randomFaults(stream.fork("faults"), strength);
  // In one seed of eight, every store misses some keys, so a listing cannot rely on a single store.
  const isSparse = keys > 16;
  return {
    seed,
    variant: 0,
    nodes,
    birth: shape.chance(0.3) ? "form-with" : "form",
    formerDies: shape.chance(0.2),
    keys,
    counters: shape.below(2) * Math.floor(keys / 3),
    clients: shape.between(2, 7),
    operations: shape.between(100, 115),
    affinity: shape.pick([0, 0.6, 0.95]),
    // A separate random stream leaves the rest of the plan unchanged.
    forwarding: stream.fork("forwarding").chance(0.75),
    thinkMs: shape.pick([5, 20, 60]),
    deadlineMs: shape.pick([150, 400, 800]),
    mix: randomMix(stream.fork("mix")),
    delayMs: shape.pick([1, 2, 4, 12]),
    latencyMs: 0,
    syncMs: shape.pick([0, 1, 1, 4]),
    roundMs: shape.pick([60, 120, 250]),
    watchMs: shape.pick([200, 400, 700]),
    settleMs: isSparse ? 30 : shape.pick([30, 100, 300]),
    repairMs: stream.fork("repair").pick([20, 40, 100]),
    lists: stream.fork("lists").pick([0, 0, 0, 0.1]),
    watches: stream.fork("watches").pick([0, 0, 0, 1, 2]),
    upgrades: stream.fork("upgrades").pick([0, 0, 0, 0.5]),
    transfers: stream.fork("transfers").pick([0, 0, 0, 60]),
    cuts: stream.fork("cuts").pick([0, 0, 0, 3]),
    firstLevel: stream.fork("first level").between(1, 7),
    locks: 0,
    retainedLinks: stream.fork("retained links").pick([1, 1, 2, defaultRetainedEntries]),
    witness: false,
    witnessChanges: 0,
    drills: 0,
    isolation: false,
    largeKeys: 0,
    timeScale: 1,
    volatilePromiseBytes: defaultVolatilePromiseBytes,
    watchBytes: 0,
    powerCuts: 0,
    messageFaults: false,
    contention: false,
    addressMistakes: false,
    secondCluster: false,
    bytesPerMs: 0,
    transfer: "none",
    pageEntries: shape.pick([1, 2, 3, 100]),
    cachedRegisters: shape.pick([1, 2, 1000]),
    cachedPromises: shape.pick([0, 1, 1000]),
    faults: isSparse ? { ...faults, thrifty: Math.max(0.5, faults.thrifty) } : faults,
    storm: randomTimedFaults(stream.fork("storm")),
    stormMs: shape.pick([100, 300, 600]) / Math.max(0.3, strength),
    calmAtMs: 4_000,
    changes: shape.pick([0, 1, 1, 1, 2, 3]),
    changeMs: shape.pick([20, 80, 250]),
    aborts: shape.pick([0, 0, 0.2, 0.5]),
    administrators: shape.pick([1, 1, 1, 2]),
    catchUp: stream.fork("catch-up").chance(0.9) ? "copy" : "identity",
  };
}

/** Changes a plan so that the cluster starts with a witness, or gets one from a membership change. */
export function withWitness(plan: Plan, stream: Stream): Plan {
  const witness = stream.chance(0.75);
  return {
    ...plan,
    witness,
    witnessChanges: stream.pick([0.6, 1]),
    drills: stream.pick([0, 1, 2]),
    nodes: 3,
    birth: witness ? "form" : plan.birth,
    firstLevel: witness ? Math.max(plan.firstLevel, featureLevels.roles) : plan.firstLevel,
    changes: witness ? plan.changes : plan.changes + 1,
    lists: stream.pick([0, 0.1]),
    watches: stream.pick([0, 1, 2]),
    transfers: stream.pick([0, 60]),
    cuts: stream.pick([0, 3]),
    // Only an unresponsive voter causes a failover.
    storm: { ...plan.storm, [stream.pick(["crash", "pause", "cut", "partition"])]: 3 },
  };
}

/** Lower seeds keep their schedules, because regression tests name them. */
const firstDistantSeed = 80_000_000;

/**
 * Returns the plan fields of the seeds whose three nodes are just far enough apart to use conditional accepts (R50):
 * from 80,000,000 on, the odd seeds and the multiples of 8. The longest delay stays within that of the other seeds.
 */
export function distantNodesOf(seed: number): Pick<Plan, "nodes" | "latencyMs" | "delayMs"> | undefined {
  if (seed < firstDistantSeed || (seed % 2 === 0 && seed % 8 !== 0)) return undefined;
  return { nodes: 3, latencyMs: 5, delayMs: streamOf(seed).fork("distant nodes").pick([1, 2, 4, 7]) };
}

/** Adds isolations, a slow network or transactions at the size limit to a fraction of the plans. */
export function addExtremeConditions(plan: Plan, stream: Stream): Plan {
  const roll = stream.below(100);
  if (roll < 33) return withIsolation(plan, stream);
  if (roll < 41) return withSlowNetwork(plan, stream.pick([60, 150, 300]));
  // With smaller pages, the scan of a restarted store would exceed the time limits.
  return roll < 45 ? { ...plan, largeKeys: stream.pick([2, 16, 64, 128]), pageEntries: 100 } : plan;
}

/** Varies the memory for promises, and adds locks, upgrades, crashes, power cuts and readers to plans with transactions. */
export function addTransactionConditions(generated: Plan, stream: Stream): Plan {
  // 200 bytes hold one promise of a short key, and 1,000 bytes hold two of a long key.
  const volatilePromiseBytes = stream.pick([0, 1000, 200, defaultVolatilePromiseBytes, defaultVolatilePromiseBytes]);
  const plan = { ...generated, volatilePromiseBytes };
  if ((plan.transfers === 0 && plan.largeKeys === 0) || plan.isolation) return plan;
  const powerCuts = stream.pick([0, 0, 0.03, 0.1]);
  const stepDeath = Math.max(plan.faults.stepDeath, stream.pick([0, 0, 0, 0.03]));
  // An abandoned record stays for five seconds, and the most frequent anti-entropy would dominate the cost of that wait.
  const repairMs = Math.max(plan.repairMs, 40);
  const crashing = { ...plan, powerCuts, repairMs, faults: { ...plan.faults, stepDeath } };
  const roll = stream.below(100);
  // Locks and proposals meet on the same keys.
  if (roll < 20) return { ...crashing, locks: 0.6, upgrades: 1, changes: Math.max(1, plan.changes) };
  // The other plans keep their format level.
  if (roll >= 80) return crashing;
  const readers = roll < 45 && { lists: 0.1, watches: Math.max(1, plan.watches), cuts: 3 };
  return { ...crashing, upgrades: 0, ...readers };
}

/** Adds power cuts to half of the plans that start at a lower format level. */
export function addRaiseConditions(plan: Plan, stream: Stream): Plan {
  return plan.upgrades > 0 && plan.powerCuts === 0 && plan.transfers === 0
    ? { ...plan, powerCuts: stream.pick([0, 0.1]) }
    : plan;
}

/** Adds faults of single messages, and the contention phase, to a fraction of the plans. */
export function addContentionConditions(plan: Plan, stream: Stream): Plan {
  // Most of the affected kinds of message belong to transactions.
  const messageFaults = stream.chance(plan.transfers > 0 ? 0.12 : 0.03);
  return { ...plan, messageFaults, contention: stream.chance(0.2) };
}

/** Limits the bandwidth in a fraction of the plans that have no other special conditions, and ends them with a transfer. */
export function addTransferConditions(plan: Plan, stream: Stream): Plan {
  const isPlain = plan.witnessChanges === 0 && !plan.isolation && plan.timeScale === 1 && plan.largeKeys === 0;
  return isPlain && stream.chance(0.15) ? withTransfer(plan, stream.pick(transferKinds.slice(1)), stream) : plan;
}

/** Changes a plan so that it ends with a transfer, on a cluster that has kept its members and its disks. */
function withTransfer(plan: Plan, transfer: Plan["transfer"], stream: Stream): Plan {
  return {
    ...plan,
    transfer,
    // 8, 20 and 100 Mbit/s.
    bytesPerMs: stream.pick([1_000, 2_500, 12_500]),
    nodes: transfer === "grow" ? stream.pick([1, 2, 3]) : 3,
    storm: { ...plan.storm, wipe: 0, olderDisk: 0, tornBatch: 0, corruption: 0, misdirection: 0 },
    // A watcher of all keys would read the data over the same links, which then would not carry the foreground load.
    watches: 0,
    changes: 0,
    upgrades: 0,
    contention: false,
    addressMistakes: false,
    catchUp: "copy",
    pageEntries: 100,
    roundMs: 1_000,
    timeScale: 6,
    watchMs: 1_000,
    repairMs: 500,
    deadlineMs: 6 * plan.deadlineMs,
  };
}

function withIsolation(plan: Plan, stream: Stream): Plan {
  const hasTransactions = stream.chance(0.8);
  // Only locks leave an unchosen lock or commit record.
  const locks = stream.chance(0.6) ? 1 : 0;
  return {
    ...plan,
    isolation: true,
    nodes: Math.max(3, plan.nodes),
    ...(hasTransactions ? { transfers: 40, locks } : { transfers: 0 }),
    // Frequent anti-entropy comparisons would dominate the cost of a long run.
    repairMs: 100,
  };
}

/** Delays each frame by up to `delayMs`, and slows the clients, faults and timers down to match. */
function withSlowNetwork(plan: Plan, delayMs: number): Plan {
  const timeScale = delayMs / 15;
  return {
    ...plan,
    delayMs,
    timeScale,
    // The default round timeout of a production node, which must be sufficient for all these delays.
    roundMs: 1_000,
    deadlineMs: plan.deadlineMs * timeScale,
    thinkMs: plan.thinkMs * timeScale,
    watchMs: plan.watchMs * timeScale,
    settleMs: plan.settleMs * timeScale,
    repairMs: plan.repairMs * timeScale,
    stormMs: plan.stormMs * timeScale,
    changeMs: plan.changeMs * timeScale,
    calmAtMs: plan.calmAtMs * timeScale,
  };
}

function randomMix(stream: Stream): Mix {
  const randomWeight = (): number => stream.pick([0, 1, 1, 3]);
  return {
    read: 1 + randomWeight(),
    write: randomWeight(),
    append: 1 + randomWeight(),
    compareAndSet: randomWeight(),
    create: randomWeight(),
    delete: randomWeight(),
  };
}

function randomFaults(stream: Stream, strength: number): Faults {
  const randomProbability = (most: number): number =>
    stream.chance(0.45) ? most * strength * stream.pick([0.1, 0.4, 1]) : 0;
  return {
    loss: randomProbability(0.2),
    duplicate: randomProbability(0.3),
    late: randomProbability(0.03),
    reorder: randomProbability(0.3),
    broadcastDeath: randomProbability(0.006),
    thrifty: randomProbability(0.7),
    writeDeath: randomProbability(0.008),
    stepDeath: randomProbability(0.15),
    slowSync: randomProbability(0.05),
    eio: randomProbability(0.003),
    fullDisk: randomProbability(0.002),
  };
}

function randomTimedFaults(stream: Stream): TimedFaults {
  const randomWeight = (): number => (stream.chance(0.4) ? stream.pick([1, 3]) : 0);
  const rareWeight = (): number => (stream.chance(0.15) ? 1 : 0);
  return {
    crash: randomWeight(),
    pause: randomWeight(),
    cut: randomWeight(),
    partition: randomWeight(),
    slowLink: randomWeight(),
    heal: 2,
    wipe: rareWeight(),
    // This fault must be picked twice: the first time saves the disk state, and a later time restores it.
    olderDisk: 4 * rareWeight(),
    tornBatch: rareWeight(),
    corruption: rareWeight(),
    misdirection: rareWeight(),
  };
}
