import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { checkTableInSteps } from "./table.ts";

/** From one table to the next: about a gigabyte an hour of a large store. */
const everyMs = 60_000;

/**
 * Reads the tables of an open store again, one after the other and for ever. LevelDB verifies none, and where a key is
 * damaged it may leave that out of a listing in silence.
 */
export class Scrubber {
  readonly #path: string;
  /** Tables that were whole once. Any other may be one that LevelDB is still writing. */
  readonly #whole: Set<string>;
  #last = 0;
  #dueMs = performance.now() + everyMs;

  constructor(path: string, whole: Iterable<string>) {
    this.#path = path;
    this.#whole = new Set(whole);
  }

  /** To be called now and then: goes on if it is time for that. */
  async goOn(): Promise<void> {
    if (performance.now() < this.#dueMs) return;
    await this.checkNext();
    this.#dueMs = performance.now() + everyMs;
  }

  /** The tables that were found whole. */
  get whole(): ReadonlySet<string> {
    return this.#whole;
  }

  /** Rejects with a FileDamage if the next table is not what it was. */
  async checkNext(): Promise<void> {
    const numbers = new Map<number, string>();
    for (const name of await readdir(this.#path)) {
      if (/^\d{6,}\.(ldb|sst)$/.test(name)) numbers.set(Number.parseInt(name, 10), name);
    }
    const present = new Set(numbers.values());
    for (const name of this.#whole) if (!present.has(name)) this.#whole.delete(name);
    const later = [...numbers.keys()].filter((number) => number > this.#last);
    // Behind the last one it begins again.
    this.#last = later.length === 0 ? 0 : Math.min(...later);
    const file = numbers.get(this.#last);
    if (file !== undefined) await this.#check(file);
  }

  async #check(file: string): Promise<void> {
    const bytes = await readFile(join(this.#path, file)).catch((error: NodeJS.ErrnoException) => {
      // LevelDB deletes a table when it has merged it; for want of a descriptor the table has its turn later.
      if (["ENOENT", "EMFILE", "ENFILE"].includes(error.code ?? "")) return undefined;
      throw error;
    });
    if (bytes === undefined) return;
    try {
      for (const _ of checkTableInSteps(file, bytes)) await new Promise((resolve) => setImmediate(resolve));
      this.#whole.add(file);
    } catch (error) {
      if (this.#whole.has(file)) throw error;
    }
  }
}
