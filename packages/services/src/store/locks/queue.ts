import type { Change, Command, Decision } from "@quorate/replica";
import { type CommandHandlers, commandKind, decodeJson, encodeTagged, withEncodedOutput } from "../base/commands.ts";
import { type Lease, type Lock, type QueueEntry, belongsToGrant } from "../leases/content.ts";
import { decodeLock, encodedSizeOf, encodeLock } from "./queue-encoding.ts";
import {
  type Pages,
  countEntriesAhead,
  pagesBeforeFirstEntry,
  pagesContainingTokens,
  pagesForWaiter,
  queueLength,
  withPagesLoaded,
  withPagesStored,
} from "./queue-pages.ts";

// The changes to the wait queue of a lock. Pure, and each is safe to repeat.

/** The length limit of a wait queue, excluding the holder. */
export const waitersMax = 1_000;

/** An entry that more requests than this have claimed stops tracking them. */
const requestsMax = 16;

/** The identity of a holder or waiter. */
export type Party = Pick<QueueEntry, "lease" | "by">;

/** A request to append an entry to the queue, or to claim the one that the caller already has. */
export interface EnterRequest extends Party, Pick<Lease, "grant" | "strict"> {
  readonly value: string;
  /** The {@link Lock.creation} id to use if the lock does not exist. It must differ for every step. */
  readonly creation: string;
  /** The lower bound for fencing tokens, as read after the lock with this {@link Lock.creation} id was created. */
  readonly floor?: { readonly creation: string; readonly least: number } | undefined;
  /** The size limit of the queue. Any number of its pages must fit back into the register. */
  readonly bytesMax: number;
  /** The id with which the request can withdraw. */
  readonly request: string;
  /** Whether an entry that already exists must outlast this request and all earlier ones. */
  readonly keepsPlace: boolean;
}

/** Withdraws one request's claim. The entry is removed with its last claim. */
export interface Withdrawal extends Party {
  readonly request: string;
  /**
   * Set if the caller is notified that it is no longer queued. A waiting entry is then removed unless a later request
   * claims it.
   */
  readonly isFinal: boolean;
}

/** An operation on the wait queue of a lock. */
export type LockStep =
  | readonly ["enter", entry: EnterRequest]
  | readonly ["withdraw", withdrawal: Withdrawal]
  | readonly ["leave", lease: string, by: string, fence?: number]
  | readonly ["expire", ...fences: readonly number[]]
  | readonly ["store", generation: number, pages: Pages]
  | readonly ["reclaim", floor: number];

export interface LockStepResult {
  /** The caller's position in the queue. Undefined after a removal, and if the queue was full. */
  readonly standing: QueuePosition | undefined;
  /** Whether the step found the entry that it refers to. */
  readonly hadPlace: boolean;
  /**
   * Set if the entry was not added. Read the lower bound for fencing tokens, and repeat the operation with it and this
   * {@link Lock.creation} id.
   */
  readonly needsFloor?: string;
  /** Nothing was changed: repeat the step with the content of these pages. */
  readonly needsPages?: readonly string[];
}

/** A position in the queue. */
export interface QueuePosition {
  readonly fence: number;
  /** The number of entries before it: 0 for the holder. */
  readonly ahead: number;
}

/** The lock after a step, which is the same object if nothing changed. */
interface Result extends LockStepResult {
  readonly lock: Lock;
}

/**
 * Returns the step as a change of the lock's register. `pages` contains the pages that an earlier attempt requested.
 * `floor` is the token floor, if it is read in the same transaction as the lock.
 */
export function lockChange(step: LockStep, pages: Pages = {}, floor?: number): Change<LockStepResult> {
  return (current) => {
    if (current === undefined && step[0] === "enter" && floor === undefined) return createLock(step[1]);
    const stored: Lock = current === undefined ? { fence: floor ?? 0, places: [] } : decodeLock(current);
    const emptyResult = { standing: undefined, hadPlace: false };
    if (step[0] === "reclaim") {
      const isReclaimable = current !== undefined && stored.places.length === 0 && stored.fence <= step[1];
      return { kind: isReclaimable ? "delete" : "keep", output: emptyResult };
    }
    const affected = pagesAffected(stored, step);
    if (affected.some((id) => pages[id] === undefined))
      return { kind: "keep", output: { ...emptyResult, needsPages: affected } };
    const before = withPagesLoaded(stored, affected, pages);
    const { lock, ...output } = applyStep(before, step);
    if (lock === before) return { kind: "keep", output };
    // The holder is never in a page, so that one read finds it.
    const next = pagesBeforeFirstEntry(lock, pages);
    if (next.some((id) => pages[id] === undefined))
      return { kind: "keep", output: { ...emptyResult, needsPages: next } };
    return { kind: "write", payload: encodeLock(withPagesLoaded(lock, next, pages)), output };
  };
}

/**
 * Creates a lock without issuing a fencing token (R72). A lock of this name may have been deleted at any earlier time,
 * so only a lower bound for tokens that is read afterwards is certain to cover the tokens it issued.
 */
function createLock({ creation }: EnterRequest): Decision<LockStepResult> {
  const payload = encodeLock({ fence: 0, places: [], creation });
  return { kind: "write", payload, output: { standing: undefined, hadPlace: false, needsFloor: creation } };
}

