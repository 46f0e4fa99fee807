import { OperationError } from "../api/error.ts";
import type { Clock, Failpoint } from "../api/ports.ts";
import type { Finish, Hold, Write } from "../content/marks.ts";
import type { WaitingIntervention } from "../operations/operation.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { type Holding, type Locked, decide, end, finish, holdFor } from "./interventions.ts";
import { LockGate } from "./lock-gate.ts";
import { type OnKey, type Settler, effortMs } from "./settler.ts";
import type { Turns } from "./turns.ts";

export interface AttemptOptions {
  readonly proposer: Pick<Proposer, "intervene" | "cancel">;
  readonly settler: Pick<Settler, "finishAll">;
  readonly turns: Turns;
  readonly phaseMs: () => number;
  /** Like `phaseMs`, but without the phases that timed out. */
  readonly latencyMs: () => number;
  readonly clock: Clock;
  readonly failpoint: Failpoint;
}

const doubtMsMin = 1_000;
const doubtPhases = 8;

/** The time allowed for resolving the outcome of a commit that timed out. */
export function doubtMsOf({ latencyMs }: Pick<AttemptOptions, "latencyMs">): number {
  return Math.max(doubtMsMin, doubtPhases * latencyMs());
}

/** How long a secondary lock waits for the prepare phase of the primary key. */
const gatePhases = 4;
const gateMsMin = 25;

/**
 * The register operations of one group (R23): locks its keys, commits with one write to the primary key, and then
 * updates the other keys. Other nodes see it as one transaction. Each attempt has its own id, so that it cannot be
 * confused with the leftover locks of an earlier one.
 */
export class Attempt {
  /** The keys whose locks are confirmed. */
  readonly locked: Map<string, Locked> = new Map();
  /** The keys whose lock requests failed, with the errors. */
  readonly failed: Map<string, unknown> = new Map();
  /** The pending lock requests. */
  readonly #requests = new Map<string, WaitingIntervention<unknown>>();
  /** The keys that are no longer needed. */
  readonly #dropped = new Set<string>();
  /** The keys whose lock requests failed, but may have been applied. */
  readonly #inDoubt = new Set<string>();
  readonly #options: AttemptOptions;
  readonly #hold: Hold;
  /** The commit record's updates, once a commit record has been sent. */
  #rest: readonly Finish[] | undefined;

  constructor(options: AttemptOptions, hold: Hold) {
    this.#options = options;
    this.#hold = hold;
  }

  /**
   * Requests a key's lock, and records the result in `locked` or `failed`. With `mayWait`, it waits for the
   * transactions that block the key; to avoid deadlock, the attempt must then hold no higher key.
   */
  async lock(key: string, mayWait: boolean, deadline: number): Promise<void> {
    await this.#record(key, mayWait ? this.#waitFor(key, deadline) : this.#ask(key, deadline));
  }

