import { keyPermission } from "../auth/required-permissions.ts";
import { allow } from "../auth/context.ts";
import { lockCommand } from "./commands.ts";
import { ServiceError } from "../base/error.ts";
import { checkText } from "../kv/kv.ts";
import { type Lease, type Lock, type Place, amended, isOfGrant, leaseIn, lockIn, lockPrefix } from "./content.ts";
import { leastFence } from "./fencing-tokens.ts";
import { doAllMembersRecord, noSuchLease, readLease, registerOfLease, renewLease, shortId } from "./lease.ts";
import { checkAttach, checkOwner, isRestricted, spanToRecord, type LeaseContext } from "./permissions.ts";
import { type LockStep, type LockStepped, type Party, type Standing, lockChange, placesMax } from "./queue.ts";

const nameBytesMax = 512;
const valueBytesMax = 4_096;
const byBytesMax = 64;

/** A waiter rereads the lock at this interval, in case the local store missed a change. */
const checkMs = 1_000;

/**
 * The number of waiters whose leases are checked together. It doubles while the holder keeps turning out to be expired.
 */
const batchMax = 64;

export interface LockRequest extends Party {
  readonly name: string;
}

export interface Acquisition extends LockRequest {
  readonly value: string;
}

/**
 * Joins the queue and waits until `until`, a time of the node's clock. The caller renews the lease, and calls again to wait
 * longer. If the call that created the place is cancelled, the place is removed.
 */
export async function acquireLock(
  node: LeaseContext,
  acquisition: Acquisition,
  until: number,
  cancelled?: AbortSignal,
): Promise<Standing> {
  const claim = await claimFor(node, acquisition);
  try {
    const standing = await turnOf(node, claim, await enter(node, claim, true), until, cancelled);
    try {
      allow(node, "lock", keyPermission("write", claim.name));
    } catch (error) {
      await withdraw(node, claim, true);
      throw error;
    }
    return standing;
  } finally {
    // A retry through a node of release 0.2.0 leaves no record in the place, and may hold the lock by now.
    if (cancelled?.aborted === true && doAllMembersRecord(node)) await withdraw(node, claim, false);
  }
}

/** The state of a caller's connection. */
export interface Connection {
  /** Aborted when the caller closes its side. It may still read the answer. */
  readonly ended: AbortSignal;
  /** Whether no answer can reach the caller any more. */
  readonly isClosed: () => boolean;
}

/**
 * Waits for a lock on behalf of a caller that cannot send keep-alives meanwhile: the open request stands in for them. Resolves
 * with the fencing token, or leaves the queue and throws.
 */
export async function acquireOrLeave(
  node: LeaseContext,
  acquisition: Acquisition,
  waitMs: number,
  { ended, isClosed }: Connection,
): Promise<number> {
  const { clock, leaseExpiry } = node;
  const until = clock.now() + waitMs;
  const claim = await claimFor(node, acquisition);
  try {
    let standing = await enter(node, claim, false);
    const isQueued = standing.ahead > 0 && waitMs > 0;
    const isGone = (): boolean => isClosed() || (isQueued && ended.aborted);
    // The first pass does not wait: the lease may be about to expire.
    for (let renewAt = clock.now(); ; renewAt = clock.now() + claim.granted.ttlMs / 3) {
      standing = await turnOf(node, claim, standing, Math.min(until, renewAt), ended);
      allow(node, "lock", keyPermission("write", claim.name));
      if (isGone()) break;
      if (standing.ahead > 0 && leaseExpiry.isStopped) throw new ServiceError("DRAINING", `${node.name} is stopping`);
      if (standing.ahead > 0 && clock.now() >= until) break;
      // After the last wait too, so that the holder starts with a full TTL.
      await renewLease(node, claim.lease, stepDeadline(node), claim.granted);
      if (standing.ahead === 0 && !isGone()) return standing.fence;
    }
    const why = isGone() ? "the client closed the connection" : `${standing.ahead} ahead in the queue`;
    throw new ServiceError("LOCKED", `the lock was not acquired: ${why}`, { ahead: String(standing.ahead) });
  } catch (error) {
    await withdraw(node, claim, !ended.aborted);
    throw error;
  }
}

/** One validated request for a lock. */
interface Claim extends Acquisition {
  readonly register: string;
  readonly request: string;
  readonly granted: Lease;
  readonly least: number;
}

/** Throws INVALID_ARGUMENT unless the name and the value of a lock are valid. */
export function checkLock({ name, value }: Pick<Acquisition, "name" | "value">): void {
  registerOfLock(name);
  checkSize("value", value, valueBytesMax);
}

