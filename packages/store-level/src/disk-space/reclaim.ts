import { readdir } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Database } from "../records/head.ts";

/** LevelDB's own calls, which the type of its portable cousin lacks. */
interface Compactable {
  compactRange(start: Buffer, end: Buffer): Promise<void>;
  getProperty(name: string): string;
}

const levels = [0, 1, 2, 3, 4, 5, 6];

/** How many tables the database consists of. */
export function tablesInUse(database: Database & Partial<Compactable>): number {
  return levels.reduce((sum, level) => {
    return sum + Number(database.getProperty?.(`leveldb.num-files-at-level${level}`));
  }, 0);
}

/** No keys of a store begin like these. */
export const beforeAll: Buffer = Buffer.of(0);
export const behindAll: Buffer = Buffer.of(0xff);

/** How often LevelDB is asked for tables that reads still use, and how long they have in between. */
const sweepsMax = 5;
const readMs = 5;

/** Has LevelDB merge the tables that hold the greatest key, and delete what it merged: reads may use that for a moment. */
export async function mergeWritten(database: Database & Partial<Compactable>, path: string): Promise<void> {
  await database.compactRange?.(behindAll, behindAll);
  for (let sweeps = 0; sweeps < sweepsMax && (await countTables(path)) > tablesInUse(database); sweeps++) {
    if (sweeps > 0) await sleep(readMs);
    await database.compactRange?.(behindAll, behindAll);
  }
}

async function countTables(path: string): Promise<number> {
  return (await readdir(path)).filter((name) => /^\d+\.(ldb|sst)$/.test(name)).length;
}

/** It waits until nothing was deleted for so long, but not for ever. */
const quietMs = 500;
const waitMsMax = 5_000;

/** Keys whose tables are written anew at a time: a store that is to close waits for no more. */
const keysAtOnce = 4096;

/**
 * Has LevelDB give back the room of what was deleted or overwritten. It does so by itself when it writes its tables anew,
 * but only while much is written, and a full disk takes nothing.
 */
export class Reclaim {
  /** The least and the greatest key that was written since. */
  #range: { readonly from: Buffer; readonly to: Buffer } | undefined;
  #notedAtMs = 0;
  #waitsSinceMs: number | undefined;
  #isRunning = false;
  #restsUntilMs = 0;
  #hasLeftovers = false;

  /** What this key held before takes room for nothing now. */
  note(key: Buffer): void {
    this.#notedAtMs = performance.now();
    this.#waitsSinceMs ??= this.#notedAtMs;
    const { from, to } = this.#range ?? { from: key, to: key };
    this.#range = { from: key.compare(from) < 0 ? key : from, to: key.compare(to) > 0 ? key : to };
  }

  /**
   * Has LevelDB delete the tables that it has merged. It does that right after a merge, and leaves those that a read uses
   * just then until it writes a table again, which may be never where nothing more is taken.
   */
  async sweep(database: Database & Partial<Compactable>, path: string): Promise<void> {
    if (this.#isRunning) return;
    const hasLeftovers = (await countTables(path)) > tablesInUse(database);
    // Those of a merge that is under way are gone, or in use, at the next look.
    const isLasting = hasLeftovers && this.#hasLeftovers;
    this.#hasLeftovers = hasLeftovers && !isLasting;
    if (isLasting) await database.compactRange?.(behindAll, behindAll);
  }

  /** Works through what was noted, as long as `isWanted`; at most a third of the time. */
  async run(database: Database & Partial<Compactable>, isWanted: () => boolean): Promise<void> {
    const startedAt = performance.now();
    const range = this.#range;
    if (range === undefined || this.#isRunning || startedAt < this.#restsUntilMs) return;
    // What is deleted a moment later need not be written anew, which takes room itself.
    const isLong = startedAt - (this.#waitsSinceMs ?? startedAt) >= waitMsMax;
    if (startedAt - this.#notedAtMs < quietMs && !isLong) return;
    this.#isRunning = true;
    this.#range = undefined;
    this.#waitsSinceMs = undefined;
    try {
      for (let { from } = range; isWanted() && from.compare(range.to) <= 0; ) {
        const keys = await database.keys({ gt: from, lte: range.to, limit: keysAtOnce }).all();
        const end = keys.length < keysAtOnce ? Buffer.concat([range.to, Buffer.of(0)]) : (keys.at(-1) ?? range.to);
        await database.compactRange?.(from, end);
        from = end;
      }
    } catch (error) {
      this.note(range.from);
      this.note(range.to);
      throw error;
    } finally {
      this.#isRunning = false;
      this.#restsUntilMs = performance.now() + 2 * (performance.now() - startedAt);
    }
  }
}