/** Returns the pages that may contain an entry that the step affects. */
function pagesAffected(lock: Lock, step: LockStep): readonly string[] {
  if (step[0] === "enter" || step[0] === "withdraw") return pagesForWaiter(lock, step[1]);
  if (step[0] === "leave") return pagesForWaiter(lock, { lease: step[1], by: step[2] });
  return step[0] === "expire" ? pagesContainingTokens(lock, new Set(step.slice(1) as number[])) : [];
}

function applyStep(lock: Lock, step: Exclude<LockStep, readonly ["reclaim", number]>): Result {
  switch (step[0]) {
    case "enter":
      return applyEnter(lock, step[1]);
    case "withdraw":
      return applyWithdrawal(lock, step[1]);
    case "leave": {
      const [, lease, by, fence] = step;
      // If a release names its fencing token, a delayed duplicate cannot release a later acquisition.
      return removeEntries(
        lock,
        (place) => belongsToCaller(place, { lease, by }) && (fence === undefined || fence === place.fence),
      );
    }
    case "expire": {
      const fences = new Set(step.slice(1));
      return removeEntries(lock, ({ fence }) => fences.has(fence));
    }
    case "store":
      return { lock: withPagesStored(lock, step[1], step[2]), standing: undefined, hadPlace: false };
  }
}

function applyEnter(lock: Lock, entry: EnterRequest): Result {
  const { request, keepsPlace } = entry;
  const place = lock.places.find((each) => belongsToCaller(each, entry) && belongsToGrant(each, entry));
  if (place === undefined) return appendEntry(lock, entry);
  const found = { standing: { fence: place.fence, ahead: countEntriesAhead(lock, place.fence) }, hadPlace: true };
  const { requests } = place;
  if (requests === undefined || requests.includes(request)) return { lock, ...found };
  const isTracked = !keepsPlace && requests.length < requestsMax;
  return { lock: withRequests(lock, place, isTracked ? [...requests, request] : undefined), ...found };
}

function appendEntry(lock: Lock, { lease, by, value, grant, request, floor, bytesMax }: EnterRequest): Result {
  const { creation } = lock;
  const rejected = { lock, standing: undefined, hadPlace: false };
  if (creation !== undefined && floor?.creation !== creation) return { ...rejected, needsFloor: creation };
  const ahead = queueLength(lock);
  const fence = Math.max(lock.fence, floor?.least ?? 0) + 1;
  const places = [...lock.places, { lease, by, fence, value, grant, requests: [request] }];
  const bytes = (lock.pages ?? []).reduce((sum, page) => sum + page.bytes, encodedSizeOf(places));
  if (ahead > waitersMax || bytes > bytesMax) return rejected;
  return { lock: { ...lock, fence, places, creation: undefined }, standing: { fence, ahead }, hadPlace: false };
}

function applyWithdrawal(lock: Lock, withdrawal: Withdrawal): Result {
  const { request, isFinal } = withdrawal;
  const place = lock.places.findLast(
    (each) => belongsToCaller(each, withdrawal) && (each.requests?.includes(request) ?? true),
  );
  // Any other request for the first entry may already have returned "acquired" (R73).
  const withdrawsEarlierClaims = isFinal && place !== lock.places[0];
  if (place === undefined || (place.requests === undefined && !withdrawsEarlierClaims))
    return removeEntries(lock, () => false);
  const { requests = [] } = place;
  // While a later request keeps the entry, an earlier one may still acquire the lock, so it must keep its claim.
  const isLatest = requests.indexOf(request) === requests.length - 1;
  const remaining = withdrawsEarlierClaims && isLatest ? [] : requests.filter((id) => id !== request);
  if (remaining.length === 0) return removeEntries(lock, (each) => each === place);
  return { lock: withRequests(lock, place, remaining), standing: undefined, hadPlace: true };
}

function withRequests(lock: Lock, place: QueueEntry, requests: readonly string[] | undefined): Lock {
  return { ...lock, places: lock.places.map((each) => (each === place ? { ...place, requests } : each)) };
}

function removeEntries(lock: Lock, isRemoved: (place: QueueEntry) => boolean): Result {
  const places = lock.places.filter((place) => !isRemoved(place));
  const hadPlace = places.length < lock.places.length;
  return { lock: hadPlace ? { ...lock, places } : lock, standing: undefined, hadPlace };
}

function belongsToCaller(place: QueueEntry, { lease, by }: Party): boolean {
  return place.lease === lease && place.by === by;
}

/** {@link lockChange} as a command that can be forwarded. */
export function lockCommand(step: LockStep, pages?: Pages): Command<LockStepResult> {
  return { encode: () => encodeTagged(commandKind.lockQueue, { step, pages }), decode: decodeJson };
}

/** Executes the lock queue operations that other nodes forward. */
export const lockCommands: CommandHandlers = {
  [commandKind.lockQueue]: (content) => {
    const { step, pages } = decodeJson<{ readonly step: LockStep; readonly pages?: Pages }>(content);
    return withEncodedOutput(lockChange(step, pages));
  },
};
