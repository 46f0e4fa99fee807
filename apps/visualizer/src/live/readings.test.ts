import { describe, expect, it } from "vitest";
import { parseMetrics } from "./metrics.ts";
import {
  type MetricsHistory,
  durationsMs,
  emptyHistory,
  appendReading,
  gapMs,
  historyMs,
  extractReading,
} from "./readings.ts";

interface Counts {
  readonly changes?: number;
  readonly reads?: number;
  readonly syncs?: number;
  /** How many changes took a second instead of a millisecond. */
  readonly slow?: number;
}

function createReading(atMs: number, { changes = 0, reads = 0, syncs = 0, slow = 0 }: Counts) {
  const requests = "quorate_proposer_requests_total";
  const seconds = "quorate_proposer_request_duration_seconds_bucket";
  const text = [
    `${requests}{op="change",outcome="applied"} ${changes}`,
    `${requests}{op="read",outcome="applied"} ${reads}`,
    `quorate_disk_batch_fsync_duration_seconds_count ${syncs}`,
    `${seconds}{le="0.001",op="change"} ${changes - slow}`,
    `${seconds}{le="1",op="change"} ${changes}`,
    `${seconds}{le="+Inf",op="change"} ${changes}`,
  ];
  return extractReading(parseMetrics(text.join("\n")), atMs);
}

function historyOf(...readings: readonly ReturnType<typeof createReading>[]): MetricsHistory {
  return readings.reduce(appendReading, emptyHistory);
}

describe("live metrics history", () => {
  it("computes rates per second from the difference between two scrapes", () => {
    const { dataPoints } = historyOf(
      createReading(1_000, { changes: 100, reads: 10, syncs: 5 }),
      createReading(3_000, { changes: 120, reads: 11, syncs: 15 }),
    );
    expect(dataPoints).toHaveLength(1);
    expect(dataPoints[0]).toMatchObject({ atMs: 3_000, rates: { changes: 10, reads: 0.5, syncs: 5, unknown: 0 } });
  });

  it("has no data point after only one scrape", () => {
    expect(historyOf(createReading(1_000, { changes: 100 })).dataPoints).toEqual([]);
  });

  it("computes latency quantiles over the last ten seconds only", () => {
    let track = historyOf(createReading(0, { changes: 1_000, slow: 1_000 }));
    for (let second = 1; second <= 5; second++) {
      track = appendReading(track, createReading(second * 1_000, { changes: 1_000 + second, slow: 1_000 + second }));
    }
    expect(track.dataPoints.at(-1)?.durations.change.p50).toBeGreaterThan(0.1);
    for (let second = 6; second <= 5 + durationsMs / 1_000 + 1; second++) {
      track = appendReading(track, createReading(second * 1_000, { changes: 1_000 + second, slow: 1_005 }));
    }
    expect(track.dataPoints.at(-1)?.durations.change.p50).toBeLessThan(0.01);
    expect(track.dataPoints.at(-1)?.durations.read).toEqual({ p50: null, p99: null });
  });

  it("still reports latency for a second in which no request completed", () => {
    const { dataPoints } = historyOf(
      createReading(0, {}),
      createReading(1_000, { changes: 5 }),
      createReading(2_000, { changes: 5 }),
    );
    expect(dataPoints.at(-1)).toMatchObject({ rates: { changes: 0 } });
    expect(dataPoints.at(-1)?.durations.change.p50).not.toBeNull();
  });

  it.each([
    ["a node restart", 2_000, { changes: 3 }],
    ["a pause in polling", 1_000 + gapMs + 1, { changes: 200 }],
  ])("leaves a gap after %s", (_, atMs, counts) => {
    const { dataPoints, readings } = historyOf(
      createReading(0, { changes: 90 }),
      createReading(1_000, { changes: 100 }),
      createReading(atMs, counts),
    );
    expect(dataPoints.at(-1)).toMatchObject({ atMs, rates: null, durations: { change: { p50: null } } });
    expect(readings).toHaveLength(1);
    const later = appendReading(
      { dataPoints, readings },
      createReading(atMs + 1_000, { changes: (counts.changes ?? 0) + 4 }),
    );
    expect(later.dataPoints.at(-1)).toMatchObject({ rates: { changes: 4 } });
  });

  it("keeps at most ten minutes of data and at most 700 data points", () => {
    let track = emptyHistory;
    for (let second = 0; second < 900; second++)
      track = appendReading(track, createReading(second * 1_000, { changes: second }));
    expect(track.dataPoints.length).toBeLessThanOrEqual(historyMs / 1_000 + 1);
    expect(track.dataPoints[0]?.atMs).toBeGreaterThanOrEqual(899_000 - historyMs);
    expect(track.readings.length).toBeLessThanOrEqual(durationsMs / 1_000 + 2);
    for (let tick = 0; tick < 2_000; tick++)
      track = appendReading(track, createReading(900_000 + tick, { changes: 900 + tick }));
    expect(track.dataPoints.length).toBeLessThanOrEqual(700);
  });
});
