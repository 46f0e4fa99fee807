import { describe, expect, it } from "vitest";
import { getSingleReport } from "./recorder.test-support.ts";
import { createRecorder, errorLabel } from "./recorder.ts";

describe("Recorder", () => {
  it("counts operations and records their latencies", () => {
    const recorder = createRecorder(1, 0);
    for (let at = 10; at <= 1_000; at += 10) recorder.recordSuccess(0, at - 5, at, 1);
    recorder.recordSuccess(0, 900, 1_000, 0);
    recorder.end(1_000);
    const report = getSingleReport(recorder.reports());
    expect(report).toMatchObject({ operations: 101, seconds: 1, retries: 100, errors: {} });
    const { p50Ms, maxMs } = report.latencies;
    expect(p50Ms).toBeCloseTo(5, 1);
    expect(maxMs).toBeGreaterThan(99);
  });

  it("reports the longest stall of any one client loop, even if unfinished, and the longest stall of all loops at once", () => {
    const recorder = createRecorder(2, 0);
    recorder.recordSuccess(0, 0, 100, 0);
    recorder.recordSuccess(1, 0, 300, 0);
    recorder.recordSuccess(0, 0, 350, 0);
    recorder.end(1_000);
    expect(recorder.reports()[0]).toMatchObject({ longestGapMs: 700, longestSilenceMs: 650 });
  });

  it("counts failures after the end of the load, but not successes", () => {
    const recorder = createRecorder(1, 0);
    recorder.recordSuccess(0, 0, 10, 0);
    recorder.end(1_000);
    recorder.recordSuccess(0, 0, 1_500, 0);
    recorder.recordFailure(new Error("late"));
    expect(recorder.reports()[0]).toMatchObject({ operations: 1, errors: { late: 1 } });
  });

  it("reports each interval separately", () => {
    const recorder = createRecorder(1, 0);
    recorder.recordSuccess(0, 0, 10, 0);
    recorder.startInterval(1_000);
    recorder.recordSuccess(0, 1_000, 1_200, 0);
    recorder.recordFailure(new Error("lost"));
    recorder.end(3_000);
    const [first, second] = recorder.reports();
    expect(first).toMatchObject({ operations: 1, seconds: 1, errors: {} });
    expect(second).toMatchObject({ operations: 1, seconds: 2, errors: { lost: 1 } });
  });
});

it("errorLabel prefers an error's reason or gRPC code to its message", () => {
  expect(errorLabel(Object.assign(new Error("words"), { reason: "NO_QUORUM", outcome: "not-applied" }))).toBe(
    "NO_QUORUM (not-applied)",
  );
  expect(errorLabel(Object.assign(new Error("words"), { code: 14 }))).toBe("gRPC 14");
  expect(errorLabel(new Error("missing"))).toBe("missing");
});