async function claimFor(node: LeaseContext, acquisition: Acquisition): Promise<Claim> {
  const { name, lease, by, value } = acquisition;
  checkLock(acquisition);
  checkSize("by", by, byBytesMax);
  const least = await leastFence(node.replica(), stepDeadline(node));
  const granted = await readLease(node, lease, stepDeadline(node));
  if (granted === undefined) throw noSuchLease(lease);
  checkAttach(node, "lock", lease, granted, `kv/${name}`);
  if (spanToRecord(node, granted, name) !== undefined) await recordSpan(node, lease, name);
  return { name, lease, by, value, register: registerOfLock(name), request: shortId(node), granted, least };
}

/** Records the permission that later keep-alives of the lease must still have. */
async function recordSpan(node: LeaseContext, id: string, name: string): Promise<void> {
  await node.replica().change(
    registerOfLease(id),
    (current) => {
      const lease = current && leaseIn(current);
      const span = lease && spanToRecord(node, lease, name);
      if (current === undefined || lease === undefined || span === undefined)
        return { kind: "keep", output: undefined };
      const payload = amended(current, { ...lease, lockSpans: [...(lease.lockSpans ?? []), span] });
      return { kind: "write", payload, output: undefined };
    },
    stepDeadline(node),
  );
}

async function enter(node: LeaseContext, claim: Claim, keepsPlace: boolean): Promise<Standing> {
  const { register, lease, by, value, least, request } = claim;
  const { grant, strict } = claim.granted;
  const entry: LockStep = ["enter", { lease, by, value, least, request, grant, strict, keepsPlace }];
  let { standing } = await step(node, register, entry);
  if (standing !== undefined) return standing;
  // Each attempt checks other places, because expired ones may be anywhere in the queue.
  const { places } = lockIn(await node.replica().read(register, stepDeadline(node)));
  const from = Math.floor(node.clock.now()) % placesMax;
  const some = [...places.slice(from), ...places.slice(0, from)].slice(0, batchMax);
  if (await removeExpired(node, register, places, some)) ({ standing } = await step(node, register, entry));
  if (standing !== undefined) return standing;
  throw new ServiceError("OVERLOADED", `the lock already has ${placesMax} waiters`, { limit: String(placesMax) });
}

/** Waits until the place is first, `until` has passed or the signal fires. */
async function turnOf(
  node: LeaseContext,
  { register, lease, granted }: Claim,
  standing: Standing,
  until: number,
  signal: AbortSignal | undefined,
): Promise<Standing> {
  if (standing.ahead === 0) return standing;
  const { fence } = standing;
  const ahead = await pollUntil(node, register, until, signal, ({ places }) => {
    const found = places.findIndex((place) => place.fence === fence);
    return { found, isOver: found <= 0, isNear: found === 1 };
  });
  if (ahead >= 0) return { fence, ahead };
  if (!isLive(granted, await readLease(node, lease, stepDeadline(node)))) throw noSuchLease(lease);
  throw new ServiceError(
    "LOCKED",
    "the lock was not acquired: another request with the same lease released it or stopped waiting for it",
  );
}

/** If this fails, the place ends with its lease. */
async function withdraw(node: LeaseContext, { register, lease, by, request }: Claim, isFinal: boolean): Promise<void> {
  await step(node, register, ["withdraw", { lease, by, request, isFinal }]).catch(() => undefined);
}

/** Releases a lock or leaves its queue; resolves with whether the caller had a place. */
export async function releaseLock(
  node: LeaseContext,
  { name, lease, by, fence }: LockRequest & { readonly fence?: number | undefined },
): Promise<boolean> {
  registerOfLease(lease);
  const register = registerOfLock(name);
  if (isRestricted(node))
    checkOwner(node, "lock release", lease, (await readLease(node, lease, stepDeadline(node))) ?? {});
  const left = fence === undefined ? (["leave", lease, by] as const) : (["leave", lease, by, fence] as const);
  return (await step(node, register, left)).hadPlace;
}

/** The holder of a lock. `fence` is 0 if the lock is free. */
export interface Holder {
  readonly fence: number;
  readonly value: string;
  readonly lease: string;
  readonly waiting: number;
}

