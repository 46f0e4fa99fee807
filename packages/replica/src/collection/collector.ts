import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { type Settled, type Settling, settleTombstone } from "./tombstone-round.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Clock } from "../api/ports.ts";
import type { Proposer } from "../proposer/proposer.ts";
import type { Rounds } from "../rounds/rounds.ts";
import type { Tombstone, Tombstones } from "./tombstones.ts";

export interface CollectorOptions {
  readonly tombstones: Tombstones;
  readonly inForce: ConfigurationInForce;
  readonly proposer: Proposer;
  readonly rounds: Rounds;
  readonly ballots: Ballots;
  readonly clock: Clock;
  readonly settleMs: number;
  readonly onBroken: (error: unknown) => void;
}

/** The maximum number of keys in each of the two steps of R14 (accepting and removing a tombstone) at a time. */
const keysMax = 64;

/** The maximum number of times that a removal request is sent while responses are missing. */
const askingsMax = 3;

/** The bounds of the backoff while a member does not answer. */
const probeMsMin = 250;
const probeMsMax = 5_000;

/** A tombstone that all members accepted, and that is waiting out the settle time. */
interface Ripening extends Settled {
  readonly tombstone: Tombstone;
  readonly ripeAtMs: number;
}

/** The members that block collection, and the backoff state. */
interface Blockage {
  readonly by: ReadonlyMap<StoreId, Member>;
  readonly probeMs: number;
  probeAtMs: number;
}

/**
 * Collects the tombstones that are due (R14): gets all members to accept each at one ballot, waits for the settle time,
 * and asks them to remove it. An attempt is one round in the key's queue. While a member is unreachable, only one key
 * is tried at a time, with exponential backoff.
 */
export class Collector {
  readonly #options: CollectorOptions;
  readonly #ripening = new Map<string, Ripening>();
  #blockage: Blockage | undefined;
  #trying = 0;
  #removing = 0;
  #cancelTick: (() => void) | undefined;
  #stopped = false;

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** The members that did not answer the last attempt, while any tombstone is waiting. */
  get blockedBy(): readonly Member[] {
    return this.#options.tombstones.size === 0 ? [] : [...(this.#blockage?.by.values() ?? [])];
  }

  /** Starts the timer that checks for due tombstones, unless it is running. */
  wake(): void {
    if (this.#cancelTick !== undefined || this.#stopped) return;
    const { clock, settleMs, tombstones } = this.#options;
    this.#cancelTick = clock.after(Math.max(1, settleMs / 8), () => {
      this.#cancelTick = undefined;
      this.#pump();
      if (tombstones.size > 0 || this.#ripening.size > 0) this.wake();
    });
  }

