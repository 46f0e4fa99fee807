import type { ConfigurationId } from "@quorate/membership";
import { ChurnMap } from "@quorate/primitives";
import { type Ballot, type ProposerId, type Register, compareBallots, sameBallot } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { ClockCache } from "../cache/clock-cache.ts";

/** A promise that a quorum confirmed for a key's next round, with the encoded value chosen in the previous round. */
export interface CachedPromise {
  readonly configuration: ConfigurationId;
  readonly ballot: Ballot;
  readonly value: Uint8Array;
}

/** The measured memory overhead of a promise, excluding its key and value, if no cached register shares the value. */
const promiseBytes = 600;

/**
 * The cache capacity, in bytes, per key that can be marked as having no recoverable promise. If more keys are marked,
 * the marks are cleared, and no earlier promise is recovered.
 */
const bytesPerUnsettled = 2048;
/** The number of keys that even a small cache can mark as unrecoverable, if it has `bytesPerUnsettledMin` for each. */
const unsettledMin = 8;
const bytesPerUnsettledMin = 128;

/**
 * Caches the promises that let a round skip the prepare phase. Dropping a promise is always safe.
 *
 * An evicted promise can be recovered from the local store if its key is *settled*: this process's last round on the
 * key was chosen with its next ballot promised, and the local store has both the value and the promise.
 */
export class PromiseCache {
  readonly #self: ProposerId;
  readonly #ballots: Pick<Ballots, "counter">;
  /** Undefined marks a promise that was taken. Its slot is kept for the key's next promise. */
  readonly #promises: ClockCache<CachedPromise | undefined>;
  /**
   * The keys whose promise cannot be recovered, each with the ballot that makes it recoverable once the local store has
   * promised it. The local write often finishes after the quorum, when the promise may already have been evicted.
   */
  readonly #unsettled = new ChurnMap<string, Ballot | undefined>();
  readonly #unsettledMax: number;
  /**
   * Promises up to this ballot counter are never recovered, because the marks of unrecoverable keys have been cleared.
   */
  #forgottenCounter = 0;
  /** The promises that become usable when a commit succeeds, for the keys that no round has used since (M16). */
  readonly #deferred = new ChurnMap<string, Ballot>();

  constructor(bytesMax: number, ballots: Pick<Ballots, "counter" | "proposer">) {
    this.#promises = new ClockCache(bytesMax);
    this.#unsettledMax = Math.floor(
      Math.max(bytesMax / bytesPerUnsettled, Math.min(unsettledMin, bytesMax / bytesPerUnsettledMin)),
    );
    this.#ballots = ballots;
    this.#self = ballots.proposer;
  }

  /** Removes and returns a promise, so that its ballot is used at most once (R15). */
  take(key: string, configuration: ConfigurationId): CachedPromise | undefined {
    const promise = this.#promises.get(key);
    if (promise === undefined) return undefined;
    this.#promises.set(key, undefined, promiseBytes + 2 * key.length);
    return promise.configuration === configuration ? promise : undefined;
  }

  /** Returns the value that was chosen with a cached promise. Another node may have overwritten it since. */
  chosenValueOf(key: string): Uint8Array | undefined {
    return this.#promises.get(key)?.value;
  }

  /** Whether a promise is cached or deferred for the key, in any configuration. */
  has(key: string): boolean {
    return this.#promises.get(key) !== undefined || this.#deferred.has(key);
  }

  /** Withholds a promise, which the local store has too, until {@link takeDeferred} or {@link drop} is called. */
  defer(key: string, ballot: Ballot): void {
    this.drop(key);
    this.#deferred.set(key, ballot);
  }

  /** Removes a deferred promise. Returns false if it has been dropped, so that it must not be cached. */
  takeDeferred(key: string, ballot: Ballot): boolean {
    const deferred = this.#deferred.get(key);
    if (deferred === undefined || !sameBallot(deferred, ballot)) return false;
    this.#deferred.delete(key);
    return true;
  }

  /** Whether the promise for the key's next round can be recovered from the local store. */
  isRecoverable(key: string): boolean {
    return !this.#unsettled.has(key);
  }

  /**
   * Recovers an evicted promise from the key's local register. Its ballot was piggybacked on the accept that wrote the
   * value, and promised by the quorum that chose it. Returns undefined after a competing proposer or an epoch change
   * (R2). The key is marked unrecoverable, so that no promise is recovered twice (R15).
   */
  recover(
    key: string,
    register: Register | undefined,
    epoch: number,
  ): Pick<CachedPromise, "ballot" | "value"> | undefined {
    if (register?.value === undefined || !this.isRecoverable(key)) return undefined;
    const { promised: promisedBallot, accepted, value } = register;
    const isOwn = promisedBallot.proposer === this.#self && accepted.proposer === this.#self;
    if (!isOwn || promisedBallot.epoch !== epoch || compareBallots(promisedBallot, accepted) <= 0) return undefined;
    if (promisedBallot.counter <= this.#forgottenCounter) return undefined;
    this.#markUnrecoverable(key);
    return { ballot: promisedBallot, value };
  }

  /**
   * Drops the key's promise, and marks the key unrecoverable until a round of this process is chosen. Call it after
   * generating the ballot that invalidates the promise: when the marks overflow and are cleared, only earlier ballots
   * are ruled out.
   */
  drop(key: string): void {
    this.#promises.delete(key);
    if (this.#deferred.size > 0) this.#deferred.delete(key);
    this.#markUnrecoverable(key);
  }

  /**
   * Records that the local store promised `ballot`, which invalidates any lower cached promise. An accept under that
   * promise would be rejected and leave its operations in doubt, permanently if the key is then garbage-collected
   * (R17).
   */
  onLocalPromise(key: string, ballot: Ballot): void {
    const awaited = this.#unsettled.get(key);
    if (awaited !== undefined && sameBallot(awaited, ballot)) this.#unsettled.delete(key);
    const known = this.#promises.get(key);
    if (known !== undefined && compareBallots(known.ballot, ballot) < 0) this.#promises.delete(key);
  }

  /** Caches a promise. `isOnDisk` is true if the local store also has it on disk. */
  put(key: string, promise: CachedPromise, isOnDisk: boolean): void {
    const bytes = promiseBytes + 2 * key.length + promise.value.length;
    this.#promises.set(key, promise, bytes);
    if (isOnDisk) this.#unsettled.delete(key);
    else this.#markUnrecoverable(key, promise.ballot);
  }

  #markUnrecoverable(key: string, awaited?: Ballot): void {
    this.#unsettled.set(key, awaited);
    if (this.#unsettled.size <= this.#unsettledMax) return;
    this.#unsettled.clear();
    this.#forgottenCounter = this.#ballots.counter;
    // Keep this key marked as unrecoverable, because it may get ballots above `#forgottenCounter`.
    this.#unsettled.set(key, awaited);
  }
}
