import type { Expected } from "@quorate/machine";
import { type Contents, OperationError, type Replica, type Resolution } from "@quorate/replica";
import { ServiceError } from "../base/error.ts";
import {
  type Condition,
  type WriteResult,
  validateAndCopyValue,
  conditionFailedError,
  describeKey,
  registerOfKey,
} from "../kv/kv.ts";
import { LeaseChanges, leaseFullError, pruneLease } from "./attach.ts";
import { leasePrefix } from "./content.ts";
import { registerOfLease } from "./lease.ts";
import type { LeaseContext } from "./permissions.ts";

/** The limits of one batch of puts with the same lease, and of the queue behind it. */
const batchMax = 100;
const batchBytesMax = 1024 * 1024;
const waitingMax = 10_000;

/** A put of a key that ends with a lease. */
export interface LeasedPut {
  readonly key: string;
  readonly value: Uint8Array;
  readonly lease: string;
  readonly condition?: Condition | undefined;
  /** The same condition as data, if it has that form. Only then can another node check it. */
  readonly expected?: Expected | undefined;
}

/** A validated put that has no result yet. */
export interface PendingPut extends Omit<LeasedPut, "lease"> {
  readonly register: string;
  /** The request context of this put. Each put keeps its own, because puts of different users are batched together. */
  readonly context: LeaseContext;
  readonly deadline: number;
  readonly resolve: (written: WriteResult) => void;
  readonly reject: (error: unknown) => void;
}

/** Puts of different keys with the same lease, which one transaction writes. */
export interface PutBatch {
  readonly lease: string;
  readonly puts: readonly PendingPut[];
  readonly registers: readonly string[];
  readonly deadline: number;
  /** Writes the batch on this node, and returns the puts that do not fit in the lease. */
  readonly runHere: (shouldYield?: () => boolean) => Promise<readonly PendingPut[]>;
}

/** Like `runHere`, but on any node. It is injected because transactions are built on leases. */
type RouteBatch = (batch: PutBatch) => Promise<readonly PendingPut[]>;

/** The puts that wait for the running batch of their lease, by replica and lease id. */
const queuesByReplica = new WeakMap<Replica, Map<string, PendingPut[]>>();

/** Writes a key that is deleted when its lease ends, unless it has been overwritten by then. */
export function putWithLease(
  node: LeaseContext,
  { key, value, lease, condition, expected }: LeasedPut,
  deadline: number,
  route: RouteBatch = ({ runHere }) => runHere(),
): Promise<WriteResult> {
  return new Promise((resolve, reject) => {
    const register = registerOfKey(key);
    const copy = validateAndCopyValue(node, value);
    const put = { key, register, value: copy, condition, expected, deadline, context: node, resolve, reject };
    registerOfLease(lease);
    enqueuePut(node, lease, put, route).catch(reject);
  });
}

/** Batches concurrent puts with the same lease. Each put also changes the lease, so they would otherwise run serially. */
async function enqueuePut(node: LeaseContext, lease: string, put: PendingPut, route: RouteBatch): Promise<void> {
  const replica = node.replica();
  const queues = queuesByReplica.getOrInsertComputed(replica, () => new Map());
  const running = queues.get(lease);
  if (running !== undefined) {
    if (running.length >= waitingMax) throw overloadedError(lease);
    running.push(put);
    return;
  }
  const queue = [put];
  queues.set(lease, queue);
  while (queue.length > 0) {
    const [batch, nowMs] = [takeBatch(queue, replica), node.clock.now()];
    for (const { deadline, reject } of batch) if (deadline <= nowMs) reject(overloadedError(lease));
    const puts = batch.filter(({ deadline }) => deadline > nowMs);
    if (puts.length > 0) await writeBatch(node, lease, puts, route);
  }
  queues.delete(lease);
}

function overloadedError(id: string): ServiceError {
  return new ServiceError("OVERLOADED", `too many concurrent puts use lease ${id}; retry later`);
}

