import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { messageOf } from "@quorate/primitives";

/**
 * The seed that last killed each mutant, one file per mutant. An entry only decides which seed is tried first, so a
 * stale or damaged one cannot change a verdict, and all checkouts can share the folder without locks.
 */
export class SeedCache {
  readonly #folder: string;

  constructor(folder: string = defaultFolder()) {
    this.#folder = folder;
  }

  get(mutant: string): number | undefined {
    try {
      return Number(readFileSync(join(this.#folder, mutant), "utf8"));
    } catch {
      return undefined;
    }
  }

  set(mutant: string, seed: number): void {
    try {
      mkdirSync(this.#folder, { recursive: true });
      writeFileSync(join(this.#folder, mutant), `${seed}\n`);
    } catch (error) {
      console.warn(`cannot cache the seed of ${mutant}: ${messageOf(error)}`);
    }
  }
}

function defaultFolder(): string {
  const home = process.env["XDG_CACHE_HOME"] ?? "";
  return join(isAbsolute(home) ? home : join(homedir(), ".cache"), "quorate", "mutant-seeds");
}
