import type { Change } from "@quorate/replica";
import { type Lease, type Lock, type Place, encoded, isOfGrant, lockIn } from "./content.ts";

// The changes to the wait queue of a lock. Pure, and each is safe to repeat.

/** The length limit of a wait queue, including the holder. */
export const placesMax = 1_000;

/** A place that more requests claim stops tracking them. */
const requestsMax = 16;

/** The identity of a holder or waiter. */
export type Party = Pick<Place, "lease" | "by">;

/** Appends a place to the queue, or claims the one that the party already has. */
export interface Entry extends Party, Pick<Lease, "grant" | "strict"> {
  readonly value: string;
  /** The fencing token must be higher than this. */
  readonly least: number;
  /** The id with which the request can withdraw. */
  readonly request?: string;
  /** Whether a place that already exists must outlast this request and all earlier ones. */
  readonly keepsPlace: boolean;
}

/** Gives up one request's claim. The place is removed with its last claim. */
export interface Withdrawal extends Party {
  readonly request: string;
  /** The caller is told that it is no longer queued, so a waiting place is removed unless a later request claims it. */
  readonly isFinal: boolean;
}

/** Release 0.2.0 forwards and understands `join`, `leave` and `end` only. */
export type LockStep =
  | readonly ["enter", entry: Entry]
  | readonly ["withdraw", withdrawal: Withdrawal]
  | readonly ["leave", lease: string, by: string, fence?: number]
  | readonly ["expire", ...fences: readonly number[]]
  | readonly ["join", lease: string, by: string, value: string, least?: number]
  | readonly ["end", ...leases: readonly string[]];

export interface LockStepped {
  /** Undefined after a removal, and if the queue was full. */
  readonly standing: Standing | undefined;
  /** Whether the step found the place that it was about. */
  readonly hadPlace: boolean;
}

/** A position in the queue. */
export interface Standing {
  readonly fence: number;
  /** The number of places before it: 0 for the holder. */
  readonly ahead: number;
}

/** The lock after a step, which is the same object if nothing changed. */
interface Result extends LockStepped {
  readonly lock: Lock;
}

/** The step as a change of the lock's register. */
export function lockChange(step: LockStep): Change<LockStepped> {
  return (current) => {
    const before = lockIn(current);
    const { lock, ...output } = stepped(before, step);
    return lock === before ? { kind: "keep", output } : { kind: "write", payload: encoded(lock), output };
  };
}

function stepped(lock: Lock, step: LockStep): Result {
  switch (step[0]) {
    case "enter":
      return entered(lock, step[1]);
    case "withdraw":
      return withdrawn(lock, step[1]);
    case "leave": {
      const [, lease, by, fence] = step;
      // With a token, a late repetition cannot release a later acquisition.
      return without(lock, (place) => isOf(place, { lease, by }) && (fence === undefined || fence === place.fence));
    }
    case "expire": {
      const fences = new Set(step.slice(1));
      return without(lock, ({ fence }) => fences.has(fence));
    }
    case "join": {
      const [, lease, by, value, least = 0] = step;
      const grant = lock.places.findLast((place) => isOf(place, { lease, by }))?.grant;
      return entered(lock, { lease, by, value, least, grant, keepsPlace: true });
    }
    case "end": {
      const leases = new Set(step.slice(1));
      return without(lock, ({ lease }) => leases.has(lease));
    }
  }
}

function entered(lock: Lock, entry: Entry): Result {
  const { lease, by, value, least, grant, request, keepsPlace } = entry;
  const { places } = lock;
  const ahead = places.findIndex((place) => isOf(place, entry) && isOfGrant(place, entry));
  const place = places[ahead];
  if (place === undefined) {
    if (places.length >= placesMax) return { lock, standing: undefined, hadPlace: false };
    const fence = Math.max(lock.fence, least) + 1;
    const added = { lease, by, fence, value, grant, requests: request === undefined ? undefined : [request] };
    return { lock: { fence, places: [...places, added] }, standing: { fence, ahead: places.length }, hadPlace: false };
  }
  const found = { standing: { fence: place.fence, ahead }, hadPlace: true };
  const { requests } = place;
  if (requests === undefined || (request !== undefined && requests.includes(request))) return { lock, ...found };
  const isTracked = request !== undefined && !keepsPlace && requests.length < requestsMax;
  return { lock: withRequests(lock, place, isTracked ? [...requests, request] : undefined), ...found };
}

function withdrawn(lock: Lock, withdrawal: Withdrawal): Result {
  const { request, isFinal } = withdrawal;
  const place = lock.places.findLast((each) => isOf(each, withdrawal) && (each.requests?.includes(request) ?? true));
  // Any other request for the first place may have answered "acquired" (R24).
  const endsEarlier = isFinal && place !== lock.places[0];
  if (place === undefined || (place.requests === undefined && !endsEarlier)) return without(lock, () => false);
  const { requests = [] } = place;
  // While a later request keeps the place, an earlier one may still acquire the lock, so it must keep its claim.
  const isLatest = requests.indexOf(request) === requests.length - 1;
  const left = endsEarlier && isLatest ? [] : requests.filter((id) => id !== request);
  if (left.length === 0) return without(lock, (each) => each === place);
  return { lock: withRequests(lock, place, left), standing: undefined, hadPlace: true };
}

function withRequests(lock: Lock, place: Place, requests: readonly string[] | undefined): Lock {
  return { ...lock, places: lock.places.map((each) => (each === place ? { ...place, requests } : each)) };
}

function without(lock: Lock, isRemoved: (place: Place) => boolean): Result {
  const places = lock.places.filter((place) => !isRemoved(place));
  const hadPlace = places.length < lock.places.length;
  return { lock: hadPlace ? { fence: lock.fence, places } : lock, standing: undefined, hadPlace };
}

function isOf(place: Place, { lease, by }: Party): boolean {
  return place.lease === lease && place.by === by;
}
