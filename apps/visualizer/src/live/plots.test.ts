import { describe, expect, it } from "vitest";
import { formatDuration, formatQuantity, shortenBallot, shortenId, formatBytes, formatElapsed } from "./format.ts";
import { columnsOf, plots, summaryOf } from "./plots.ts";
import type { DataPoint } from "./readings.ts";

const none = { p50: null, p99: null };
const rates = { changes: 0, reads: 1, refused: 0, unknown: 0, syncs: 5, frames: 6, messages: 7, conflicts: 0 };
const createDataPoint = (atMs: number, changes: number | null): DataPoint => ({
  atMs,
  rates: changes === null ? null : { ...rates, changes },
  durations: { change: { p50: 0.0021, p99: 0.25 }, read: none, sync: none },
});
const dataPoints = [createDataPoint(1_000, 12), createDataPoint(2_000, null), createDataPoint(3_000, 1_234.5)];

describe("live plots", () => {
  it("have a time column in seconds and one column per series, with gaps for missing data", () => {
    const [operations] = plots;
    if (operations === undefined) expect.unreachable("there is no plot");
    const columns = columnsOf(operations, dataPoints);
    expect(columns).toHaveLength(1 + operations.series.length);
    expect(columns[0]).toEqual([1, 2, 3]);
    expect(columns[1]).toEqual([12, null, 1_234.5]);
  });

  it("have a text summary with the latest, lowest and highest values", () => {
    const [operations, latency] = plots;
    if (operations === undefined || latency === undefined) expect.unreachable("there are no plots");
    expect(summaryOf(operations, dataPoints)).toMatch(
      /^Operations per second\. writes 1,235, min 12, max 1,235; reads 1, /,
    );
    expect(summaryOf(latency, dataPoints)).toContain("write p50 2.1 ms, min 2.1 ms");
    expect(summaryOf(latency, dataPoints)).toContain("read p99 no data yet");
    expect(summaryOf(operations, [])).toContain("writes no data yet");
  });

  it("give each series a distinct combination of colour and line style", () => {
    for (const { series } of plots) {
      const styles = series.map(({ colour, dashed }) => `${colour} ${dashed ? "dashed" : "solid"}`);
      expect(new Set(styles).size).toBe(series.length);
    }
  });
});

describe("number formatting", () => {
  it.each([
    [0, "0 ms"],
    [0.000_05, "0.050 ms"],
    [0.0042, "4.2 ms"],
    [0.25, "250 ms"],
    [1.25, "1.3 s"],
  ])("formats %d seconds as %s", (seconds, text) => expect(formatDuration(seconds)).toBe(text));

  it("keeps one decimal place below ten and separates thousands", () => {
    expect([0, 0.25, 9.96, 12.4, 12_345].map(formatQuantity)).toEqual(["0", "0.3", "10", "12", "12,345"]);
  });

  it("abbreviates sizes, elapsed times, ids and ballots", () => {
    expect([512, 2_048, 3 * 1024 * 1024].map(formatBytes)).toEqual(["512 B", "2 KiB", "3 MiB"]);
    expect([-5, 61_000, 600_000].map(formatElapsed)).toEqual(["0 s", "61 s", "10 min"]);
    expect([shortenId("abc"), shortenId("0123456789abcdef")]).toEqual(["abc", "01234567…"]);
    expect([shortenBallot("3.7.abcdefgh"), shortenBallot("0.0.")]).toEqual(["3.7 abcd", "0.0"]);
  });
});
