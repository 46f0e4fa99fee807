import { randomBytes } from "node:crypto";
import { fstatSync, readdirSync, statSync, statfsSync, truncateSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Room } from "@quorate/replica";

const mebibyte = 1024 * 1024;

/** The file that keeps room for a store whose disk somebody else fills. */
const ballastName = "RESERVE";

/** How a store divides its disk; smaller on one of less than two gigabytes. */
export interface DiskPlan {
  /**
   * What LevelDB gathers in memory before it writes a table: the more, the less is written over and over. With a million
   * registers a write costs a third less than with half of it, and little less with twice as much.
   */
  readonly writeBufferBytes: number;
  /** The size of a table. By LevelDB's own 2 MB a large store has thousands, and most reads have to open one first. */
  readonly tableBytesMax: number;
  /** What LevelDB needs beside a store while it writes tables anew: a table, the ten or so below it, and a log. */
  readonly workBytesMax: number;
}

/** With more than this left nobody fills the disk between two looks. */
const nearBytes = 4096 * mebibyte;

/** A disk without inodes takes no new file, however much room it has. */
const inodesMin = 8;

/** Once room was short there has to be so much more of it, or the store would change its mind with every batch. */
const relief = 1.25;

/**
 * Whoever is still filling the disk would take the ballast as well: it is given back when there was no less room for so
 * long. Somebody who fills it slowly is not waited for.
 */
const calmMs = 500;
const calmMsMax = 3_000;

/** Whoever waits for room has taken by then what was given back. */
const greedMs = 200;

/** With so many times more room than LevelDB needs, there is time for the ballast to grow. */
const exposedShare = 8;

/** How often the disk is looked at while something waits for room. */
export const roomEveryMs = 100;

/** How old a look may be by which a store that is short of room takes a batch. */
const freshMs = 5;

function planFor(diskBytes: number): DiskPlan {
  const share = Math.max(mebibyte, Math.floor(diskBytes / 64));
  const tableBytesMax = Math.min(16 * mebibyte, share);
  return {
    writeBufferBytes: Math.min(32 * mebibyte, share),
    tableBytesMax,
    workBytesMax: 12 * tableBytesMax + 4 * mebibyte,
  };
}

/**
 * How much room a store has. LevelDB is no use after a write that found none, so the store says in time that it takes
 * nothing more that grows it, and keeps what is needed to make room again: for deletes, and for the tables that are
 * written anew without what was deleted. It keeps that twice: free, for itself, and as a file, the ballast, which nobody
 * else can take. The ballast is given back only where nothing else is left, and taken again as soon as there is more.
 */
export class Reserve {
  readonly plan: DiskPlan;
  readonly #path: string;
  readonly #ballast: string;
  #heldBytes: number;
  #storeBytes = 0;
  #freeBytes = 0;
  /** When there was less room than just before, and since when there has been none. */
  #fellAtMs: number = Number.NEGATIVE_INFINITY;
  #noneSinceMs: number = Number.NEGATIVE_INFINITY;
  #measuredAtMs = 0;
  #givenBackAtMs: number = Number.NEGATIVE_INFINITY;
  #room: Exclude<Room, "none"> = "ample";
  /** There is less than a batch needs. */
  #isBare = false;
  /** There was, and no batch has been written since: LevelDB may have failed meanwhile. */
  #isShut = false;
  #bytesUntilLook = 0;
  /** What was written since LevelDB last had to merge. */
  #unmergedBytes = 0;
  /** The ballast was given back, and room has been short since. */
  #isLent = false;
  /** Settles when the ballast is as large as it should be, or can be. */
  #filling: Promise<void> | undefined;
  #timesGivenBack = 0;

  constructor(path: string) {
    this.#path = path;
    this.#ballast = join(path, ballastName);
    this.#heldBytes = statSync(this.#ballast, { throwIfNoEntry: false })?.size ?? 0;
    const { blocks, bsize } = statfsSync(path);
    this.plan = planFor(blocks * bsize);
    this.look();
  }

