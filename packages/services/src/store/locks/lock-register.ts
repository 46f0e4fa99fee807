import { requestDeadline } from "../base/context.ts";
import { type Lease, type Lock, type QueueEntry, belongsToGrant, parseLock } from "../leases/content.ts";
import { readTokenFloor } from "./fencing-tokens.ts";
import { readLease, shortId } from "../leases/lease.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import { type Pages, readFullQueue, readPages } from "./queue-pages.ts";
import {
  type EnterRequest,
  type LockStep,
  type LockStepResult,
  type QueuePosition,
  lockChange,
  lockCommand,
} from "./queue.ts";

// Reads and changes the register of a lock.

/**
 * The initial number of waiters whose leases are checked together. The batch doubles each time the next holder has
 * expired too.
 */
const initialBatchSize = 64;

/** Applies a queue operation to a lock, and reads the queue pages that the operation needs. */
export async function applyLockStep(node: LeaseContext, register: string, step: LockStep): Promise<LockStepResult> {
  const [replica, deadline] = [node.replica(), requestDeadline(node)];
  for (let pages: Pages | undefined; ;) {
    const { output } = await replica.change(register, lockChange(step, pages), deadline, lockCommand(step, pages));
    if (output.needsPages === undefined) return output;
    pages = { ...pages, ...(await readPages(replica, output.needsPages, deadline)) };
  }
}

/** Joins the queue, and creates the lock if it does not exist. Resolves with undefined if the queue is full. */
export async function enterQueue(
  node: LeaseContext,
  register: string,
  entry: Omit<EnterRequest, "creation" | "floor">,
): Promise<QueuePosition | undefined> {
  const deadline = requestDeadline(node);
  for (let floor: EnterRequest["floor"]; ;) {
    const request = { ...entry, creation: shortId(node), floor };
    const { standing, needsFloor } = await applyLockStep(node, register, ["enter", request]);
    if (needsFloor === undefined) return standing;
    floor = { creation: needsFloor, least: await readTokenFloor(node.replica(), deadline) };
  }
}

/** A linearizable read of a lock. A lock that does not exist reads as free. */
export async function readLock(node: LeaseContext, register: string): Promise<Lock> {
  return parseLock(await node.replica().read(register, requestDeadline(node)));
}

/** Reads a lock after removing any holder whose lease has expired. */
export async function readLiveLock(node: LeaseContext, register: string): Promise<Lock> {
  for (let limit = initialBatchSize; ; limit *= 2) {
    const lock = await readLock(node, register);
    const [holder] = lock.places;
    if (holder === undefined || isLive(holder, await readLease(node, holder.lease, requestDeadline(node)))) return lock;
    // Hundreds of waiters may have crashed, together or one by one. A single crash does not justify reading the pages.
    const entries =
      limit === initialBatchSize
        ? lock.places
        : await readFullQueue(node.replica(), register, lock, requestDeadline(node));
    await removeExpired(node, register, entries, entries.slice(0, limit));
  }
}

/** Frees space in a full queue. Resolves with whether it found expired entries. */
export async function removeSomeExpired(node: LeaseContext, register: string): Promise<boolean> {
  const entries = await readFullQueue(node.replica(), register, await readLock(node, register), requestDeadline(node));
  // Each attempt checks other entries, because expired ones may be anywhere in the queue.
  const from = Math.floor(node.clock.now()) % Math.max(1, entries.length);
  const sample = [...entries.slice(from), ...entries.slice(0, from)].slice(0, initialBatchSize);
  return await removeExpired(node, register, entries, sample);
}

/**
 * Reads the leases of `sample`, and removes all entries of those that have ended. Resolves with whether there were any.
 */
async function removeExpired(
  node: LeaseContext,
  register: string,
  entries: readonly QueueEntry[],
  sample: readonly QueueEntry[],
): Promise<boolean> {
  const ids = [...new Set(sample.map(({ lease }) => lease))];
  const leases = new Map(
    await Promise.all(ids.map(async (id) => [id, await readLease(node, id, requestDeadline(node))] as const)),
  );
  // Entries are removed by token, because the lease id may be granted again and get a new entry before this step is
  // applied.
  const fences = entries
    .filter((entry) => leases.has(entry.lease) && !isLive(entry, leases.get(entry.lease)))
    .map(({ fence }) => fence);
  return fences.length > 0 && (await applyLockStep(node, register, ["expire", ...fences])).hadPlace;
}

/** Whether the lease with which an entry was created still exists. */
export function isLive(entry: Pick<QueueEntry, "grant">, lease: Lease | undefined): boolean {
  return lease !== undefined && belongsToGrant(entry, lease);
}
