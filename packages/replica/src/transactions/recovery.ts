import type { Register } from "@quorate/synod";
import type { Clock, Random } from "../api/ports.ts";
import type { Marks } from "../content/marks.ts";
import { type Settler, marksIn } from "./settler.ts";

export interface TransactionRecoveryOptions {
  readonly settler: Pick<Settler, "end" | "complete">;
  /** Returns a key's register from the local store. */
  readonly registerOf: (key: string) => Promise<Register | undefined>;
  /** Whether the local store is a member. A removed store keeps its stale locks forever. */
  readonly isMember: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * The age at which a lock or commit record is considered abandoned, and the random delay that each node adds. It is
 * generous because these block nothing, and a slow transaction would otherwise be aborted on every attempt.
 */
const oldMs = 5_000;
const spreadMs = 1_000;

/** The interval between checks, and the maximum number of registers that are resolved concurrently. */
const lookMs = 250;
const atOnce = 64;

/** The maximum number of registers tracked. Others are resolved when an operation encounters them. */
const knownMax = 65_536;

/** A tracked register: its oldest unfinished transaction, and when to check it. */
interface Marked {
  readonly transaction: string;
  readonly dueAtMs: number;
}

/**
 * Resolves abandoned transactions in the background: locks and commit records that have been in the local store for too
 * long (R23).
 */
export class TransactionRecovery {
  readonly #options: TransactionRecoveryOptions;
  readonly #marked = new Map<string, Marked>();
  #cancel: (() => void) | undefined;
  #isStopped = false;

  constructor(options: TransactionRecoveryOptions) {
    this.#options = options;
  }

  /** The number of registers in the local store that have a lock or a commit record. */
  get size(): number {
    return this.#marked.size;
  }

  /** Called when a register is written to or found in the local store. */
  has(key: string, register: Register | undefined): void {
    const marks = marksIn(register);
    if (marks === undefined) {
      if (this.#marked.size > 0) this.#marked.delete(key);
      return;
    }
    const known = this.#marked.get(key);
    // Compare ids: one transaction can replace another within a round, so a busy key may never be unlocked.
    if (known?.transaction === firstIn(marks) || (known === undefined && this.#marked.size >= knownMax)) return;
    this.#wait(key, firstIn(marks));
    this.#lookLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  /** Schedules a register for resolution. The random delay makes it likely that only one node does the work. */
  #wait(key: string, transaction: string): void {
    const { clock, random } = this.#options;
    const dueAtMs = clock.now() + oldMs + (random.uint32() / 2 ** 32) * spreadMs;
    this.#marked.set(key, { transaction, dueAtMs });
  }

  #lookLater(): void {
    if (this.#cancel !== undefined || this.#isStopped || this.#marked.size === 0) return;
    this.#cancel = this.#options.clock.after(lookMs, () => {
      void this.#look().finally(() => {
        this.#cancel = undefined;
        this.#lookLater();
      });
    });
  }

  async #look(): Promise<void> {
    if (!this.#options.isMember()) return;
    const nowMs = this.#options.clock.now();
    const due: string[] = [];
    for (const [key, { dueAtMs }] of this.#marked) {
      if (dueAtMs <= nowMs && due.length < atOnce) due.push(key);
    }
    await Promise.all(due.map((key) => this.#settle(key).catch(() => undefined)));
  }

  async #settle(key: string): Promise<void> {
    const { settler, registerOf } = this.#options;
    const marks = marksIn(await registerOf(key));
    if (marks === undefined) return void this.#marked.delete(key);
    // Check again later, whatever the result of this attempt.
    this.#wait(key, firstIn(marks));
    if (marks.note !== undefined) await settler.complete(key, marks.note);
    else if (marks.hold !== undefined) await settler.end(key, marks.hold);
  }
}

/** Returns the id of a register's oldest transaction. A commit record is older than a lock on the same register. */
function firstIn({ note, hold }: Marks): string {
  return (note ?? hold)?.transaction ?? "";
}
