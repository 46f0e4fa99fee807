import { levelOf, transactionsLevel } from "@quorate/membership";
import type { Register } from "@quorate/synod";
import type { Current } from "../api/change.ts";
import { type Delays, tellStep } from "../api/delays.ts";
import { OperationError } from "../api/error.ts";
import type { Contents, Resolution, Transform } from "../api/transaction.ts";
import type { Hold } from "../content/marks.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { outdatedDetail } from "../operations/bounded-change.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { Attempt, type Refusal } from "./attempt.ts";
import { withDeadline } from "./with-deadline.ts";
import { TransactionRecovery, type TransactionRecoveryOptions } from "./recovery.ts";
import { type ResolutionBounds, checked } from "./resolution.ts";
import { type OnKey, Settler, type SettlerOptions } from "./settler.ts";
import { type Turn, KeyMutex } from "./key-mutex.ts";

export interface TransactionsOptions
  extends SettlerOptions,
    Omit<TransactionRecoveryOptions, "settler">,
    ResolutionBounds {
  readonly proposer: Pick<Proposer, "intervene" | "overload">;
  readonly inForce: Pick<ConfigurationInForce, "configuration">;
  readonly read: (key: string, deadline: number) => Promise<Current | undefined>;
  /** The prefix of this process's transaction ids. */
  readonly process: string;
  readonly delays?: Delays | undefined;
}

/** The result of an attempt. `rest` is the cleanup that continues in the background. */
type Tried<Output> =
  | {
      readonly kind: "done";
      readonly output: Output;
      /** The keys that it changed. */
      readonly changed: Iterable<string>;
      readonly rest: Promise<void>;
    }
  | { readonly kind: "again"; readonly refusal: Refusal | undefined; readonly rest: Promise<void> };

/** Runs atomic multi-key transactions (R23). */
export class Transactions {
  readonly #options: TransactionsOptions;
  readonly #settler: Settler;
  readonly #recovery: TransactionRecovery;
  readonly #mutex = new KeyMutex();
  #lastNumber = 0;
  #pending = 0;

  constructor(options: TransactionsOptions) {
    this.#options = options;
    this.#settler = new Settler(options);
    this.#recovery = new TransactionRecovery({ ...options, settler: this.#settler });
  }

  /** The number of running transactions, plus the changes that wait for one. */
  get pending(): number {
    return this.#pending;
  }

  /** Runs a transaction on zero keys, or on two or more, given in sorted order. See `Replica.transact`. */
  async run<Output>(
    keys: readonly string[],
    transform: Transform<Output>,
    deadline: number,
    onKey: OnKey = () => {},
  ): Promise<Output> {
    const resolve = async (contents: Contents) => checked(await transform(contents), keys, this.#options);
    const [home, ...others] = keys;
    if (home === undefined) return (await resolve(new Map())).output;
    this.#checkFit();
    return await this.#counted(this.#run([home, ...others], resolve, deadline, onKey));
  }

  async #run<Output>(
    keys: readonly [string, ...string[]],
    resolve: (contents: Contents) => Promise<Resolution<Output>>,
    deadline: number,
    onKey: OnKey,
  ): Promise<Output> {
    const { clock, process } = this.#options;
    const turn = this.#mutex.take(keys);
    let rest = Promise.resolve();
    try {
      const vain = await this.#wait(turn, keys, resolve, deadline);
      if (vain !== undefined) return vain.output;
      for (let attempt = 0; clock.now() < deadline; attempt++) {
        const name = { transaction: `${process}.${++this.#lastNumber}`, attempt, deadline };
        const one = new Attempt({ ...this.#options, settler: this.#settler }, keys, name);
        const tried = await this.#try(
          one,
          (contents) => withDeadline(clock, deadline, resolve(contents), tooLate),
          onKey,
        );
        rest = tried.rest.catch(() => undefined);
        if (tried.kind === "done") {
          this.#mutex.changed(tried.changed);
          return tried.output;
        }
        // Locks that are not released by the deadline are cleaned up by others.
        await withDeadline(clock, deadline, rest, () => contended(keys));
        // No lock is held during this wait, so it cannot deadlock.
        if (tried.refusal !== undefined) await this.#ended(tried.refusal, deadline);
      }
      throw contended(keys);
    } finally {
      // Keep the mutex until the cleanup ends, so that the next transaction does not meet these locks.
      void rest.then(() => turn.end());
    }
  }

  /**
   * Waits for the key mutex. Whenever an earlier transaction changes one of the keys, evaluates this one without locks,
   * and returns its result if it writes nothing. A transaction whose comparison now fails then does not delay the
   * others.
   */
  async #wait<Output>(
    turn: Turn,
    keys: readonly string[],
    resolve: (contents: Contents) => Promise<Resolution<Output>>,
    deadline: number,
  ): Promise<Resolution<Output> | undefined> {
    const { clock } = this.#options;
    for (;;) {
      const next = Promise.race([turn.given.then(() => true), turn.overtaken().then(() => false)]);
      if (await withDeadline(clock, deadline, next, () => contended(keys))) return undefined;
      const contents = await this.#look(keys, deadline);
      const resolution = contents && (await withDeadline(clock, deadline, resolve(contents), tooLate));
      if (resolution?.writes.size === 0) return resolution;
    }
  }