  /**
   * Requests the locks of the primary key and of `others` in one round trip, without waiting for other transactions.
   * Resolves with whether the locks can be used.
   */
  async lockTogether(others: readonly string[], deadline: number): Promise<boolean> {
    const { clock, phaseMs } = this.#options;
    const { home } = this.#hold;
    const gate = new LockGate(clock, Math.max(gateMsMin, gatePhases * phaseMs()));
    const primary = this.#request(home, holdFor(this.#hold, true), deadline, gate.proposed);
    const secondary = gate.guard(holdFor(this.#hold, false));
    await Promise.all([
      this.#record(home, primary).then(gate.close),
      ...others.map((key) => this.#record(key, this.#request(key, secondary, deadline))),
    ]);
    return gate.isValid && this.locked.has(home);
  }

  /** Cancels the request for a key's lock, and sends no further one. A lock that is confirmed already stays. */
  drop(key: string): void {
    this.#dropped.add(key);
    const request = this.#requests.get(key);
    if (request !== undefined) this.#options.proposer.cancel(key, request);
  }

  /**
   * Commits the writes to the locked keys. Resolves with false if another operation aborted this attempt, in which case
   * nothing changed. Rejects with the outcome on a timeout.
   */
  async decide(writeOf: (key: string) => Write | undefined, deadline: number, onKey: OnKey): Promise<boolean> {
    const { transaction, home } = this.#hold;
    const rest = this.#others(this.locked).map((key): Finish => ({ key, write: writeOf(key) }));
    const write = writeOf(home);
    // A read-only transaction needs no commit record, because its locks are released in the same way after a commit or
    // an abort.
    const isWriting = write !== undefined || rest.some((finish) => finish.write !== undefined);
    this.#rest = isWriting ? rest : undefined;
    return await this.#options.proposer.intervene(home, decide(transaction, write, this.#rest), deadline).then(
      ({ output, ...became }) => {
        if (output === "decided") onKey(home, became);
        return output === "decided";
      },
      async (error: unknown) => {
        const isDecided = await this.#resolve(error, isWriting);
        if (isDecided) onKey(home, undefined);
        return isDecided;
      },
    );
  }

  /**
   * Updates and unlocks the secondary keys after the commit. See `LockResolver.applySecondaryUpdates` for `onUnlocked`.
   */
  async finish(onKey: OnKey, onUnlocked: () => void): Promise<void> {
    const { transaction, home } = this.#hold;
    const rest = this.#rest;
    if (rest === undefined) return await this.#release();
    await this.#options.settler.finishAll(home, { transaction, rest }, onKey, onUnlocked);
  }

  /**
   * Aborts the attempt and releases its locks. A lock that cannot be released now is removed by the next operation that
   * encounters it.
   */
  async abandon(): Promise<void> {
    const { proposer, clock } = this.#options;
    const { transaction, home } = this.#hold;
    if (!this.locked.has(home) && !this.#inDoubt.has(home)) return await this.#release();
    const { output: fate } = await proposer.intervene(home, end(transaction), clock.now() + effortMs);
    if (fate.kind !== "decided") await this.#release();
  }

  async #record(key: string, asking: Promise<Holding | undefined>): Promise<void> {
    try {
      const holding = await asking;
      if (holding?.kind !== "held") return;
      this.locked.set(key, holding);
      this.#options.turns.locked(key);
    } catch (error) {
      if (isUnknown(error)) this.#inDoubt.add(key);
      // Whether or not the lock was taken, the commit will not use it.
      if (!this.#dropped.has(key)) this.failed.set(key, unchanged(error));
    }
  }

  #others(keys: ReadonlyMap<string, unknown> | ReadonlySet<string>): readonly string[] {
    return [...keys.keys()].filter((key) => key !== this.#hold.home);
  }

  async #release(): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + effortMs;
    const free = finish(this.#hold.transaction, undefined);
    const keys = [...this.#others(this.locked), ...this.#others(this.#inDoubt)];
    await Promise.all(keys.map((key) => proposer.intervene(key, free, deadline)));
  }

  /**
   * Retries until the key is locked. It retries only after a response, because a lock request that timed out may still
   * be applied (R17).
   */
  async #waitFor(key: string, deadline: number): Promise<Holding> {
    const { turns } = this.#options;
    const isHome = key === this.#hold.home;
    // The group has already waited for its turn on the primary key.
    if (!isHome) await turns.wait(key, isHome, [], deadline);
    for (;;) {
      const holding = await this.#ask(key, deadline);
      if (holding.kind === "held") return holding;
      await turns.ended(key, holding, deadline);
      await turns.wait(key, isHome, [key], deadline);
    }
  }

  #ask(key: string, deadline: number): Promise<Holding> {
    return this.#request(key, holdFor(this.#hold, key === this.#hold.home), deadline);
  }

  #request<Output>(
    key: string,
    lock: WaitingIntervention<Output>,
    deadline: number,
    onProposed?: (output: Output) => void,
  ): Promise<Output> {
    if (this.#dropped.has(key)) return Promise.reject(noQuorum());
    this.#requests.set(key, lock);
    return this.#options.proposer.intervene(key, lock, deadline, onProposed).then(outputOf);
  }

  /** Resolves the outcome of a commit that timed out: true if it committed, false if it never will. */
  async #resolve(unanswered: unknown, isWriting: boolean): Promise<boolean> {
    if (!isWriting) throw unchanged(unanswered);
    if (!isUnknown(unanswered)) throw unanswered;
    const { proposer, clock } = this.#options;
    const { transaction, home } = this.#hold;
    const deadline = clock.now() + doubtMsOf(this.#options);
    const fate = await proposer.intervene(home, end(transaction), deadline).catch(() => undefined);
    // The outcome cannot be determined, so the transaction must not be retried (R16).
    if (fate === undefined || fate.output.kind === "over") throw unanswered;
    return fate.output.kind === "decided";
  }
}

function outputOf<Output>({ output }: { readonly output: Output }): Output {
  return output;
}

export function isUnknown(error: unknown): boolean {
  return error instanceof OperationError && error.outcome === "unknown";
}

/** Converts an unknown outcome to not-applied, for a step that has no visible effect. */
export function unchanged(error: unknown): unknown {
  return isUnknown(error) ? noQuorum() : error;
}

export function noQuorum(): OperationError {
  return new OperationError("NO_QUORUM", "not-applied", "no quorum answered in time; it is safe to try again");
}
