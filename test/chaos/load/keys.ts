import type { Random } from "../random.ts";

/** The operation counts of one key's or counter's history so far. */
export interface HistorySize {
  operationCount(key: string): number;
  unknownCount(key: string): number;
}

/**
 * A key or counter is no longer used after this many unknown outcomes. Each can be linearized anywhere, which slows the
 * check.
 */
const UNKNOWN_MAX = 6;
/** Limits the length of a history, so that violations are found during the run. */
const OPERATIONS_MAX = 1_500;

/**
 * A fixed-size pool of key or counter names that clients pick at random. A name is retired and replaced when its
 * history is long enough.
 */
export class ObjectPool {
  readonly #prefix: string;
  readonly #count: HistorySize;
  readonly #current: string[];
  readonly #retired: string[] = [];
  #made = 0;

  constructor(prefix: string, width: number, count: HistorySize) {
    this.#prefix = prefix;
    this.#count = count;
    this.#current = Array.from({ length: width }, () => this.#nextName());
  }

  pick(random: Random): string {
    const at = random.below(this.#current.length);
    const key = this.#current[at] ?? "";
    if (this.#count.unknownCount(key) < UNKNOWN_MAX && this.#count.operationCount(key) < OPERATIONS_MAX) return key;
    this.#retired.push(key);
    const made = this.#nextName();
    this.#current[at] = made;
    return made;
  }

  /** Returns the objects retired since the last call. */
  takeRetired(): readonly string[] {
    return this.#retired.splice(0);
  }

  #nextName(): string {
    return `${this.#prefix}/${this.#made++}`;
  }
}
