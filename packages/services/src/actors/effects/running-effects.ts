import { BoundedMap, MultiMap } from "@quorate/primitives";
import { type PendingEffect, workerKeyOf } from "../transitions/tag.ts";

/** A claim, and the Unix time at which its attempt times out. */
export interface Attempt {
  readonly claim: string;
  readonly at: number;
  /** The key of the worker's lease, if it has one. */
  readonly worker: string | undefined;
}

/** The limits of the caches. A miss costs a quorum read. */
const unleasedInstancesMax = 16_384;
const wholeEffectsMax = 2_048;
const wholeLengthMax = 4_096;

/**
 * The claims in the local store. Those with a lease are all kept, because they end with their worker, so that the
 * workers' concurrency limits their number. The others can accumulate, and are only cached.
 */
export class RunningEffects {
  readonly #leased = new Map<string, readonly Attempt[]>();
  readonly #unleased = new BoundedMap<string, readonly Attempt[]>(unleasedInstancesMax);
  readonly #byWorker = new MultiMap<string, string>();
  readonly #wholeByClaim = new BoundedMap<string, PendingEffect>(wholeEffectsMax);

  /** The attempts of the instances that have a claim with a lease. */
  get leased(): ReadonlyMap<string, readonly Attempt[]> {
    return this.#leased;
  }

  attemptsOf(register: string): readonly Attempt[] {
    return this.#leased.get(register) ?? this.#unleased.get(register) ?? [];
  }

  /** The instances on which a worker has a claim. */
  claimedBy(worker: string): Iterable<string> {
    return this.#byWorker.get(worker);
  }

  /** The effect with this claim, if it is cached. */
  effectOf(register: string, claim: string): PendingEffect | undefined {
    return this.attemptsOf(register).some((each) => each.claim === claim) ? this.#wholeByClaim.get(claim) : undefined;
  }

  /** Replaces the claims of an instance. Returns whether they have changed. */
  update(register: string, effects: readonly PendingEffect[]): boolean {
    const [old, attempts] = [this.attemptsOf(register), [] as Attempt[]];
    for (const { claim, worker } of old) {
      this.#wholeByClaim.delete(claim);
      if (worker !== undefined) this.#byWorker.delete(worker, register);
    }
    for (const effect of effects) {
      const { claim, at, result, input = "", meta = "" } = effect;
      if (claim === undefined || result !== undefined) continue;
      const worker = workerKeyOf(claim);
      attempts.push({ claim, at, worker });
      if (worker !== undefined) this.#byWorker.add(worker, register);
      if (input.length + meta.length <= wholeLengthMax) this.#wholeByClaim.set(claim, effect);
    }
    const isSame = ({ claim, at }: Attempt, index: number): boolean =>
      claim === old[index]?.claim && at === old[index].at;
    if (attempts.length === old.length && attempts.every(isSame)) return false;
    this.#leased.delete(register);
    this.#unleased.delete(register);
    if (attempts.some(({ worker }) => worker !== undefined)) this.#leased.set(register, attempts);
    else if (attempts.length > 0) this.#unleased.set(register, attempts);
    return true;
  }
}
