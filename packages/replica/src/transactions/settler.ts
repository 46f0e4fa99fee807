import type { Register } from "@quorate/synod";
import type { Applied } from "../api/change.ts";
import { OperationError } from "../api/error.ts";
import type { Clock, Failpoint } from "../api/ports.ts";
import { decodeContent, hasMarks } from "../content/envelope.ts";
import type { Finish, Hold, Marks, Note } from "../content/marks.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { withDeadline } from "./with-deadline.ts";
import { dropNote, end, finish } from "./interventions.ts";

/** Told what a key has become by a transaction; undefined where only that it was decided is known. */
export type OnKey = (key: string, became: Omit<Applied<unknown>, "output"> | undefined) => void;

export interface SettlerOptions {
  readonly proposer: Pick<Proposer, "intervene">;
  /** What this node's store has of a key, if that is in memory. */
  readonly heldOf: (key: string) => Register | undefined;
  /** How long a phase of a round takes here. */
  readonly phaseMs: () => number;
  readonly clock: Clock;
  readonly failpoint: Failpoint;
}

/** The failpoints of a transaction, in the order in which its coordinator reaches them. */
export const transactionFailpoints = ["txn-home-held", "txn-held", "txn-decided", "txn-finished"] as const;
export type TransactionFailpoint = (typeof transactionFailpoints)[number];

/**
 * How long a transaction is left alone by whoever meets its hold, at least, and in phases of a round, of which it needs a
 * few. Each further attempt has twice as long.
 */
const timeoutMs = 100;
const phases = 12;
const timeoutMsMax = 4_000;
const doublingsMax = 5;

/** How long the end of a transaction is tried for; what is left then somebody else meets. */
export const effortMs = 5_000;

/** Transactions of which it is known since when they are waited for. */
const knownMax = 4_096;

/** A store that lags behind is looked at again after this part of the time for which the transaction has been known. */
const lagShare = 4;

/** How long a transaction is waited for, and since when. */
interface LockWait {
  readonly metAtMs: number;
  readonly timeoutMs: number;
  readonly deadline: number;
}

interface Waiting {
  readonly isFree: (marks: Marks | undefined) => boolean;
  readonly wake: () => void;
}

/** Ends the transactions whose holds are in somebody's way: nobody waits for a coordinator that died (R23). */
export class Settler {
  readonly #options: SettlerOptions;
  readonly #waiting = new Map<string, Set<Waiting>>();
  /** Since when a transaction is waited for. */
  readonly #metAtMs = new Map<string, number>();
  /** What ends a transaction for one key. */
  readonly #ending = new Map<string, Promise<void>>();
  #isStopped = false;

  constructor(options: SettlerOptions) {
    this.#options = options;
  }

  /** This node's store wrote a register, durably: it may be free again. */
  written(key: string, register: Register | undefined): void {
    const waiting = this.#waiting.size === 0 ? undefined : this.#waiting.get(key);
    if (waiting === undefined) return;
    const marks = marksIn(register);
    for (const { isFree, wake } of waiting) if (isFree(marks)) wake();
  }

  /** Nobody waits any more: whoever looks again hears that this node has stopped. */
  stop(): void {
    this.#isStopped = true;
    for (const waiting of this.#waiting.values()) for (const { wake } of waiting) wake();
  }

  /**
   * Resolves when a key may be free of this hold, because its transaction ended, or was ended for taking too long: look
   * again. Rejects at the deadline.
   */
  async released(key: string, hold: Hold, deadline: number): Promise<void> {
    const isFree = (marks: Marks | undefined) => marks?.hold?.transaction !== hold.transaction;
    const wait = { metAtMs: this.#metAt(hold.transaction), timeoutMs: this.#timeoutFor(hold), deadline };
    await this.#freed(key, isFree, wait, () => this.end(key, hold));
  }

  /** The same for a note on a home. */
  async unnoted(home: string, note: Note, deadline: number): Promise<void> {
    const isFree = (marks: Marks | undefined) => marks?.note?.transaction !== note.transaction;
    const timeoutMs = this.#timeoutFor({ attempt: 0 });
    const wait = { metAtMs: this.#metAt(note.transaction), timeoutMs, deadline };
    await this.#freed(home, isFree, wait, () => this.finishAll(home, note));
  }

  async #freed(key: string, isFree: Waiting["isFree"], wait: LockWait, end: () => Promise<void>): Promise<void> {
    const { clock } = this.#options;
    const { deadline } = wait;
    if (await this.#isSeenFree(key, isFree, wait)) return;
    // Whatever went wrong, whoever looks again hears of it.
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

  /** Ends the transaction of a hold as its home decides, and frees the key. */
  end(key: string, hold: Hold): Promise<void> {
    const name = `${hold.transaction} ${key}`;
    const running = this.#ending.get(name);
    if (running !== undefined) return running;
    const ending = this.#end(key, hold).finally(() => this.#ending.delete(name));
    this.#ending.set(name, ending);
    return ending;
  }

  /** Carries a decided transaction out: its other keys first, and the note that tells of them last. */
  async finishAll(home: string, { transaction, rest }: Note, onKey: OnKey = () => {}): Promise<void> {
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
    await proposer.intervene(home, dropNote(transaction), deadline);
  }

  async #end(key: string, { transaction, home }: Hold): Promise<void> {
    const { proposer, clock } = this.#options;
    const deadline = clock.now() + effortMs;
    const { output: fate } = await proposer.intervene(home, end(transaction), deadline);
    if (key === home) return;
    const finished = fate.kind === "decided" ? fate.note.rest.find((one) => one.key === key) : undefined;
    await proposer.intervene(key, finish(transaction, finished?.write), deadline);
  }

  /** How long a transaction may hold its keys before others end it. */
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

  /** Whether this node's store shows the key free before the patience with the transaction ends. */
  #isSeenFree(key: string, isFree: Waiting["isFree"], { metAtMs, timeoutMs, deadline }: LockWait): Promise<boolean> {
    if (this.#isStopped) return Promise.resolve(true);
    const { clock, heldOf } = this.#options;
    const nowMs = clock.now();
    const untilMs = Math.min(metAtMs + timeoutMs, deadline);
    if (untilMs <= nowMs) return Promise.resolve(false);
    const seen = heldOf(key);
    // It may have been freed since it was met. Or this store is slow, and has not heard of the hold yet: then every look
    // would end here again, so that each one waits longer than the last.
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

/** What transactions have left on a register. Bytes that are nobody's tell nothing; whoever reads that key hears why. */
export function marksIn(register: Register | undefined): Marks | undefined {
  const value = register?.value;
  if (value === undefined || !hasMarks(value)) return undefined;
  try {
    return decodeContent(value).marks;
  } catch {
    return undefined;
  }
}