/** Removes the next batch from the queue. A batch has at most one put of each key, which preserves their order. */
function takeBatch(queue: PendingPut[], replica: Replica): readonly PendingPut[] {
  const keys = new Set<string>();
  let bytes = 0;
  const end = queue.findIndex(({ register, value }, index) => {
    // The transaction also rewrites the value that the key has now, when it locks the key.
    bytes += Math.max(value.length, replica.internal.sizeAtHand(register) ?? 0);
    if (keys.has(register) || index === batchMax || (index > 0 && bytes > batchBytesMax)) return true;
    keys.add(register);
    return false;
  });
  return queue.splice(0, end < 0 ? queue.length : end);
}

/** Writes a batch of puts. Every put of the batch is eventually resolved or rejected. */
async function writeBatch(
  node: LeaseContext,
  lease: string,
  puts: readonly PendingPut[],
  route: RouteBatch,
): Promise<void> {
  let unsettled = puts;
  try {
    unsettled = await writePutsThatFit(node, lease, puts, route);
    if (unsettled.length === 0) return;
    const wanted = unsettled.map(({ register }) => register);
    await pruneLease(node, lease, wanted, latestDeadline(unsettled));
    for (const { reject } of await writePutsThatFit(node, lease, unsettled, route)) reject(leaseFullError(node, lease));
  } catch (error) {
    if (unsettled.length > 1 && error instanceof OperationError && error.reason === "VALUE_TOO_LARGE") {
      // The batch does not fit into a commit record together with a long list of keys, but each of its puts does.
      const half = unsettled.length >> 1;
      for (const part of [unsettled.slice(0, half), unsettled.slice(half)]) await writeBatch(node, lease, part, route);
      return;
    }
    for (const { reject } of unsettled) reject(error);
  }
}

/** Writes the puts that fit in the lease, and returns the rest. */
function writePutsThatFit(
  node: LeaseContext,
  lease: string,
  puts: readonly PendingPut[],
  route: RouteBatch,
): Promise<readonly PendingPut[]> {
  const registers = [...puts.map(({ register }) => register), leasePrefix + lease];
  const runHere = (shouldYield?: () => boolean) => writeLocally(node, batch, shouldYield);
  const batch: PutBatch = { lease, puts, registers, deadline: latestDeadline(puts), runHere };
  return route(batch);
}

async function writeLocally(
  node: LeaseContext,
  { lease, puts, registers, deadline }: PutBatch,
  shouldYield: (() => boolean) | undefined,
): Promise<readonly PendingPut[]> {
  const revisions = new Map<string, string | undefined>();
  const outcomes = await node
    .replica()
    .transact(registers, (contents) => resolveBatch(lease, puts, contents), deadline, {
      onKey: (key, after) => revisions.set(key, after?.revision),
      shouldYield,
    });
  const full: PendingPut[] = [];
  for (const [put, outcome] of outcomes) {
    if (outcome === "full") full.push(put);
    else if (outcome instanceof ServiceError) put.reject(outcome);
    else put.resolve({ ...outcome, revision: revisions.get(put.register) ?? "" });
  }
  return full;
}

function latestDeadline(puts: readonly PendingPut[]): number {
  return Math.max(...puts.map(({ deadline }) => deadline));
}

type Outcome = Omit<WriteResult, "revision"> | ServiceError | "full";

/** The writes of a batch, and the outcome of each put. As in a transaction, the condition is checked before the lease. */
function resolveBatch(
  lease: string,
  puts: readonly PendingPut[],
  contents: Contents,
): Resolution<ReadonlyMap<PendingPut, Outcome>> {
  const [writes, tags] = [new Map<string, Uint8Array | undefined>(), new Map<string, string>()];
  const outcomes = new Map<PendingPut, Outcome>();
  const leases = new LeaseChanges(contents);
  for (const put of puts) {
    const { key, register, value, condition, context } = put;
    const current = contents.get(register);
    const rejection =
      condition?.holds(current?.revision) === false
        ? conditionFailedError(describeKey(key), condition, current?.revision)
        : leases.attach(context, lease, register);
    outcomes.set(put, rejection ?? { created: current === undefined, version: (current?.version ?? 0) + 1 });
    if (rejection !== undefined) continue;
    writes.set(register, value);
    tags.set(register, lease);
  }
  leases.addTo(writes);
  return { writes, tags, output: outcomes };
}
