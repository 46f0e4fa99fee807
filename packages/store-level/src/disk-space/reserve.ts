import { randomBytes } from "node:crypto";
import { fstatSync, readdirSync, statSync, statfsSync, truncateSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Timers, withTimeout } from "@quorate/primitives";
import type { FreeSpace } from "@quorate/synod/store";

const mebibyte = 1024 * 1024;

/** The ballast file, which reserves space in case another program fills the disk. */
const ballastName = "RESERVE";

/** A store's buffer and file sizes. They are scaled down on disks smaller than 2 GB. */
export interface DiskPlan {
  /**
   * The memtable size. A larger one reduces write amplification. With a million registers, a write costs a third less
   * than with half this size, and doubling it gains little.
   */
  readonly writeBufferBytes: number;
  /**
   * The table size. With LevelDB's default of 2 MB, a large store has thousands of tables and most reads must open one.
   */
  readonly tableBytesMax: number;
  /** The extra space that a compaction needs: one table, about ten tables in the next level, and a log. */
  readonly workBytesMax: number;
}

/** With more free space than this, the disk cannot fill up between two checks. */
const safeFreeBytes = 4096 * mebibyte;

/** A disk without free inodes cannot create files, regardless of its free space. */
const inodesMin = 8;

/** Hysteresis: leaving the low-space state requires this factor more space, so that the state does not flap. */
const hysteresisFactor = 1.25;

/**
 * A program that is still filling the disk would consume the ballast too, so it is released only after free space has
 * not fallen for this long. The wait is bounded in case the disk fills slowly.
 */
const stableMs = 500;
const stableMsMax = 3_000;

/** The time within which another program that is waiting for space would consume the released ballast. */
const contentionWindowMs = 200;

/** If this multiple of LevelDB's working space is free, the ballast file has time to grow before the disk fills. */
const safeWorkSpaceFactor = 8;

/** The polling interval while waiting for disk space. */
export const spacePollMs = 100;

/** The maximum age of a measurement when a store that is low on space admits a batch. */
const measurementMaxAgeMs = 5;

