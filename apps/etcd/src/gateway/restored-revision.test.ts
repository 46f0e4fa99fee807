import { expect, it } from "vitest";
import { restoredRevision } from "./restored-revision.ts";

const startMs = Date.UTC(2027, 0, 1);

it.each([2, 1e9, 5e13, 9.8e13, 1e14, startMs * 1_000, 2 ** 52])(
  "repeated and chained restores from revision %i never go back",
  (first) => {
    const backups = [first];
    let highest = first + 1_000_000;
    for (let minute = 1; minute <= 100; minute++) {
      const revisions = backups.map((backup) => restoredRevision(backup, startMs + minute * 60_000));
      expect(Math.min(...revisions)).toBeGreaterThan(highest);
      highest = Math.max(...revisions) + 2_000_000;
      backups.push(highest - 1_000_000);
    }
    expect(highest).toBeLessThan(first < 1e14 ? 1e14 : Number.MAX_SAFE_INTEGER);
  },
);

it.each([0, startMs - 60_000, Date.UTC(2082, 0, 1)])(
  "a restore at time %i skips revisions within 14 digits",
  (nowMs) => {
    const backup = restoredRevision(2, startMs);
    expect(restoredRevision(backup, nowMs)).toBeGreaterThan(backup + 1e9);
    expect(restoredRevision(backup, nowMs)).toBeLessThan(1e14);
  },
);