/** Returns the holder of a lock. While its fencing token equals `otherThan`, waits for a change until `until`. */
export async function holderOf(
  node: LeaseContext,
  { name, otherThan }: { readonly name: string; readonly otherThan: number | undefined },
  until: number,
  cancelled?: AbortSignal,
): Promise<Holder> {
  return await pollUntil(node, registerOfLock(name), until, cancelled, ({ places: [first, ...others] }) => {
    const { fence = 0, value = "", lease = "" } = first ?? {};
    return { found: { fence, value, lease, waiting: others.length }, isOver: fence !== otherThan, isNear: true };
  });
}

/** What a waiter concludes from the state of a lock. */
interface Observation<Found> {
  readonly found: Found;
  /** Whether the wait is over. */
  readonly isOver: boolean;
  /** Whether the waiter must wake on the next change. Otherwise each change would wake the whole queue. */
  readonly isNear: boolean;
}

/** Rereads a lock until `look` is satisfied, `until` has passed or the signal fires. */
async function pollUntil<Found>(
  node: LeaseContext,
  register: string,
  until: number,
  signal: AbortSignal | undefined,
  look: (lock: Lock) => Observation<Found>,
): Promise<Found> {
  const { clock, leaseExpiry } = node;
  for (let subscribed: readonly string[] = [register]; ; ) {
    // Subscribe before reading, so that no change is missed in between.
    const nextChange = leaseExpiry.nextChange(
      subscribed,
      Math.min(checkMs, until - clock.now()),
      (changed, current) => {
        if (current === undefined) return true;
        if (changed !== register) return false;
        const { isOver, isNear } = look(lockIn(current));
        return isOver || isNear;
      },
    );
    signal?.addEventListener("abort", nextChange.end);
    try {
      const lock = await readLiveLock(node, register);
      const { found, isOver, isNear } = look(lock);
      if (isOver || clock.now() >= until || leaseExpiry.isStopped || signal?.aborted === true) return found;
      const [holder] = lock.places;
      const wanted = isNear && holder !== undefined ? [register, registerOfLease(holder.lease)] : [register];
      const isSubscribed = wanted.every((each) => subscribed.includes(each));
      subscribed = wanted;
      if (isSubscribed) await nextChange.done;
    } finally {
      signal?.removeEventListener("abort", nextChange.end);
      nextChange.end();
    }
  }
}

/** Reads a lock after removing any holder whose lease has expired. */
async function readLiveLock(node: LeaseContext, register: string): Promise<Lock> {
  for (let limit = batchMax; ; limit *= 2) {
    const lock = lockIn(await node.replica().read(register, stepDeadline(node)));
    const [holder] = lock.places;
    if (holder === undefined || isLive(holder, await readLease(node, holder.lease, stepDeadline(node)))) return lock;
    // Hundreds of waiters may have crashed, together or one by one.
    await removeExpired(node, register, lock.places, lock.places.slice(0, limit));
  }
}

/** Reads the leases of `sample`, and removes all places of those that have ended; resolves with whether there were any. */
async function removeExpired(
  node: LeaseContext,
  register: string,
  places: readonly Place[],
  sample: readonly Place[],
): Promise<boolean> {
  const ids = [...new Set(sample.map(({ lease }) => lease))];
  const leases = new Map(
    await Promise.all(ids.map(async (id) => [id, await readLease(node, id, stepDeadline(node))] as const)),
  );
  // By token: the lease id may be granted again and take a new place before this step is applied.
  const fences = places
    .filter((place) => leases.has(place.lease) && !isLive(place, leases.get(place.lease)))
    .map(({ fence }) => fence);
  return fences.length > 0 && (await step(node, register, ["expire", ...fences])).hadPlace;
}

function isLive(place: Pick<Place, "grant">, lease: Lease | undefined): boolean {
  return lease !== undefined && isOfGrant(place, lease);
}

async function step(node: LeaseContext, register: string, taken: LockStep): Promise<LockStepped> {
  return (await node.replica().change(register, lockChange(taken), stepDeadline(node), lockCommand(taken))).output;
}

function checkSize(field: string, text: string, limit: number): void {
  if (Buffer.byteLength(text) <= limit) return;
  throw new ServiceError(
    "INVALID_ARGUMENT",
    `${field} must be at most ${limit} bytes, got ${Buffer.byteLength(text)}`,
    {
      field,
      limit: String(limit),
    },
  );
}

function registerOfLock(name: string): string {
  checkText("name", name, nameBytesMax);
  return lockPrefix + name;
}

/** Each step of a wait gets the full request timeout. */
function stepDeadline({ clock, requestTimeoutMs }: LeaseContext): number {
  return clock.now() + requestTimeoutMs;
}
