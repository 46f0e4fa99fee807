import { type Configuration, membersOf } from "@quorate/membership";
import { BoundedMap } from "@quorate/primitives";
import { type ProposerId, type StoreId, majority } from "@quorate/synod";
import type { Frame } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import { peersMax } from "./peers.ts";

/** The interval at which the wall-clock time is piggybacked on a frame to each member. */
const reportIntervalMs = 1_000;

/** A member that sends frames without the time for this long has a clock without the method `wall`. */
const reportTimeoutMs = 5_000;

export type TimeFields = Pick<Frame, "wallMs" | "agreedMs">;

const noFields: TimeFields = {};

/**
 * Tracks the members' wall clocks. A single clock may be an hour ahead, and trusting it would fire alarms and timeouts
 * early (R74). Each reading advances with this node's monotonic clock, so an unresponsive member changes nothing. All
 * stored readings are offsets from that clock.
 */
export class WallClocks {
  readonly #self: StoreId;
  readonly #clock: Clock;
  readonly #configuration: () => Configuration | undefined;
  /** The clock offset of each store. Network latency makes each clock appear slightly behind. */
  readonly #clocks = new BoundedMap<StoreId, number>(peersMax);
  /** The time reported by a node that knows the clocks of all members. */
  #agreed: number | undefined;
  readonly #reportedAtMs = new BoundedMap<StoreId, number>(peersMax);
  readonly #processes = new BoundedMap<StoreId, { readonly id: ProposerId; readonly sinceMs: number }>(peersMax);

  constructor(self: StoreId, clock: Clock, configuration: () => Configuration | undefined) {
    this.#self = self;
    this.#clock = clock;
    this.#configuration = configuration;
  }

  /** Returns the time fields for a frame to this store, if they are due. */
  timeFieldsFor(store: StoreId | ""): TimeFields {
    if (store === "" || this.#clock.wall === undefined) return noFields;
    const now = this.#clock.now();
    if (now - (this.#reportedAtMs.get(store) ?? Number.NEGATIVE_INFINITY) < reportIntervalMs) return noFields;
    this.#reportedAtMs.set(store, now);
    const wallMs = this.#clock.wall();
    const { times, members } = this.#knownClocks(now);
    return members > 0 && times.length === members
      ? { wallMs, agreedMs: now + majorityTime(times, members) }
      : { wallMs };
  }

  /** Records the time fields of a received frame, which may be absent. */
  recordFrame(store: StoreId, process: ProposerId, { wallMs, agreedMs }: TimeFields): void {
    if (this.#processes.get(store)?.id !== process) {
      // The sender's process is new and knows no other clocks yet, so include the time in the next frame to it.
      this.#reportedAtMs.delete(store);
      this.#processes.set(store, { id: process, sinceMs: this.#clock.now() });
    }
    if (wallMs === undefined) return;
    const now = this.#clock.now();
    this.#clocks.set(store, wallMs - now);
    if (agreedMs !== undefined) this.#agreed = agreedMs - now;
  }

  /** Returns the time that a majority of the members' clocks has reached, or undefined if too few clocks are known. */
  time(): number | undefined {
    return this.#clusterTime(majorityTime);
  }

  /**
   * Returns the time that a majority has not passed yet. If few clocks are known, it may be later than `time()`, so an
   * expiry computed from it never fires early.
   */
  timeAtMost(): number | undefined {
    return this.#clusterTime((times, members) => times.at(-majority(members)) as number);
  }

  #clusterTime(choose: (times: readonly number[], members: number) => number): number | undefined {
    const now = this.#clock.now();
    const { times, members } = this.#knownClocks(now);
    if (members === 0) return undefined;
    // With one clock wrong and another unknown, it is impossible to decide which of two readings is right.
    const isUnsure = times.length < members;
    if (isUnsure && this.#agreed !== undefined) return now + this.#agreed;
    return times.length < majority(members) ? undefined : now + choose(times, members);
  }

  /** Returns the known clocks of the members, latest first. */
  #knownClocks(now: number): { readonly times: readonly number[]; readonly members: number } {
    const configuration = this.#configuration();
    const ownMs = this.#clock.wall?.();
    if (configuration === undefined || ownMs === undefined) return { times: [], members: 0 };
    const times: number[] = [];
    let members = 0;
    for (const { store } of membersOf(configuration)) {
      const time = store === this.#self ? ownMs - now : this.#clocks.get(store);
      if (time !== undefined) insertDescending(times, time);
      if (time !== undefined || !this.#reportsNoTime(store, now)) members++;
    }
    return { times, members };
  }

  #reportsNoTime(store: StoreId, now: number): boolean {
    const process = this.#processes.get(store);
    return process !== undefined && now - process.sinceMs > reportTimeoutMs;
  }
}

function majorityTime(times: readonly number[], members: number): number {
  return times[majority(members) - 1] as number;
}

/** Every transition reads the time, and for a few elements this is much faster than `sort`. */
function insertDescending(times: number[], time: number): void {
  let index = times.length;
  for (; index > 0 && (times[index - 1] as number) < time; index--) times[index] = times[index - 1] as number;
  times[index] = time;
}
