import { describe, expect, it } from "vitest";
import { countTests, formatSlowestFiles } from "./report.ts";
import { root } from "../workspace.ts";

function reportJson(change: object): string {
  const good = {
    numPassedTests: 3,
    numFailedTests: 0,
    numPendingTests: 1,
    numTodoTests: 0,
    success: true,
    testResults: [],
  };
  return JSON.stringify({ ...good, ...change });
}

it("formatSlowestFiles lists the slowest files first", () => {
  const testResults = [2, 30, 4].map((n) => ({ name: `${root}/${n}.ts`, startTime: 500, endTime: n * 1_000 }));
  expect(formatSlowestFiles(reportJson({ testResults }), 2)).toBe("    29.5 s  30.ts\n     3.5 s  4.ts");
});

describe("countTests", () => {
  it("reads the numbers of passed, failed and skipped tests from the report", () => {
    expect(countTests(reportJson({}), 0)).toMatchObject({ passed: 3, failed: 0, skipped: 1, failures: [] });
    const failing = countTests(reportJson({ numFailedTests: 2, success: false }), 1);
    expect(failing).toMatchObject({ passed: 3, failed: 2, skipped: 1 });
  });

  it("counts a skipped test as failed, and names it, if skips are not allowed", () => {
    const assertionResults = [{ fullName: "a proxy works", status: "skipped" }];
    const text = reportJson({ testResults: [{ name: "proxy.io.test.ts", status: "passed", assertionResults }] });
    expect(countTests(text, 0, true)).toEqual({
      passed: 3,
      failed: 1,
      skipped: 0,
      failures: [expect.stringContaining("a proxy works")],
    });
  });

  it("names the failed tests and the files that did not load", () => {
    const assertionResults = [
      { fullName: "a thing works", status: "passed" },
      { fullName: "a thing lasts", status: "failed" },
    ];
    const testResults = [
      { name: "thing.test.ts", status: "failed", assertionResults },
      { name: "other.test.ts", status: "failed", assertionResults: [] },
    ];
    const { failed, failures } = countTests(reportJson({ numFailedTests: 1, testResults, success: false }), 1);
    expect(failed).toBe(2);
    expect(failures).toEqual(["thing.test.ts: a thing lasts", "other.test.ts (did not load)"]);
  });

  it("includes the first lines of a failed test's error", () => {
    const assertionResults = [{ fullName: "a thing lasts", status: "failed", failureMessages: ["1\n2\n3\n4\n5\n6"] }];
    const testResults = [{ name: "thing.test.ts", status: "failed", assertionResults }];
    const { failures } = countTests(reportJson({ numFailedTests: 1, testResults, success: false }), 1);
    expect(failures).toEqual(["thing.test.ts: a thing lasts\n  1\n  2\n  3\n  4\n  5"]);
  });

  it("counts a file that does not load as one failure", () => {
    const testResults = [{ name: "other.test.ts", status: "failed", assertionResults: [] }];
    expect(countTests(reportJson({ testResults, success: false }), 1).failed).toBe(1);
  });

  it("names a file whose tests passed but whose hook failed", () => {
    const testResults = [
      { name: "a.test.ts", status: "failed", message: "leak", assertionResults: [{ status: "passed" }] },
    ];
    expect(countTests(reportJson({ testResults, success: false }), 1).failures).toEqual(["a.test.ts (leak)"]);
  });

  it("counts one failure if the run crashed outside its tests, wrote no report or found no test", () => {
    expect(countTests(reportJson({ success: false }), 1).failed).toBe(1);
    expect(countTests(reportJson({}), 1).failed).toBe(1);
    expect(countTests(undefined, 0)).toMatchObject({ passed: 0, failed: 1, skipped: 0 });
    expect(countTests("{", 0).failed).toBe(1);
    expect(countTests(reportJson({ numPassedTests: 0 }), 0).failed).toBe(1);
  });
});