const systemTimers: Pick<Timers, "after"> = {
  after(delayMs, task) {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
};

function bufferSizesFor(diskBytes: number): DiskPlan {
  const share = Math.max(mebibyte, Math.floor(diskBytes / 64));
  const tableBytesMax = Math.min(16 * mebibyte, share);
  return {
    writeBufferBytes: Math.min(32 * mebibyte, share),
    tableBytesMax,
    workBytesMax: 12 * tableBytesMax + 4 * mebibyte,
  };
}

/**
 * Tracks a store's disk space. LevelDB is unusable after a write fails for lack of space, so the store rejects growth
 * early and reserves enough for deletes and the compaction that frees their space. It reserves that amount twice: as
 * free space, and as a ballast file that other programs cannot consume. The ballast is released only as a last resort,
 * and recreated as soon as there is space.
 */
export class DiskReserve {
  readonly plan: DiskPlan;
  readonly #path: string;
  readonly #ballast: string;
  #ballastBytes: number;
  #storeBytes = 0;
  #freeBytes = 0;
  /** When free space last decreased. */
  #fellAtMs: number = Number.NEGATIVE_INFINITY;
  /** When writes were last blocked because free space was exhausted. */
  #exhaustedSinceMs: number = Number.NEGATIVE_INFINITY;
  #measuredAtMs = 0;
  #releasedAtMs: number = Number.NEGATIVE_INFINITY;
  #spaceState: Exclude<FreeSpace, "none"> = "ample";
  /** Whether there is less free space than a batch needs. */
  #isExhausted = false;
  /** Whether space ran out and no batch has been written since. LevelDB may have failed in the meantime. */
  #isWriteBlocked = false;
  #bytesUntilMeasure = 0;
  /** The bytes written since the last forced compaction. */
  #uncompactedBytes = 0;
  /** Whether the ballast was released and space has been low since. */
  #isBallastReleased = false;
  /** Settles when the ballast has reached its target size or cannot grow further. */
  #filling: Promise<void> | undefined;
  #releaseCount = 0;

  constructor(path: string) {
    this.#path = path;
    this.#ballast = join(path, ballastName);
    this.#ballastBytes = statSync(this.#ballast, { throwIfNoEntry: false })?.size ?? 0;
    const { blocks, bsize } = statfsSync(path);
    this.plan = bufferSizesFor(blocks * bsize);
    this.checkSpace();
  }

  get spaceState(): FreeSpace {
    const isKnown = this.#isWriteBlocked || this.#spaceState === "ample";
    if (!isKnown && performance.now() - this.#measuredAtMs > measurementMaxAgeMs) this.#measureFreeSpace();
    return this.#isWriteBlocked ? "none" : this.#spaceState;
  }

  /**
   * Whether a write may be attempted after space ran out, because no other program consumed the space that deleting the
   * ballast file freed.
   */
  get isReady(): boolean {
    if (this.#isExhausted) return false;
    return (
      this.#ballastBytes > 0 ||
      (this.#isFreeSpaceStable && performance.now() - this.#releasedAtMs >= contentionWindowMs)
    );
  }

  /** Whether free space may be less than LevelDB needs. */
  get isTight(): boolean {
    return this.#freeBytes < this.#workBytes;
  }

  /** Records that a batch was written. */
  onBatchWritten(): void {
    this.#isWriteBlocked = this.#isExhausted;
  }

  /**
   * The working space that LevelDB may need. When space is low, it compacts after each memtable, so it needs at most
   * one log, one table, the last batch's overflow and the compaction output. That output is no larger than the store,
   * which accepts no growth then.
   */
  get #workBytes(): number {
    return Math.min(this.plan.workBytesMax, 3 * this.plan.writeBufferBytes + this.#storeBytes);
  }

  /** The target size of the ballast, with a margin because the store grows until it detects low space. */
  get #ballastTarget(): number {
    return Math.min(this.plan.workBytesMax, 1.25 * this.#workBytes);
  }

  /**
   * Accounts for an upcoming write, measuring the disk if necessary. Returns whether LevelDB must compact first,
   * because a later compaction could need more space than is free.
   */
  accountForWrite(bytes: number): boolean {
    this.#bytesUntilMeasure -= bytes;
    this.#storeBytes += bytes;
    if (this.#bytesUntilMeasure < 0) {
      this.#measureFreeSpace();
    }
    // A small disk can fill up before the next periodic check.
    this.growBallast();
    const isCompactionDue = this.#spaceState !== "ample" && this.#uncompactedBytes >= this.plan.writeBufferBytes;
    this.#uncompactedBytes = (isCompactionDue ? 0 : this.#uncompactedBytes) + bytes;
    return isCompactionDue;
  }

  /** Measures free space. Call it periodically, because other programs also write to the disk. */
  checkSpace(): void {
    this.#storeBytes = bytesOfStore(this.#path, this.plan.workBytesMax);
    this.#measureFreeSpace();
    if (this.#isExhausted && this.#isFreeSpaceStable) this.#releaseBallast();
  }

  /** Waits up to `timeoutMs` for free space and for an undersized ballast to grow. */
  async waitForSpace(timeoutMs: number): Promise<void> {
    const [filling, endMs] = [this.#filling, performance.now() + timeoutMs];
    // The last measurement may predate the batches that made the ballast grow.
    if (filling !== undefined) this.#measureFreeSpace();
    if (filling !== undefined && this.#isAtRisk) await withTimeout(systemTimers, timeoutMs, filling);
    while (this.#isWriteBlocked && !this.isReady && performance.now() < endMs) {
      await sleep(spacePollMs);
      this.checkSpace();
    }
  }

  /**
   * Makes space for opening LevelDB and finishing its interrupted work. Waits up to `timeoutMs` for free space to stop
   * falling, then releases the ballast if space is or was insufficient. Resolves to false if there is still no space.
   */
  async recover(timeoutMs: number, wasInsufficient: boolean): Promise<boolean> {
    this.checkSpace();
    for (let waitedMs = 0; waitedMs < timeoutMs && !this.#isFreeSpaceStable && this.isTight; waitedMs += spacePollMs) {
      await sleep(spacePollMs);
      this.checkSpace();
    }
    if (this.isTight || wasInsufficient) this.#releaseBallast();
    return !this.#isExhausted;
  }

  /**
   * Grows the ballast with the store if the disk could fill up between two checks, and recreates it after a release.
   * Failures are retried after the next check.
   */
  growBallast(): void {
    if (this.#filling !== undefined || this.#isWriteBlocked || this.#freeBytes > safeFreeBytes) return;
    const isHeld = this.#ballastBytes >= Math.min(this.#workBytes, this.#ballastBytesMax - this.plan.tableBytesMax);
    if (isHeld) return;
    this.#filling = this.#extendBallast()
      .catch(() => undefined)
      .finally(() => {
        this.#filling = undefined;
      });
  }

  /** Whether other programs could fill the disk before the ballast has grown, leaving the store unable to delete. */
  get #isAtRisk(): boolean {
    return this.#ballastBytes < this.#workBytes && this.#freeBytes < safeWorkSpaceFactor * this.#workBytes;
  }

  /**
   * LevelDB's working space takes priority over the ballast. After a release that space is in use, so a margin is
   * added.
   */
  get #ballastBytesMax(): number {
    return this.#ballastBytes + this.#freeBytes - (this.#isBallastReleased ? hysteresisFactor : 1) * this.#workBytes;
  }

  async #extendBallast(): Promise<void> {
    const file = await open(this.#ballast, "a");
    try {
      // Some file systems do not allocate space for zeros.
      const chunk = randomBytes(mebibyte / 4);
      const releaseCount = this.#releaseCount;
      // If the ballast was released meanwhile, the space is needed elsewhere.
      while (
        this.#ballastBytes < Math.min(this.#ballastTarget, this.#ballastBytesMax) &&
        releaseCount === this.#releaseCount
      ) {
        await file.write(chunk);
        this.#ballastBytes = fstatSync(file.fd).size;
        this.#measureFreeSpace();
      }
      await file.sync();
    } finally {
      this.#ballastBytes = fstatSync(file.fd).size;
      await file.close();
    }
  }

  get #isFreeSpaceStable(): boolean {
    const nowMs = performance.now();
    return nowMs - this.#fellAtMs >= stableMs || nowMs - this.#exhaustedSinceMs >= stableMsMax;
  }

  #releaseBallast(): void {
    if (this.#ballastBytes === 0) return;
    this.#releaseCount++;
    this.#isBallastReleased = true;
    truncateSync(this.#ballast);
    this.#ballastBytes = 0;
    this.#releasedAtMs = performance.now();
    this.#measureFreeSpace();
  }

  #measureFreeSpace(): void {
    const { bavail, blocks, bsize, files, ffree } = statfsSync(this.#path);
    // Some file systems report neither blocks nor inodes.
    const bytes = blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
    const hasInodes = files === 0 || ffree >= inodesMin;
    this.#measuredAtMs = performance.now();
    if (bytes < this.#freeBytes) this.#fellAtMs = this.#measuredAtMs;
    this.#freeBytes = bytes;
    // Count the ballast at its full size, because it will be written or recreated later.
    const neededBytes =
      this.#spaceState === "ample" ? this.#workBytes + this.#ballastTarget : 2 * hysteresisFactor * this.#workBytes;
    const spareBytes = bytes + this.#ballastBytes - neededBytes;
    // Free space can drop briefly during a compaction, but a batch needs no more than this.
    this.#isExhausted = !hasInodes || bytes < this.plan.tableBytesMax;
    if (this.#isExhausted && !this.#isWriteBlocked) this.#exhaustedSinceMs = this.#measuredAtMs;
    this.#isWriteBlocked ||= this.#isExhausted;
    this.#spaceState = spareBytes < 0 ? "low" : "ample";
    if (this.#spaceState === "ample") this.#isBallastReleased = false;
    this.#bytesUntilMeasure = Math.max(0, spareBytes / 4);
  }
}

/** Returns the size of a store's files, counting only as far as `bytesMax` requires. */
function bytesOfStore(path: string, bytesMax: number): number {
  let bytes = 0;
  for (const name of readdirSync(path)) {
    if (bytes >= bytesMax) break;
    if (/^\d+\.(ldb|sst|log)$/.test(name)) bytes += statSync(join(path, name), { throwIfNoEntry: false })?.size ?? 0;
  }
  return bytes;
}
