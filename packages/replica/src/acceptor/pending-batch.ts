import type { Configuration } from "@quorate/membership";
import {
  type Ballot,
  type Register,
  type Slot,
  assert,
  compareBallots,
  maxBallot,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import type { Rejection } from "../api/frame.ts";
import type { Observer, StoreBatch } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";
import { type MetaEntry, encodeCeilingMeta, encodeFloorMeta } from "../encoding/durable-state.ts";
import type { Ballots } from "./ballots.ts";
import { RecordTable } from "./record-table.ts";
import { VolatilePromises } from "./volatile-promises.ts";

/** The acceptor's in-memory state that a batch changes in place, because only the next batch can observe it. */
export interface AcceptorTables {
  readonly records: RecordTable;
  readonly promises: VolatilePromises;
}

/** Maintains the index of pending work as part of the acceptor's batches (R46). */
export interface BatchIndexer {
  /** Adds the index changes to a batch. `replaced` has the durable registers that it overwrites. */
  extend(batch: StoreBatch, replaced: ReadonlyMap<string, Register>): StoreBatch | Promise<StoreBatch>;
  /** Called when that batch is durable. */
  onDurable(written: ReadonlyMap<string, Register | undefined>): void;
}

/**
 * The pending writes of one store batch, layered over the register cache. They are invisible to other code until the
 * batch is durable.
 */
export class PendingBatch {
  readonly records: RecordTable;
  readonly #promises: VolatilePromises;
  readonly #ceilingBefore: Ballot;
  readonly #cache: RegisterCache;
  readonly #loaded: ReadonlyMap<string, Register | undefined>;
  readonly #uncached: ReadonlySet<string>;
  readonly #written = new Map<string, Register | undefined>();
  readonly #replaced = new Map<string, Register>();
  readonly #meta = new Map<string, Uint8Array | undefined>();
  readonly #durableCallbacks: (() => void)[] = [];
  readonly #floorBefore: Ballot;
  #floor: Ballot;
  #growth = 0;
  #isDurable = false;
  #level: number | undefined;
  /** The last register looked up. A vote reads the same register several times. */
  #lastKey: string | undefined;
  #lastRegister: Register | undefined;

  /**
   * Starts a batch. `loaded` holds the registers read from disk for it, and the keys in `uncached` are not cached
   * afterwards.
   */
  constructor(
    cache: RegisterCache,
    loaded: ReadonlyMap<string, Register | undefined>,
    floor: Ballot,
    uncached: ReadonlySet<string> = new Set(),
    { records, promises }: AcceptorTables = {
      records: new RecordTable(),
      promises: new VolatilePromises(zeroBallot, { bytesMax: 0 }),
    },
  ) {
    this.records = records;
    this.#promises = promises;
    this.#ceilingBefore = promises.ceiling;
    this.#cache = cache;
    this.#loaded = loaded;
    this.#uncached = uncached;
    this.#floorBefore = floor;
    this.#floor = floor;
  }

  /** The minimum promise that applies to absent keys after garbage collection, including the pending writes (R14). */
  get floor(): Ballot {
    return this.#floor;
  }

  /** Whether the batch has nothing to write. */
  get isEmpty(): boolean {
    const hasOtherChanges = this.records.hasChanges || this.#promises.ceiling !== this.#ceilingBefore;
    return this.#written.size === 0 && this.#meta.size === 0 && this.#level === undefined && !hasOtherChanges;
  }

  /** Whether the batch has been synced, or had nothing to sync. */
  get isDurable(): boolean {
    return this.#isDurable;
  }

  /** The net change in the number of stored registers. */
  get growth(): number {
    return this.#growth;
  }

  /** Returns a register, including pending writes. The key must be cached or loaded. */
  get(key: string): Register | undefined {
    if (key !== this.#lastKey) {
      this.#lastRegister = this.#find(key);
      this.#lastKey = key;
    }
    return this.#lastRegister;
  }

  #find(key: string): Register | undefined {
    if (this.#written.has(key)) return this.#written.get(key);
    if (this.#loaded.size > 0 && this.#loaded.has(key)) return this.#loaded.get(key);
    const cached = this.#cache.get(key);
    // Treating a register that was not loaded as absent would lose its promises.
    assert(cached !== undefined || this.#cache.has(key), "a register must be loaded before the batch that uses it");
    return cached;
  }

  /**
   * Returns a register together with the store's minimum promise for absent keys. A promise that is kept in memory
   * appears as a register without a value (M13).
   */
  slot(key: string): Slot {
    const register = this.get(key);
    const floor = this.#floor;
    if (register !== undefined) return { register, floor };
    const promised = this.#promises.promiseOf(key);
    if (compareBallots(promised, floor) <= 0) return { register, floor };
    return { register: { promised, accepted: zeroBallot, value: undefined }, floor };
  }

  /** Stores the result of a prepare. With `mayStayInMemory`, the promise for an absent key is not written (M13). */
  putPromise(key: string, register: Register, mayStayInMemory: boolean): void {
    const isVolatile = mayStayInMemory && this.get(key) === undefined && this.#promises.trySet(key, register.promised);
    if (!isVolatile) this.put(key, register);
  }

  /** Removes a register, and raises the minimum promise for absent keys to `floor` in the same batch (R14). */
  remove(key: string, floor: Ballot): void {
    const promised = maxBallot(this.#floor, this.get(key)?.promised ?? zeroBallot);
    assert(compareBallots(floor, promised) >= 0, "the floor must cover the promises of removed registers (rule R14)");
    this.put(key, undefined);
    this.#floor = floor;
  }

  /** Writes a register, or removes it if `register` is undefined. */
  put(key: string, register: Register | undefined): void {
    const before = this.get(key);
    const isNew = before === undefined;
    if (!isNew && register !== undefined) {
      assert(compareBallots(register.promised, before.promised) >= 0, "a promise must never decrease");
      assert(compareBallots(register.accepted, before.accepted) >= 0, "an accepted ballot must never decrease");
    }
    this.#growth += (register === undefined ? 0 : 1) - (isNew ? 0 : 1);
    if (isNew && register !== undefined) this.#promises.delete(key);
    this.records.onRegisterWritten(key, register);
    if (!isNew && !this.#written.has(key)) this.#replaced.set(key, before);
    this.#written.set(key, register);
    this.#lastRegister = register;
  }

  /** Writes a metadata record, or removes it if the value is undefined. */
  putMeta([name, value]: readonly [MetaEntry[0], MetaEntry[1] | undefined]): void {
    this.#meta.set(name, value);
  }

  /** Records a format level in the store (R26). */
  putLevel(level: number): void {
    this.#level = level;
  }

  /** Registers a callback that runs when the batch is durable, before any reply is sent. */
  whenDurable(task: () => void): void {
    this.#durableCallbacks.push(task);
  }

  /** The registers written by this batch. Removed registers map to undefined. */
  get written(): ReadonlyMap<string, Register | undefined> {
    return this.#written;
  }

  /** The durable registers that this batch overwrites or removes. */
  get replaced(): ReadonlyMap<string, Register> {
    return this.#replaced;
  }

  /** Returns the writes to pass to the store. Call it once. */
  toStoreBatch(): Pick<StoreBatch, "registers" | "meta" | "level"> {
    const floor = sameBallot(this.#floor, this.#floorBefore) ? [] : [encodeFloorMeta(this.#floor)];
    const level = this.#level === undefined ? {} : { level: this.#level };
    const { ceiling } = this.#promises;
    const raised = ceiling === this.#ceilingBefore ? [] : [encodeCeilingMeta(ceiling)];
    const meta = [...this.#meta, ...floor, ...raised, ...this.records.takeChanges()];
    return { registers: [...this.#written], meta, ...level };
  }

  /**
   * Applies the writes to the cache. Call it once the batch is durable, and before {@link
   * PendingBatch.runDurableCallbacks}.
   */
  applyToCache(): void {
    const cache = (register: Register | undefined, key: string): void => {
      if (!this.#uncached.has(key)) this.#cache.set(key, register);
    };
    this.#loaded.forEach(cache);
    this.#written.forEach(cache);
  }

  /** Runs the callbacks registered with {@link PendingBatch.whenDurable}. */
  runDurableCallbacks(): void {
    this.#isDurable = true;
    for (const task of this.#durableCallbacks) task();
  }
}

/** Whether a write gives a key another accepted ballot, rather than only a promise. */
export function isAccept(register: Register | undefined, previous: Register | undefined): register is Register {
  return (
    register?.value !== undefined &&
    (previous?.value === undefined || !sameBallot(previous.accepted, register.accepted))
  );
}

/** The objects that report implausible ballot counters and invalid configurations from peers. */
export interface Reporters {
  /** Checks and tracks ballot counters. */
  readonly ballots: Ballots;
  /** Receives the events that report implausible ballots and invalid configurations. */
  readonly observe: Observer;
}

/** Rejects and reports a configuration of `epoch` that is not a successor of the adopted one (R3). */
export function rejectInvalidSuccessor(
  { observe }: Reporters,
  epoch: number,
  adopted: Configuration | undefined,
): Rejection {
  const predecessor =
    adopted === undefined ? "the first configuration received" : `${adopted.id} of epoch ${adopted.epoch}`;
  const detail = `the configuration received for epoch ${epoch} is not a successor of ${predecessor}`;
  observe({ kind: "unfit-link", epoch, detail });
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** Rejects a ballot that is not from the current epoch (R1) or has an implausible counter (R20). */
export function checkBallot(reporters: Reporters, epoch: number, ballot: Ballot): Rejection | undefined {
  if (ballot.epoch === epoch) return checkBallotCounter(reporters, ballot);
  const detail = `the ballot's epoch ${ballot.epoch} does not match the message's epoch ${epoch}`;
  return { kind: "refused", why: "wrong-epoch", detail };
}

/** Rejects a ballot with an implausibly high counter. Otherwise raises the local counter to the ballot's (R20). */
export function checkBallotCounter({ ballots }: Pick<Reporters, "ballots">, ballot: Ballot): Rejection | undefined {
  if (ballots.observeBallot(ballot)) return undefined;
  return {
    kind: "refused",
    why: "absurd-counter",
    detail: `ballot counter ${ballot.counter} is implausibly high and was rejected`,
  };
}
