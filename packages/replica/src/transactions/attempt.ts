import type { Current } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import type { Resolution } from "../api/transaction.ts";
import type { Clock, Failpoint } from "../api/ports.ts";
import type { Finish, Hold, Write } from "../content/marks.ts";
import { copyFor, copyOf } from "../content/slab.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { type Holding, decide, end, finish, holdFor } from "./interventions.ts";
import { type OnKey, type Settler, type TransactionFailpoint, effortMs } from "./settler.ts";

export interface AttemptOptions {
  readonly proposer: Pick<Proposer, "intervene">;
  readonly settler: Pick<Settler, "released" | "unnoted" | "finishAll">;
  readonly clock: Clock;
  readonly failpoint: Failpoint;
}

/** The reason why a register could not be locked. */
export type Refusal = Exclude<Holding, { readonly kind: "held" }> & { readonly key: string };

/** The result of locking all keys. */
export type Held = { readonly kind: "held"; readonly contents: ReadonlyMap<string, Current | undefined> } | Refusal;

/** The time allowed for resolving the outcome of a commit that timed out. */
const doubtMs = 1_000;

/**
 * One attempt of a transaction (R23): locks its keys, the primary first; commits with one write to the primary; then
 * updates the other keys. Each attempt has its own id, so that it cannot be confused with the remains of an earlier
 * one.
 */
export class Attempt {
  readonly #options: AttemptOptions;
  readonly #hold: Hold;
  readonly #others: readonly string[];
  readonly #deadline: number;

  /** `keys` must be sorted. The lowest is the primary key. */
  constructor(
    options: AttemptOptions,
    keys: readonly [string, ...string[]],
    { transaction, attempt, deadline }: Omit<Hold, "home"> & { readonly deadline: number },
  ) {
    const [home, ...others] = keys;
    this.#options = options;
    this.#others = others;
    this.#hold = { transaction, home, attempt };
    this.#deadline = deadline;
  }

  /**
   * Locks all keys. The first attempt locks the secondary keys in parallel and never waits. Later attempts lock in key
   * order and wait for each key, which avoids deadlock and guarantees progress.
   */
  async holdAll(): Promise<Held> {
    const { home, attempt } = this.#hold;
    const contents = new Map<string, Current | undefined>();
    const isPatient = attempt > 0;
    const keys = isPatient ? [[home], ...this.#others.map((key) => [key])] : [[home], this.#others];
    for (const some of keys) {
      const holdings = await Promise.all(some.map((key) => (isPatient ? this.#waitFor(key) : this.#ask(key))));
      for (const [index, holding] of holdings.entries()) {
        const key = some[index] as string;
        if (holding.kind !== "held") return { ...holding, key };
        contents.set(key, holding.current && copied(holding.current));
      }
      if (contents.size === 1) await this.#reach("txn-home-held");
    }
    await this.#reach("txn-held");
    return { kind: "held", contents };
  }

  /**
   * Commits, and returns the remaining cleanup as `rest`. Resolves with undefined if another node aborted this attempt,
   * in which case nothing changed. Rejects with the outcome on a timeout.
   */
  async decide(resolution: Resolution<unknown>, onKey: OnKey): Promise<{ readonly rest: Promise<void> } | undefined> {
    const { proposer, settler } = this.#options;
    const { transaction, home } = this.#hold;
    const rest = this.#others.map((key): Finish => ({ key, write: writeOf(resolution, key) }));
    const write = writeOf(resolution, home);
    // A read-only transaction needs no commit record, because its locks are released in the same way after a commit or
    // an abort.
    const isWriting = write !== undefined || rest.some((finish) => finish.write !== undefined);
    const noted = isWriting ? rest : undefined;
    const isDecided = await proposer.intervene(home, decide(transaction, write, noted), this.#deadline).then(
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
    if (!isDecided) return undefined;
    await this.#reach("txn-decided");
    return { rest: isWriting ? settler.finishAll(home, { transaction, rest }, onKey) : this.#release() };
  }

  /**
   * Aborts the attempt and releases its locks. A lock that cannot be released now is removed by the next operation that
   * meets it.
   */
  async abandon(): Promise<void> {
    const { proposer, clock } = this.#options;
    const { transaction, home } = this.#hold;
    await proposer.intervene(home, end(transaction), clock.now() + effortMs);
    await this.#release();
  }

  #reach(name: TransactionFailpoint): Promise<void> {
    return this.#options.failpoint(name);
  }

  async #release(): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + effortMs;
    const free = finish(this.#hold.transaction, undefined);
    await Promise.all(this.#others.map((key) => proposer.intervene(key, free, deadline)));
  }

  /**
   * Retries until the key is locked. It retries only after a reply, because an unanswered lock request may still be
   * applied (R17).
   */
  async #waitFor(key: string): Promise<Holding> {
    const { settler } = this.#options;
    for (;;) {
      const holding = await this.#ask(key);
      if (holding.kind === "held") return holding;
      if (holding.kind === "refused") await settler.released(key, holding.hold, this.#deadline);
      else await settler.unnoted(key, holding.note, this.#deadline);
    }
  }

  async #ask(key: string): Promise<Holding> {
    const hold = holdFor(this.#hold, key === this.#hold.home);
    try {
      return (await this.#options.proposer.intervene(key, hold, this.#deadline)).output;
    } catch (error) {
      // Whether or not the lock was taken, the transaction will not commit.
      throw unchanged(error);
    }
  }

  /** Resolves the outcome of an unanswered commit: true if it committed, false if it never will. */
  async #resolve(unanswered: unknown, isWriting: boolean): Promise<boolean> {
    if (!isWriting) throw unchanged(unanswered);
    if (!(unanswered instanceof OperationError) || unanswered.outcome !== "unknown") throw unanswered;
    const { proposer, clock } = this.#options;
    const { transaction, home } = this.#hold;
    const fate = await proposer.intervene(home, end(transaction), clock.now() + doubtMs).catch(() => undefined);
    // The outcome cannot be determined, so the transaction must not be retried (R16).
    if (fate === undefined || fate.output.kind === "over") throw unanswered;
    return fate.output.kind === "decided";
  }
}

/** Converts an unknown outcome to not-applied, for a step that has no visible effect. */
function unchanged(error: unknown): unknown {
  if (!(error instanceof OperationError) || error.outcome !== "unknown") return error;
  return new OperationError("NO_QUORUM", "not-applied", "no quorum answered in time; it is safe to try again");
}

function writeOf({ writes, tags }: Resolution<unknown>, key: string): Write | undefined {
  if (!writes.has(key)) return undefined;
  const payload = writes.get(key);
  // Copy the payload, because the caller may reuse its array before the round runs.
  return { payload: payload && copyOf(payload), tag: payload && tags?.get(key) };
}

/** Copies the content for the caller, because the key's next round uses the original bytes. */
function copied({ payload, revision, version, tag }: Current): Current {
  return { payload: copyFor(payload), revision, version, tag };
}
