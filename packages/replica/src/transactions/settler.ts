import type { Register } from "@quorate/synod";
import type { Applied } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import type { Clock, Failpoint } from "../api/ports.ts";
import { decodeContent, hasMarks } from "../content/envelope.ts";
import type { Finish, Hold, Marks, Note } from "../content/marks.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { withDeadline } from "./with-deadline.ts";
import { dropNote, end, finish } from "./interventions.ts";

/** Receives a key's revision and version after a committed transaction, or undefined if they are unknown. */
export type OnKey = (key: string, became: Omit<Applied<unknown>, "output"> | undefined) => void;

export interface SettlerOptions {
  readonly proposer: Pick<Proposer, "intervene">;
  /** Returns a key's register from the local store, if it is cached. */
  readonly heldOf: (key: string) => Register | undefined;
  /** Returns the typical latency of a Paxos phase on this node. */
  readonly phaseMs: () => number;
  readonly clock: Clock;
  readonly failpoint: Failpoint;
}

/** The failpoints of a transaction, in the order in which its coordinator reaches them. */
export const transactionFailpoints = ["txn-home-held", "txn-held", "txn-decided", "txn-finished"] as const;
export type TransactionFailpoint = (typeof transactionFailpoints)[number];

/**
 * A conflicting operation waits for a transaction for this long, or for `phases` phase latencies if that is longer,
 * before it aborts the transaction. The time doubles with each attempt.
 */
const timeoutMs = 100;
const phases = 12;
const timeoutMsMax = 4_000;
const doublingsMax = 5;

/** How long the cleanup of a transaction is attempted. Whatever remains is left to later operations. */
export const effortMs = 5_000;

/** The maximum number of transactions whose first conflict time is tracked. */
const knownMax = 4_096;

/** A lagging local store is checked again after 1/`lagShare` of the time since the first conflict. */
const lagShare = 4;

/** When a wait for a transaction began, and its limits. */
interface LockWait {
  readonly metAtMs: number;
  readonly timeoutMs: number;
  readonly deadline: number;
}

interface Waiting {
  readonly isFree: (marks: Marks | undefined) => boolean;
  readonly wake: () => void;
}

/**
 * Resolves the transactions whose locks block other operations, so that a crashed coordinator blocks nothing for long
 * (R23).
 */
export class Settler {
  readonly #options: SettlerOptions;
  readonly #waiting = new Map<string, Set<Waiting>>();
  /** When each transaction first blocked an operation. */
  readonly #metAtMs = new Map<string, number>();
  /** The running resolutions, by transaction and key. */
  readonly #ending = new Map<string, Promise<void>>();
  #isStopped = false;

  constructor(options: SettlerOptions) {
    this.#options = options;
  }

  /** Called when the local store has durably written a register, which may have been unlocked. */
  written(key: string, register: Register | undefined): void {
    const waiting = this.#waiting.size === 0 ? undefined : this.#waiting.get(key);
    if (waiting === undefined) return;
    const marks = marksIn(register);
    for (const { isFree, wake } of waiting) if (isFree(marks)) wake();
  }