  get room(): Room {
    const isKnown = this.#isShut || this.#room === "ample";
    if (!isKnown && performance.now() - this.#measuredAtMs > freshMs) this.#measure();
    return this.#isShut ? "none" : this.#room;
  }

  /** Whether a batch may be tried where there was no room: nobody took at once what was given back. */
  get isReady(): boolean {
    if (this.#isBare) return false;
    return this.#heldBytes > 0 || (this.#isCalm && performance.now() - this.#givenBackAtMs >= greedMs);
  }

  /** A batch was written. */
  unshut(): void {
    this.#isShut = this.#isBare;
  }

  /**
   * What LevelDB may need beside a store of this size. Where room is short it merges after each write buffer, so that there
   * are at most a log of one, a table of one, and what the last batch had too much; and the merged tables, which are no
   * larger than the store, for then nothing new is taken.
   */
  get #workBytes(): number {
    return Math.min(this.plan.workBytesMax, 3 * this.plan.writeBufferBytes + this.#storeBytes);
  }

  /** What the ballast should have: some more, for the store goes on growing until it finds room short. */
  get #ballastBytes(): number {
    return Math.min(this.plan.workBytesMax, 1.25 * this.#workBytes);
  }

  /**
   * So much is about to be written. The disk is looked at when that could matter. Returns whether LevelDB has to merge what it
   * wrote before, lest it need more room for that than there is.
   */
  spend(bytes: number): boolean {
    this.#bytesUntilLook -= bytes;
    this.#storeBytes += bytes;
    if (this.#bytesUntilLook < 0) {
      this.#measure();
    }
    // A small disk may be full before the next look that comes by itself.
    this.fill();
    const isMergeDue = this.#room !== "ample" && this.#unmergedBytes >= this.plan.writeBufferBytes;
    this.#unmergedBytes = (isMergeDue ? 0 : this.#unmergedBytes) + bytes;
    return isMergeDue;
  }

  /** To be called now and then: others write to the disk, too. */
  look(): void {
    this.#storeBytes = bytesOfStore(this.#path, this.plan.workBytesMax);
    this.#measure();
    if (this.#isBare && this.#isCalm) this.#giveBack();
  }

  /** Waits for room where there is none, and for a ballast that is too small, but no longer than that. */
  async wait(timeoutMs: number): Promise<void> {
    const [filling, endMs] = [this.#filling, performance.now() + timeoutMs];
    // The last measurement may predate the batches that made the ballast grow.
    if (filling !== undefined) this.#measure();
    if (filling !== undefined && this.#isExposed) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, timeoutMs);
        void filling.then(() => {
          clearTimeout(timer);
          resolve();
        });
      });
    }
    while (this.#isShut && !this.isReady && performance.now() < endMs) {
      await sleep(roomEveryMs);
      this.look();
    }
  }

  /**
   * Sees to the room that opening LevelDB takes, and finishing what it had begun. Waits until nobody fills the disk any more,
   * but no longer than `timeoutMs`, and gives the ballast back if the rest is too little, or was. False if there is no room
   * all the same.
   */
  async recover(timeoutMs: number, wasTooLittle: boolean): Promise<boolean> {
    this.look();
    for (let waitedMs = 0; waitedMs < timeoutMs && !this.#isCalm && this.#isTight; waitedMs += roomEveryMs) {
      await sleep(roomEveryMs);
      this.look();
    }
    if (this.#isTight || wasTooLittle) this.#giveBack();
    return !this.#isBare;
  }

  /**
   * Has the ballast grow with the store, if the disk is small enough to be filled between two looks, and grow again after it
   * was given back. What fails here is tried again after the next look.
   */
  fill(): void {
    if (this.#filling !== undefined || this.#isShut || this.#freeBytes > nearBytes) return;
    const isHeld = this.#heldBytes >= Math.min(this.#workBytes, this.#ballastBytesMax - this.plan.tableBytesMax);
    if (isHeld) return;
    this.#filling = this.#extendBallast()
      .catch(() => undefined)
      .finally(() => {
        this.#filling = undefined;
      });
  }

  /** Whether others could fill the disk before the ballast has grown with the store, which could delete nothing then. */
  get #isExposed(): boolean {
    return this.#heldBytes < this.#workBytes && this.#freeBytes < exposedShare * this.#workBytes;
  }

  /**
   * LevelDB's own share comes first where there is not enough for both: with something to spare once the ballast was given
   * back, for then it is in use.
   */
  get #ballastBytesMax(): number {
    return this.#heldBytes + this.#freeBytes - (this.#isLent ? relief : 1) * this.#workBytes;
  }

  async #extendBallast(): Promise<void> {
    const file = await open(this.#ballast, "a");
    try {
      // Not zeros: some file systems keep no room for them.
      const chunk = randomBytes(mebibyte / 4);
      const times = this.#timesGivenBack;
      // What is given back meanwhile is wanted elsewhere.
      while (this.#heldBytes < Math.min(this.#ballastBytes, this.#ballastBytesMax) && times === this.#timesGivenBack) {
        await file.write(chunk);
        this.#heldBytes = fstatSync(file.fd).size;
        this.#measure();
      }
      await file.sync();
    } finally {
      this.#heldBytes = fstatSync(file.fd).size;
      await file.close();
    }
  }

  get #isCalm(): boolean {
    const nowMs = performance.now();
    return nowMs - this.#fellAtMs >= calmMs || nowMs - this.#noneSinceMs >= calmMsMax;
  }

  /** Whether LevelDB may not find what it needs. */
  get #isTight(): boolean {
    return this.#freeBytes < this.#workBytes;
  }

