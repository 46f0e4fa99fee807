import type { Register } from "@quorate/synod";
import type { Clock, Random } from "../api/ports.ts";
import type { Marks } from "../content/marks.ts";
import { type Settler, marksIn } from "./settler.ts";

export interface TransactionRecoveryOptions {
  readonly settler: Pick<Settler, "end" | "finishAll">;
  /** What this node's store has of a key. */
  readonly registerOf: (key: string) => Promise<Register | undefined>;
  /** Whether this node's store votes: any other one keeps for ever what was there when it left. */
  readonly isMember: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * How old marks are that a coordinator has probably left behind, at least; and how much longer each node may wait. Nobody is
 * kept waiting by them, and a transaction that takes long to be worked out would begin again for ever.
 */
const oldMs = 5_000;
const spreadMs = 1_000;

/** How often it is looked for them while there are any marks, and how many are seen to at a time. */
const lookMs = 250;
const atOnce = 64;

/** Marked registers that are remembered; the others are met when somebody wants them. */
const knownMax = 65_536;

/** A marked register: which transaction is the first to end there, and when it is to be looked whether it has. */
interface Marked {
  readonly transaction: string;
  readonly dueAtMs: number;
}

/** Ends transactions that nobody meets: holds and notes that have been in this node's store for long (R23). */
export class TransactionRecovery {
  readonly #options: TransactionRecoveryOptions;
  readonly #marked = new Map<string, Marked>();
  #cancel: (() => void) | undefined;
  #isStopped = false;

  constructor(options: TransactionRecoveryOptions) {
    this.#options = options;
  }

  /** How many registers in this node's store a transaction holds, or has left a note on. */
  get size(): number {
    return this.#marked.size;
  }

  /** This node's store has a register, durably. */
  has(key: string, register: Register | undefined): void {
    const marks = marksIn(register);
    if (marks === undefined) {
      if (this.#marked.size > 0) this.#marked.delete(key);
      return;
    }
    const known = this.#marked.get(key);
    // One transaction may follow the other in one round, so that the key is never without marks.
    if (known?.transaction === firstIn(marks) || (known === undefined && this.#marked.size >= knownMax)) return;
    this.#wait(key, firstIn(marks));
    this.#lookLater();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  /** Nodes differ, so that one of them does it. */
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
    // Whatever becomes of this try, it is looked again.
    this.#wait(key, firstIn(marks));
    if (marks.note !== undefined) await settler.finishAll(key, marks.note);
    else if (marks.hold !== undefined) await settler.end(key, marks.hold);
  }
}

/** A note is older than the hold beside it. */
function firstIn({ note, hold }: Marks): string {
  return (note ?? hold)?.transaction ?? "";
}