  /** Wakes all waiters. Their next attempt fails because the node has stopped. */
  stop(): void {
    this.#isStopped = true;
    for (const waiting of this.#waiting.values()) for (const { wake } of waiting) wake();
  }

  /**
   * Resolves when the lock may have been released, because its transaction finished or was aborted for taking too long.
   * The caller must check again. Rejects at the deadline.
   */
  async released(key: string, hold: Hold, deadline: number): Promise<void> {
    const isFree = (marks: Marks | undefined) => marks?.hold?.transaction !== hold.transaction;
    const wait = { metAtMs: this.#metAt(hold.transaction), timeoutMs: this.#timeoutFor(hold), deadline };
    await this.#freed(key, isFree, wait, () => this.end(key, hold));
  }

  /** Like `waitForUnlock`, for the commit record on a primary key. */
  async unnoted(home: string, note: Note, deadline: number): Promise<void> {
    const isFree = (marks: Marks | undefined) => marks?.note?.transaction !== note.transaction;
    const timeoutMs = this.#timeoutFor({ attempt: 0 });
    const wait = { metAtMs: this.#metAt(note.transaction), timeoutMs, deadline };
    await this.#freed(home, isFree, wait, () => this.complete(home, note));
  }

  async #freed(key: string, isFree: Waiting["isFree"], wait: LockWait, end: () => Promise<void>): Promise<void> {
    const { clock } = this.#options;
    const { deadline } = wait;
    if (await this.#isSeenFree(key, isFree, wait)) return;
    // Errors are ignored here, because the caller's next attempt reports them.
    await withDeadline(
      clock,
      deadline,
      end().catch(() => undefined),
      () => {
        const detail = `timed out waiting for the transaction that has locked ${JSON.stringify(key)}; it is safe to try again`;
        return new OperationError("NO_QUORUM", "not-applied", detail);
      },
    );
  }

  /** Resolves a lock's transaction according to its primary key, and unlocks the key. */
  end(key: string, hold: Hold): Promise<void> {
    const name = `${hold.transaction} ${key}`;
    const running = this.#ending.get(name);
    if (running !== undefined) return running;
    const ending = this.#end(key, hold).finally(() => this.#ending.delete(name));
    this.#ending.set(name, ending);
    return ending;
  }

  /**
   * Resolves the transaction of a commit record that was found in the local store. Only a minority may have accepted
   * that record, so a round on the primary key decides whether the transaction has committed (R23).
   */
  async complete(home: string, note: Note): Promise<void> {
    const { proposer, clock } = this.#options;
    const { output: status } = await proposer.intervene(home, end(note.transaction), clock.now() + effortMs);
    if (status.kind === "decided") await this.finishAll(home, status.note);
  }

  /**
   * Updates the secondary keys of a committed transaction, then removes its commit record, which must be known to be
   * chosen. `onUnlocked` is called as soon as the removal is queued, so that a lock that it requests on the primary key
   * shares that round.
   */
  async finishAll(
    home: string,
    { transaction, rest }: Note,
    onKey: OnKey = () => {},
    onUnlocked?: () => void,
  ): Promise<void> {
    const { proposer, clock, failpoint } = this.#options;
    const deadline = clock.now() + effortMs;
    const finishOne = async ({ key, write }: Finish): Promise<void> => {
      try {
        const { output: isDone, ...became } = await proposer.intervene(key, finish(transaction, write), deadline);
        onKey(key, isDone ? became : undefined);
      } catch (error) {
        onKey(key, undefined);
        throw error;
      }
    };
    await Promise.all(rest.map(finishOne));
    await failpoint("txn-finished" satisfies TransactionFailpoint);
    const dropped = proposer.intervene(home, dropNote(transaction), deadline);
    onUnlocked?.();
    await dropped;
  }

  async #end(key: string, { transaction, home }: Hold): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + effortMs;
    // A quorum read is not enough: the round's ballot must preempt a primary lock that is still in flight (R23).
    const { output: fate } = await proposer.intervene(home, end(transaction), deadline);
    if (key === home) return;
    const finished = fate.kind === "decided" ? fate.note.rest.find((one) => one.key === key) : undefined;
    await proposer.intervene(key, finish(transaction, finished?.write), deadline);
  }

  /** Returns how long a transaction may hold its locks before others abort it. */
  #timeoutFor({ attempt }: Pick<Hold, "attempt">): number {
    const shortest = Math.max(timeoutMs, phases * this.#options.phaseMs());
    return Math.min(timeoutMsMax, shortest * 2 ** Math.min(attempt, doublingsMax));
  }

  #metAt(transaction: string): number {
    const known = this.#metAtMs.get(transaction);
    if (known !== undefined) return known;
    const [oldest] = this.#metAtMs.keys();
    if (oldest !== undefined && this.#metAtMs.size >= knownMax) this.#metAtMs.delete(oldest);
    const nowMs = this.#options.clock.now();
    this.#metAtMs.set(transaction, nowMs);
    return nowMs;
  }

  /** Resolves with whether the local store shows the key as unlocked before the wait times out. */
  #isSeenFree(key: string, isFree: Waiting["isFree"], { metAtMs, timeoutMs, deadline }: LockWait): Promise<boolean> {
    if (this.#isStopped) return Promise.resolve(true);
    const { clock, heldOf } = this.#options;
    const nowMs = clock.now();
    const untilMs = Math.min(metAtMs + timeoutMs, deadline);
    if (untilMs <= nowMs) return Promise.resolve(false);
    const seen = heldOf(key);
    // Either the lock has been released, or the local store lags and has not seen it yet. In the second case every
    // retry ends up here, so each waits longer than the last.
    const isShownFree = seen !== undefined && isFree(marksIn(seen));
    const lookAtMs = isShownFree ? nowMs + (nowMs - metAtMs) / lagShare : untilMs;
    if (lookAtMs <= nowMs) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(key) ?? new Set();
      const done = (isSeen: boolean): void => {
        cancel();
        waiting.delete(mine);
        if (waiting.size === 0) this.#waiting.delete(key);
        resolve(isSeen);
      };
      const mine: Waiting = { isFree, wake: () => done(true) };
      const cancel = clock.after(Math.min(lookAtMs, untilMs) - nowMs, () => done(lookAtMs < untilMs));
      waiting.add(mine);
      this.#waiting.set(key, waiting);
    });
  }
}

/** Returns a register's lock and commit record. An undecodable value has none; a read of the key reports the error. */
export function marksIn(register: Register | undefined): Marks | undefined {
  const value = register?.value;
  if (value === undefined || !hasMarks(value)) return undefined;
  try {
    return decodeContent(value).marks;
  } catch {
    return undefined;
  }
}