  /** Called when a frame arrives from a store. If that store blocks collection, the next attempt comes sooner. */
  hears(store: StoreId): void {
    const blockage = this.#blockage;
    if (blockage?.by.has(store) !== true) return;
    // Not immediately: a member may be up and still not answer collection requests.
    const soonMs = Math.max(probeMsMin, blockage.probeMs / 4);
    blockage.probeAtMs = Math.min(blockage.probeAtMs, this.#options.clock.now() + soonMs);
  }

  /** Restarts after a configuration change, because all current members must accept each tombstone again. */
  restart(): void {
    const { clock, tombstones } = this.#options;
    this.#blockage = undefined;
    this.#giveBack(clock.now());
    if (tombstones.size > 0) this.wake();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTick?.();
  }

  #pump(): void {
    if (this.#stopped) return;
    this.#removeRipe();
    // Collection pauses in a joint configuration (R14), while a voter is suspended (W6), and if this store is not a voter.
    if (this.#options.inForce.unanimousElectorate() === undefined) return;
    const nowMs = this.#options.clock.now();
    while (this.#trying < this.#triesMax(nowMs)) {
      const tombstone = this.#options.tombstones.takeDue(nowMs);
      if (tombstone === undefined) return;
      this.#trying++;
      this.#try(tombstone).catch((error: unknown) => this.#options.onBroken(error));
    }
  }

  #triesMax(nowMs: number): number {
    if (this.#blockage === undefined) return keysMax;
    return nowMs >= this.#blockage.probeAtMs ? 1 : 0;
  }

  async #try(tombstone: Tombstone): Promise<void> {
    const { proposer, inForce } = this.#options;
    const { key } = tombstone;
    const { configuration } = inForce.context();
    const wasBlocked = this.#blockage !== undefined;
    const settling = await proposer.runIfIdle(key, (arrival) => settleTombstone(this.#options, key, arrival));
    this.#trying--;
    if (this.#stopped) return;
    // If the configuration changed during the attempt, missing replies do not mean that members are down.
    const isOver = inForce.context().configuration !== configuration;
    const end: Settling =
      isOver && settling?.kind === "blocked" ? { kind: "suspended" } : (settling ?? { kind: "contested" });
    this.#conclude(tombstone, end, wasBlocked);
    this.#pump();
  }

  #conclude(tombstone: Tombstone, settling: Settling, wasBlocked: boolean): void {
    const { tombstones, clock, settleMs } = this.#options;
    const nowMs = clock.now();
    switch (settling.kind) {
      case "settled":
        if (this.#blockage !== undefined) tombstones.restart(nowMs);
        this.#blockage = undefined;
        // Wait for the settle time again, so that in-doubt operations are resolved before the store's floor ballot
        // rises above them (R17). Safety does not depend on this wait.
        this.#ripening.set(tombstone.key, { ...settling, tombstone, ripeAtMs: nowMs + settleMs });
        return;
      case "no-tombstone":
        return tombstones.dismiss(tombstone, nowMs);
      case "contested":
        return tombstones.release(tombstone, nowMs);
      case "blocked":
        this.#block(settling.by, wasBlocked, nowMs);
        return tombstones.release(tombstone, tombstone.sinceMs);
      case "suspended":
        return tombstones.release(tombstone, tombstone.sinceMs);
    }
  }

  #giveBack(nowMs: number): void {
    for (const { tombstone } of this.#ripening.values()) this.#options.tombstones.release(tombstone, nowMs);
    this.#ripening.clear();
  }

  #block(by: readonly Member[], wasBlocked: boolean, nowMs: number): void {
    // Concurrent attempts double the backoff only once.
    const before = this.#blockage?.probeMs ?? probeMsMin / 2;
    const probeMs = wasBlocked || this.#blockage === undefined ? Math.min(probeMsMax, 2 * before) : before;
    // If a key were removed everywhere except on the unreachable member, all members would have to accept it again.
    this.#giveBack(nowMs);
    this.#blockage = {
      by: new Map(by.map((member) => [member.store, member])),
      probeMs,
      probeAtMs: nowMs + probeMs,
    };
  }

  #removeRipe(): void {
    const nowMs = this.#options.clock.now();
    for (const ripening of this.#ripening.values()) {
      if (this.#removing >= keysMax || ripening.ripeAtMs > nowMs) return;
      this.#ripening.delete(ripening.tombstone.key);
      this.#removing++;
      this.#remove(ripening).catch((error: unknown) => this.#options.onBroken(error));
    }
  }

  /**
   * Asks all members to remove the tombstone (R14, step b). Members that miss the request collect it later by
   * themselves.
   */
  async #remove({ tombstone, ballot, electorate }: Ripening): Promise<void> {
    const { rounds, inForce, tombstones, clock } = this.#options;
    for (let asking = 0; asking < askingsMax; asking++) {
      if (inForce.context().configuration !== electorate.context.configuration) break;
      const { kind } = await rounds.collect(electorate, tombstone.key, ballot);
      if (kind !== "late" || this.#stopped) break;
    }
    this.#removing--;
    if (this.#stopped) return;
    tombstones.release(tombstone, clock.now());
    this.#removeRipe();
  }
}
