import type { ConfigurationId } from "@quorate/membership";
import { type Ballot, type Condition, type Found, sameBallot, zeroBallot } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { hasTransactionState } from "../encoding/envelope.ts";
import type { QuorumContext } from "../peers/phase.ts";
import { conditionalSkip, countersToSkip } from "./backoff.ts";
import type { PromiseCache } from "./promise-cache.ts";

export interface PromisesOptions extends Pick<Dependencies, "host" | "ballots" | "conditionalAccepts"> {
  readonly cache: PromiseCache;
  /** Whether other proposers have recently competed for the key. */
  readonly isContended: (key: string) => boolean;
}

/** A promise for one key, with the value to build on. `floor` matters only if there is none. */
export interface KeyPromise extends Pick<Found, "value" | "floor"> {
  readonly ballot: Ballot;
  /** Present if only the local store has promised the ballot (R50). */
  readonly condition?: Condition;
}

/** What differs between the callers of {@link Promises.obtain}. */
export interface PromiseRequest<Failure> {
  /** The number of ballots that the caller has lost so far. */
  readonly losses: number;
  /** The local store is not searched for these, because that read would only delay their prepare phase. */
  readonly newKeys?: ReadonlySet<string>;
  /** Whether the caller has no reason to doubt the local values. */
  readonly mayBeConditional: () => boolean;
  readonly prepare: (keys: readonly string[], ballot: Ballot) => Promise<readonly Found[] | Failure>;
}

/**
 * Provides the promises for writes and transactions, each from the cheapest of four sources:
 *
 * 1. Cached: a quorum gave it together with the previous round's accept.
 * 2. Recovered: the same promise, read from the local store after its eviction from the cache.
 * 3. Conditional: only the local store gives it, and the others check the value when they accept (R50).
 * 4. Prepared: a prepare phase obtains it from a quorum.
 */
export class Promises {
  readonly #options: PromisesOptions;

  constructor(options: PromisesOptions) {
    this.#options = options;
  }

  /** Takes the cached promise, if there is one. */
  take(key: string, { context }: QuorumContext): KeyPromise | undefined {
    const cached = this.#options.cache.take(key, context.configuration as ConfigurationId);
    return cached && { ballot: cached.ballot, value: cached.value, floor: zeroBallot };
  }

  /** Obtains a promise for each key. The caller must have exclusive use of them (R15). */
  async obtain<Failure extends { readonly kind: string }>(
    quorum: QuorumContext,
    keys: readonly string[],
    request: PromiseRequest<Failure>,
  ): Promise<readonly KeyPromise[] | Failure> {
    const { host, cache } = this.#options;
    const known = keys.map((key) => this.take(key, quorum));
    const recoveries = keys.flatMap((key, at) => {
      if (known[at] !== undefined || request.newKeys?.has(key) === true || !cache.isRecoverable(key)) return [];
      return host.loadRegister(key).then((register) => {
        const recovered = cache.recover(key, register, quorum.context.epoch);
        known[at] = recovered && { ...recovered, floor: zeroBallot };
      });
    });
    if (recoveries.length > 0) await Promise.all(recoveries);
    const missing = keys.filter((_, at) => known[at] === undefined);
    if (missing.length === 0) return known as KeyPromise[];
    const isConditional = request.mayBeConditional() && this.prefersConditionalAccept(keys, quorum);
    let obtained = isConditional ? await this.#promiseLocally(quorum, missing) : undefined;
    if (obtained === undefined) {
      // Skip ahead after conflicts. A busy competitor keeps generating ballots while this node backs off, and would
      // otherwise always win.
      const ballot = this.draw(quorum, missing, countersToSkip(request.losses));
      const found = await request.prepare(missing, ballot);
      if ("kind" in found) return found;
      obtained = found.map(({ value, floor }) => ({ ballot, value, floor }));
    }
    let next = 0;
    return known.map((promise) => promise ?? (obtained[next++] as KeyPromise));
  }

  /** Draws the ballot for a prepare phase. No earlier promise for its keys is used or recovered afterwards (R15). */
  draw({ context }: QuorumContext, keys: readonly string[], skip: number): Ballot {
    const ballot = this.#options.ballots.draw(context.epoch, skip);
    this.drop(keys);
    return ballot;
  }

  /** Caches the promise that a quorum has given with a chosen value. */
  keep(key: string, { context }: QuorumContext, ballot: Ballot, value: Uint8Array): void {
    const { host, cache } = this.#options;
    const localPromise = host.cachedPromiseOf(key);
    const isOnDisk = localPromise !== undefined && sameBallot(localPromise, ballot);
    cache.put(key, { configuration: context.configuration as ConfigurationId, ballot, value }, isOnDisk);
  }

  /** Caches the next promise if an accept has obtained it. The ballot of a failed one must not be reused (R15). */
  record(
    key: string,
    quorum: QuorumContext,
    { value, next }: { readonly value: Uint8Array; readonly next: Ballot | undefined },
    verdict: { readonly kind: string; readonly nextPromised?: boolean },
  ): void {
    if (verdict.kind !== "won") return this.#options.cache.drop(key);
    if (verdict.nextPromised !== true || next === undefined) return this.#options.cache.drop(key);
    this.keep(key, quorum, next, value);
  }

  drop(keys: readonly string[]): void {
    for (const key of keys) this.#options.cache.drop(key);
  }

  /** A refused accept leaves its operations in doubt, and so costs far more than a refused prepare (R50, M7). */
  prefersConditionalAccept(keys: readonly string[], quorum?: QuorumContext): boolean {
    const { conditionalAccepts, isContended } = this.#options;
    return conditionalAccepts.areWorthwhile(quorum) && !keys.some(isContended);
  }

  async #promiseLocally(quorum: QuorumContext, keys: readonly string[]): Promise<readonly KeyPromise[] | undefined> {
    // The local register is about to look like that of an evicted promise, which a quorum has given.
    const ballot = this.draw(quorum, keys, conditionalSkip);
    const local = await this.#options.conditionalAccepts.promise(quorum, keys, ballot);
    // The caller would wait for a lock that only this store may still have.
    if (local?.some(({ value }) => value !== undefined && hasTransactionState(value)) === true) return undefined;
    return local?.map(({ value, floor, condition }) => ({ ballot, value, floor, condition }));
  }
}
