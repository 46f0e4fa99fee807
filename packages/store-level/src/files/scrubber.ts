import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { checkTableInSteps } from "./table.ts";
import { tableFilePattern } from "./names.ts";

/** The interval between two table checks. A large store is verified at about a gigabyte per hour. */
const everyMs = 60_000;

/**
 * Continuously verifies the tables of an open store, one at a time. LevelDB does not verify them, and may silently omit
 * a corrupt key from a listing.
 */
export class Scrubber {
  readonly #path: string;
  /** The tables that have passed a check. Any other may be one that LevelDB is still writing. */
  readonly #verified: Set<string>;
  #last = 0;
  /** The newest table of the current pass. Including later ones would keep the pass of a busy store from ending. */
  #passEnd = 0;
  #dueMs = performance.now() + everyMs;

  constructor(path: string, verified: Iterable<string>) {
    this.#path = path;
    this.#verified = new Set(verified);
  }

  /** Checks the next table if it is due. Call it periodically. */
  async checkIfDue(): Promise<void> {
    if (performance.now() < this.#dueMs) return;
    await this.checkNext();
    this.#dueMs = performance.now() + everyMs;
  }

  /** The tables that have passed a check. */
  get verified(): ReadonlySet<string> {
    return this.#verified;
  }

  /** Checks the next table. Rejects with a FileDamage if a previously valid table is now corrupt. */
  async checkNext(): Promise<void> {
    const numbers = new Map<number, string>();
    for (const name of await readdir(this.#path)) {
      if (tableFilePattern.test(name)) numbers.set(Number.parseInt(name, 10), name);
    }
    const present = new Set(numbers.values());
    for (const name of this.#verified) if (!present.has(name)) this.#verified.delete(name);
    if (this.#last === 0) this.#passEnd = Math.max(0, ...numbers.keys());
    const later = [...numbers.keys()].filter((number) => number > this.#last && number <= this.#passEnd);
    // Start over after the last table.
    this.#last = later.length === 0 ? 0 : Math.min(...later);
    const file = numbers.get(this.#last);
    if (file !== undefined) await this.#checkTableFile(file);
  }

  async #checkTableFile(file: string): Promise<void> {
    const bytes = await readFile(join(this.#path, file)).catch((error: NodeJS.ErrnoException) => {
      // Compaction may have deleted the table. If file descriptors are exhausted, it is checked in the next pass.
      if (["ENOENT", "EMFILE", "ENFILE"].includes(error.code ?? "")) return undefined;
      throw error;
    });
    if (bytes === undefined) return;
    try {
      for (const _ of checkTableInSteps(file, bytes)) await new Promise((resolve) => setImmediate(resolve));
      this.#verified.add(file);
    } catch (error) {
      if (this.#verified.has(file)) throw error;
    }
  }
}
