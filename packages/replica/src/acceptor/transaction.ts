import { type Ballot, type Register, type Slot, assert, sameBallot } from "@quorate/synod";
import { type MetaEntry, floorMeta } from "../content/durable-state.ts";
import type { StoreBatch } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";

/** The writes of one batch over the memory before it. Nothing outside sees them until the batch is durable. */
export class Transaction {
  readonly #cache: RegisterCache;
  readonly #loaded: ReadonlyMap<string, Register | undefined>;
  readonly #passing: ReadonlySet<string>;
  readonly #written = new Map<string, Register | undefined>();
  readonly #meta = new Map<string, Uint8Array | undefined>();
  readonly #durably: (() => void)[] = [];
  readonly #floorBefore: Ballot;
  #floor: Ballot;
  #growth = 0;
  #level: number | undefined;
  /** The register looked up last: a vote looks at the same one several times. */
  #lastKey: string | undefined;
  #lastRegister: Register | undefined;

  /** Registers of `passing` do not stay in memory afterwards. */
  constructor(
    cache: RegisterCache,
    loaded: ReadonlyMap<string, Register | undefined>,
    floor: Ballot,
    passing: ReadonlySet<string> = new Set(),
  ) {
    this.#cache = cache;
    this.#loaded = loaded;
    this.#passing = passing;
    this.#floorBefore = floor;
    this.#floor = floor;
  }

  /** The store's floor after what was stepped so far (R14). */
  get floor(): Ballot {
    return this.#floor;
  }

  get isEmpty(): boolean {
    return this.#written.size === 0 && this.#meta.size === 0 && this.#level === undefined;
  }

  /** By how many the number of stored registers grows. */
  get growth(): number {
    return this.#growth;
  }

  get(key: string): Register | undefined {
    if (key !== this.#lastKey) {
      this.#lastRegister = this.#find(key);
      this.#lastKey = key;
    }
    return this.#lastRegister;
  }

  #find(key: string): Register | undefined {
    const written = this.#written.get(key);
    if (written !== undefined || this.#written.has(key)) return written;
    const loaded = this.#loaded.get(key);
    if (loaded !== undefined || this.#loaded.has(key)) return loaded;
    const cached = this.#cache.get(key);
    // A register taken for absent because nobody read it would forget its promises.
    assert(cached !== undefined || this.#cache.has(key), "a register must be loaded before the batch that uses it");
    return cached;
  }

  slot(key: string): Slot {
    return { register: this.get(key), floor: this.#floor };
  }

  /** Removes a register. The floor that covers its ballots is written in the same batch (R14). */
  remove(key: string, floor: Ballot): void {
    this.put(key, undefined);
    this.#floor = floor;
  }

  put(key: string, register: Register | undefined): void {
    this.#growth += (register === undefined ? 0 : 1) - (this.get(key) === undefined ? 0 : 1);
    this.#written.set(key, register);
    this.#lastRegister = register;
  }

  /** Writes a record, or removes it. */
  putMeta([name, value]: readonly [MetaEntry[0], MetaEntry[1] | undefined]): void {
    this.#meta.set(name, value);
  }

  /** Has the store note a level of formats (R26). */
  putLevel(level: number): void {
    this.#level = level;
  }

  /** Runs `task` when the batch is durable, before any answer leaves. */
  whenDurable(task: () => void): void {
    this.#durably.push(task);
  }

  /** The registers written, as they are after it; undefined for removed ones. */
  get written(): ReadonlyMap<string, Register | undefined> {
    return this.#written;
  }

  batch(): Pick<StoreBatch, "registers" | "meta" | "level"> {
    const floor = sameBallot(this.#floor, this.#floorBefore) ? [] : [floorMeta(this.#floor)];
    const level = this.#level === undefined ? {} : { level: this.#level };
    return { registers: [...this.#written], meta: [...this.#meta, ...floor], ...level };
  }

  /** The batch is durable: memory follows. Then {@link tell}. */
  settle(): void {
    for (const [key, register] of this.#loaded) if (!this.#passing.has(key)) this.#cache.set(key, register);
    for (const [key, register] of this.#written) if (!this.#passing.has(key)) this.#cache.set(key, register);
  }

  /** Runs what waits for the batch. */
  tell(): void {
    for (const task of this.#durably) task();
  }
}
