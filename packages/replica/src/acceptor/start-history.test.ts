import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { seededRandom } from "../test-support/cluster.test-support.ts";
import { newId } from "../encoding/ids.ts";
import { StartHistory } from "./start-history.ts";
import type { MetaName } from "../api/ports.ts";
import { decodeText } from "../encoding/text.ts";

const seed = Number(process.env["SEED"]);
console.info(`opening tests: SEED=${seed}`);

const random = seededRandom(seed);
const foreign = "a process from before" as ProposerId;

/** A minimal store that has only a batch count and the record of its starts. */
class Disk {
  sequence = 10;
  meta: ReadonlyMap<MetaName, Uint8Array> = new Map();

  /** Opens the store as a replica does: the record is durable before the process sends anything. */
  open(): StartHistory {
    const startHistory = new StartHistory(this, newId(random));
    this.meta = new Map([startHistory.meta]);
    this.sequence++;
    return startHistory;
  }

  write(startHistory: StartHistory, batches: number): void {
    this.sequence += batches;
    if (startHistory.takeDueDeletion() !== undefined) this.meta = new Map();
  }

  clone(): Disk {
    return Object.assign(new Disk(), { sequence: this.sequence, meta: this.meta });
  }

  /** The starts that are recorded separately. */
  get starts(): readonly unknown[] {
    const bytes = this.meta.get("opening");
    return bytes === undefined ? [] : (JSON.parse(decodeText(bytes)) as unknown[]);
  }
}

/** Whether the history shows data loss, given that a peer saw `process` report this durable batch. */
const detectsDataLoss = (startHistory: StartHistory, process: ProposerId, durable: number) =>
  durable > startHistory.batchLimitOf(process);

describe("R19: disk rollback detection in a store with no earlier process starts on record", () => {
  it("detects a lost batch of an earlier process, regardless of later writes", () => {
    const disk = new Disk();
    const startHistory = disk.open();
    disk.write(startHistory, 20);
    expect(detectsDataLoss(startHistory, foreign, 10)).toBe(false);
    expect(detectsDataLoss(startHistory, foreign, 11)).toBe(true);
    expect(detectsDataLoss(startHistory, startHistory.process, disk.sequence)).toBe(false);
  });

  it("keeps the batch number at the first start as the next process's baseline, although more batches were written since", () => {
    const disk = new Disk();
    disk.write(disk.open(), 20);
    const next = disk.open();
    expect(detectsDataLoss(next, foreign, 10)).toBe(false);
    expect(detectsDataLoss(next, foreign, 11)).toBe(true);
  });
});

describe("R19: disk rollback detection after a restart", () => {
  it("reports no loss for a batch of an earlier process that the following process found on disk", () => {
    const disk = new Disk();
    const first = disk.open();
    disk.write(first, 5);
    const second = disk.open();
    const third = disk.open();
    expect(detectsDataLoss(third, first.process, 16)).toBe(false);
    expect(detectsDataLoss(third, second.process, 17)).toBe(false);
    expect(detectsDataLoss(third, first.process, 17)).toBe(true);
    expect(detectsDataLoss(third, second.process, 18)).toBe(true);
  });

  it("detects that a predecessor's batches were lost, even after more batches were written", () => {
    const disk = new Disk();
    const first = disk.open();
    const behind = disk.clone();
    disk.write(first, 5);
    // The batches that the first process reported are lost, and no peer reports that to the second process.
    const second = behind.open();
    expect(detectsDataLoss(second, first.process, 16)).toBe(true);
    behind.write(second, 50);
    const third = behind.open();
    expect(detectsDataLoss(third, first.process, 16)).toBe(true);
    expect(detectsDataLoss(third, first.process, 11)).toBe(false);
  });

  it("detects the loss of all batches of a predecessor, including its start record", () => {
    const disk = new Disk();
    disk.open();
    const behind = disk.clone();
    const lost = disk.open();
    for (let later = 0; later < 20; later++) {
      const startHistory = behind.open();
      behind.write(startHistory, 10);
      expect(detectsDataLoss(startHistory, lost.process, disk.sequence)).toBe(true);
    }
  });
});

describe("R19: after all other members have confirmed that the store lost no batches", () => {
  it("the next batch deletes the start record, and the next process begins a new history", () => {
    const disk = new Disk();
    const first = disk.open();
    expect(first.takeDueDeletion()).toBeUndefined();
    first.markConfirmed();
    disk.write(first, 5);
    expect(disk.meta.size).toBe(0);
    expect(first.takeDueDeletion()).toBeUndefined();
    const next = disk.open();
    for (const process of [first.process, foreign]) {
      expect(detectsDataLoss(next, process, 16)).toBe(false);
      expect(detectsDataLoss(next, process, 17)).toBe(true);
    }
  });

  it("batch numbers that peers report later are still checked against the batch at which this process started", () => {
    const disk = new Disk();
    const startHistory = disk.open();
    startHistory.markConfirmed();
    disk.write(startHistory, 5);
    expect(detectsDataLoss(startHistory, foreign, 11)).toBe(true);
  });
});

describe("R19: a store that restarts many times while a member is down", () => {
  /** Opens a disk `times` times, and writes up to three batches after each start. */
  function restartRepeatedly(
    disk: Disk,
    times: number,
  ): readonly { readonly process: ProposerId; readonly told: number }[] {
    return Array.from({ length: times }, () => {
      const startHistory = disk.open();
      disk.write(startHistory, random.uint32() % 4);
      return { process: startHistory.process, told: disk.sequence };
    });
  }

  it("records at most eight starts, keeps the oldest, and gives every process a unique id (R1)", () => {
    const disk = new Disk();
    const all = restartRepeatedly(disk, 50);
    expect(disk.starts).toHaveLength(8);
    expect(new Set(all.map(({ process }) => process)).size).toBe(50);
    expect(new Set(all.map(({ process }) => process.length))).toEqual(new Set([24]));
    const startHistory = disk.open();
    expect(detectsDataLoss(startHistory, foreign, 10)).toBe(false);
    expect(detectsDataLoss(startHistory, foreign, 11)).toBe(true);
  });

  it("reports no data loss for a batch number that one of its earlier processes sent to a peer", () => {
    for (let times = 1; times < 40; times++) {
      const disk = new Disk();
      const before = restartRepeatedly(disk, times);
      const startHistory = disk.open();
      expect(before.filter(({ process, told }) => detectsDataLoss(startHistory, process, told))).toEqual([]);
    }
  });

  it("detects at the next start that the last process's latest batch was lost", () => {
    for (let times = 1; times < 40; times++) {
      const disk = new Disk();
      restartRepeatedly(disk, times - 1);
      const last = disk.open();
      const behind = disk.clone();
      disk.write(last, 1);
      expect(detectsDataLoss(behind.open(), last.process, disk.sequence)).toBe(true);
    }
  });
});