  /**
   * Reads the keys atomically without locks, by reading twice: an unchanged revision was also current in between.
   * Returns undefined if a key changed or is absent, because an absent key may have existed in between.
   */
  async #look(keys: readonly string[], deadline: number): Promise<Contents | undefined> {
    const read = () => Promise.all(keys.map((key) => this.#options.read(key, deadline)));
    const [before, after] = [await read(), await read()];
    const isStill = before.every((current, at) => current !== undefined && current.revision === after[at]?.revision);
    return isStill ? new Map(keys.map((key, at) => [key, before[at]])) : undefined;
  }

  /** Resolves when the lock on a key may have been released; the caller must check again. Rejects at the deadline. */
  async released(key: string, hold: Hold, deadline: number): Promise<void> {
    const { clock, delays } = this.#options;
    const startedAt = clock.now();
    try {
      await this.#settler.released(key, hold, deadline);
    } finally {
      tellStep(delays, { key, step: "transaction", tookMs: clock.now() - startedAt });
    }
  }

  /** Like `released`, for a change, which counts as pending meanwhile. */
  async freed(key: string, hold: Hold, deadline: number): Promise<void> {
    this.#checkLoad();
    await this.#counted(this.released(key, hold, deadline));
  }

  /** Called when the local store has durably written a register. */
  written(key: string, register: Register | undefined): void {
    this.#settler.written(key, register);
    this.#recovery.has(key, register);
  }

  /** Called for each register that a scan of the local store finds. */
  found(key: string, register: Register): void {
    this.#recovery.has(key, register);
  }

  /** The number of registers in the local store that belong to an unfinished transaction. */
  get held(): number {
    return this.#recovery.size;
  }

  stop(): void {
    this.#recovery.stop();
    this.#settler.stop();
  }

  async #counted<Result>(task: Promise<Result>): Promise<Result> {
    this.#pending++;
    try {
      return await task;
    } finally {
      this.#pending--;
    }
  }

  #checkFit(): void {
    const { configuration } = this.#options.inForce;
    if (configuration !== undefined && levelOf(configuration) < transactionsLevel) {
      throw new OperationError("MEMBER_OUTDATED", "not-applied", outdatedDetail);
    }
    this.#checkLoad();
  }

  #checkLoad(): void {
    const overload = this.#options.proposer.overload(this.#pending);
    if (overload !== undefined) throw overload;
  }

  async #try<Output>(
    one: Attempt,
    resolve: (contents: Contents) => Promise<Resolution<Output>>,
    onKey: OnKey,
  ): Promise<Tried<Output>> {
    try {
      const held = await one.holdAll();
      if (held.kind !== "held") return { kind: "again", refusal: held, rest: one.abandon() };
      const resolution = await resolve(held.contents);
      const decided = await one.decide(resolution, onKey);
      if (decided === undefined) return { kind: "again", refusal: undefined, rest: one.abandon() };
      return { kind: "done", output: resolution.output, changed: resolution.writes.keys(), rest: decided.rest };
    } catch (error) {
      // If the commit's outcome is unknown, keep the locks. Other operations resolve them from the primary key.
      const isInDoubt = error instanceof OperationError && error.outcome === "unknown";
      if (!isInDoubt) one.abandon().catch(() => undefined);
      throw error;
    }
  }

  #ended(refusal: Refusal, deadline: number): Promise<void> {
    const { key } = refusal;
    if (refusal.kind === "refused") return this.#settler.released(key, refusal.hold, deadline);
    return this.#settler.unnoted(key, refusal.note, deadline);
  }
}

function contended(keys: readonly string[]): OperationError {
  const shown = keys.slice(0, 3).map((key) => JSON.stringify(key));
  const names = keys.length > shown.length ? [...shown, "…"] : shown;
  const detail = `the transaction kept conflicting with other transactions on ${names.join(", ")}; it is safe to try again`;
  return new OperationError("OVERLOADED", "not-applied", detail);
}

function tooLate(): OperationError {
  const detail = "the transaction function did not finish before the deadline; nothing was changed";
  return new OperationError("NO_QUORUM", "not-applied", detail);
}