  #giveBack(): void {
    if (this.#heldBytes === 0) return;
    this.#timesGivenBack++;
    this.#isLent = true;
    truncateSync(this.#ballast);
    this.#heldBytes = 0;
    this.#givenBackAtMs = performance.now();
    this.#measure();
  }

  #measure(): void {
    const { bytes, hasInodes } = freeOn(this.#path);
    this.#measuredAtMs = performance.now();
    if (bytes < this.#freeBytes) this.#fellAtMs = this.#measuredAtMs;
    this.#freeBytes = bytes;
    // The ballast counts as if it were there: it is written later, or was given back and is to be written again.
    const neededBytes = this.#room === "ample" ? this.#workBytes + this.#ballastBytes : 2 * relief * this.#workBytes;
    const spareBytes = bytes + this.#heldBytes - neededBytes;
    // While LevelDB writes tables anew little may be left for a moment, but a batch needs no more than this.
    this.#isBare = !hasInodes || bytes < this.plan.tableBytesMax;
    if (this.#isBare && !this.#isShut) this.#noneSinceMs = this.#measuredAtMs;
    this.#isShut ||= this.#isBare;
    this.#room = spareBytes < 0 ? "low" : "ample";
    if (this.#room === "ample") this.#isLent = false;
    this.#bytesUntilLook = Math.max(0, spareBytes / 4);
  }
}

interface Free {
  readonly bytes: number;
  readonly hasInodes: boolean;
}

function freeOn(path: string): Free {
  const { bavail, blocks, bsize, files, ffree } = statfsSync(path);
  // Some file systems count neither.
  return {
    bytes: blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize,
    hasInodes: files === 0 || ffree >= inodesMin,
  };
}

/** What the files of a store take, as far as it matters. */
function bytesOfStore(path: string, bytesMax: number): number {
  let bytes = 0;
  for (const name of readdirSync(path)) {
    if (bytes >= bytesMax) break;
    if (/^\d+\.(ldb|sst|log)$/.test(name)) bytes += statSync(join(path, name), { throwIfNoEntry: false })?.size ?? 0;
  }
  return bytes;
}
