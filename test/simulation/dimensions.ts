import { type Stream, distantNodesOf, streamOf } from "@quorate/simulator/services";

// The simulation parameters that are too costly to enable for every seed. Each is drawn from its own random stream, so
// that it combines with every workload and fault, and with the others.

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/**
 * The bytes that a transaction may write, whatever the value size limit, including `writeBytes` of framing for each
 * write.
 */
const transactionBytesMax = 1.7 * mebibyte;
const leastTransactionBytesMax = 1.2 * mebibyte;
const writeBytes = 80;

/** Sizes and counts, up to those in docs/reference/limits.md. */
export interface Sizes {
  /** The value size limit, as set by `--max-value-bytes`. */
  readonly valueBytesMax: number;
  readonly keyBytes: number;
  /** The character that pads keys to `keyBytes`. */
  readonly padding: string;
  /** The size of each value in a large transaction. */
  readonly valueBytes: number;
  readonly keysPerTransaction: number;
  readonly keysPerLease: number;
  readonly leaseEnding: "revoked" | "abandoned";
  /** Whether the nodes have the least memory for such values, so that their limits by bytes are reached. */
  readonly hasLeastMemory: boolean;
}

/** The latency between nodes, in addition to the jitter of the replica simulator. */
export interface Distance {
  readonly roundTripMs: number;
  /** The only node that is far from the others; undefined if all are far apart. */
  readonly remoteNode: string | undefined;
}

/** A rolling deployment of new machine code, followed by a rollback. */
export interface Deployment {
  /** The longest time between the restarts of two nodes. */
  readonly stepMs: number;
  /** The probability that the rollback starts before all nodes have the new code. */
  readonly aborts: number;
  /** Whether the machine that sends the messages gets a new version too, or only their receiver. */
  readonly changesSender: boolean;
}

/** The optional parameters of a seed. Each is undefined in most seeds. */
export interface Dimensions {
  readonly sizes?: Sizes | undefined;
  readonly distance?: Distance | undefined;
  readonly deployment?: Deployment | undefined;
  /** How many watch streams and waiting calls a node admits in its first seconds. */
  readonly callsMax?: number | undefined;
}

export function randomPlanVariations(seed: number): Dimensions {
  const maybeGenerate = <Value>(name: string, share: number, valueOf: (stream: Stream) => Value): Value | undefined => {
    const stream = streamOf(seed).fork(name);
    return stream.chance(share) ? valueOf(stream) : undefined;
  };
  return {
    sizes: maybeGenerate("sizes and counts", 0.04, randomSizes),
    distance: maybeGenerate("distance", 0.03, randomNetworkLatency),
    deployment: maybeGenerate("deployment", 0.06, randomDeployment),
    callsMax: maybeGenerate("call memory", 0.08, (stream) => stream.between(1, 3)),
  };
}

/** Overrides for the replica simulator's plan: distance (R50), memory for promises (M13) and watches, and power cuts. */
export function randomReplicaConditions(seed: number): Readonly<Record<string, number>> {
  const stream = streamOf(seed).fork("replica conditions");
  return {
    ...distantNodesOf(seed),
    ...(stream.chance(0.4) && { volatilePromiseBytes: stream.pick([0, 1000, 200]) }),
    ...(stream.chance(0.1) && { powerCuts: 0.02 }),
    watchBytes: stream.fork("watch bytes").pick([0, 0, 0, 0, 0, 0, 14_000, 28_000]),
  };
}

function randomSizes(stream: Stream): Sizes {
  const valueBytesMax = stream.pick([64 * kibibyte, 64 * kibibyte, mebibyte, mebibyte, 2 * mebibyte]);
  const keysPerTransaction = randomUpTo(stream, 1, 128);
  // A bug at one limit often shows only if another limit is reached too.
  const isExtreme = stream.chance(0.2);
  const keyBytes = isExtreme ? 1_024 : randomUpTo(stream, 16, 1_024);
  const hasLeastMemory = stream.fork("memory").chance(0.5);
  const bytesMax = hasLeastMemory ? leastTransactionBytesMax : transactionBytesMax;
  const share = Math.floor(bytesMax / keysPerTransaction) - keyBytes - writeBytes;
  return {
    valueBytesMax,
    keyBytes,
    padding: stream.pick(["x", "x", "x", "€"]),
    valueBytes: randomUpTo(stream, 8, keysPerTransaction === 1 ? valueBytesMax : Math.min(valueBytesMax, share)),
    keysPerTransaction,
    keysPerLease: isExtreme ? stream.between(400, 1_000) : randomUpTo(stream, 1, 1_000),
    hasLeastMemory,
    leaseEnding: stream.pick(["revoked", "abandoned"] as const),
  };
}

/** Draws the maximum in a quarter of the cases, and otherwise every order of magnitude equally often. */
function randomUpTo(stream: Stream, min: number, max: number): number {
  return stream.chance(0.25) ? max : Math.round(min * (max / min) ** (stream.uint32() / 2 ** 32));
}

function randomNetworkLatency(stream: Stream): Distance {
  return {
    roundTripMs: stream.pick([80, 300, 300, stream.between(40, 300)]),
    remoteNode: stream.chance(0.25) ? `n${stream.between(1, 3)}` : undefined,
  };
}

function randomDeployment(stream: Stream): Deployment {
  return { stepMs: stream.pick([100, 300, 600]), aborts: stream.pick([0, 0.5]), changesSender: stream.chance(0.7) };
}

/** About those of a node with 128 MiB. */
export const leastReplicaLimits = {
  cachedRegistersBytesMax: 6 * mebibyte,
  cachedPromisesBytesMax: 4 * mebibyte,
  waitingBytesMax: 8 * mebibyte,
  windowEntriesMax: 300,
};

/** The one-way latency between two nodes. */
export function latencyOf({ distance }: Dimensions, from: string, to: string): number {
  if (distance === undefined) return 0;
  const { roundTripMs, remoteNode = from } = distance;
  return remoteNode === from || remoteNode === to ? Math.floor(roundTripMs / 2) : 0;
}

/** The factor by which timeouts and the phases of a run grow with the distance between the nodes. */
export function slowdownFactor({ distance }: Dimensions): number {
  return 1 + Math.round((distance?.roundTripMs ?? 0) / 100);
}

/** Pads an ASCII name to the key length of a seed. */
export function padKey({ sizes }: Dimensions, name: string): string {
  if (sizes === undefined) return name;
  const [missing, width] = [Math.max(0, sizes.keyBytes - name.length), Buffer.byteLength(sizes.padding)];
  return name + sizes.padding.repeat(Math.floor(missing / width)) + "x".repeat(missing % width);
}
