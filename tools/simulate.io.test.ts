import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Summary, allSituations } from "@quorate/simulator";
import { emptySummary } from "@quorate/simulator/internal";
import { afterAll, describe, expect, it } from "vitest";
import { FileError, UsageError } from "./arguments.ts";
import { readArguments } from "./simulate/arguments.ts";
import { determineExit, formatStopReason, formatViolation, sortedFindings, formatReport } from "./simulate/report.ts";
import {
  countRemaining,
  loadProgress,
  noProgress,
  saveProgress,
  remainingSlices,
  addCompletedRange,
} from "./simulate/state.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-simulate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const finding = { seed: 4, invariant: "i", rule: "R0", detail: "d" };

describe("the arguments of npm run simulate", () => {
  it("default to 1,000 seeds from seed 1, on two threads", () => {
    expect(readArguments([])).toMatchObject({ from: 1, seeds: 1000, jobs: 2, seed: undefined, plan: {} });
  });

  it.each([
    [["--seeds", "many"], '--seeds must be an integer of at least 1, got "many"'],
    [["--seeds", "9007199254740992"], 'got "9007199254740992"'],
    [["--jobs", "0"], '--jobs must be an integer from 1 to 256, got "0"'],
    [["--jobs", "999999999999"], '--jobs must be an integer from 1 to 256, got "999999999999"'],
    [["--from", "-3"], /--from must be an integer from 0 to \d+, got "-3"/],
    [["--seed", "-1"], /--seed must be an integer from 0 to \d+, got "-1"/],
    [["--from", "9007199254740991", "--seeds", "3"], /--from must be an integer from 0 to \d+, got "9007199254740991"/],
    [["--from", "9007199254740990", "--seeds", "3"], "--seeds is 3 from seed 9007199254740990 on; the last seed"],
    [["--resume", ""], "--resume must not be empty; specify the name of a file"],
    [["--trace", "t.json"], "--trace needs --seed"],
    [["--seed", "1", "--trace", ""], "--trace must not be empty"],
    [["--seed", "1", "--seeds", "5"], "--seeds and --seed exclude each other"],
    [["--seed", "1", "--plan", "[1]"], "--plan is [1]; give a JSON object"],
    [["--sedes", "5"], "--sedes"],
    [["7"], "7"],
  ])("are rejected with a usage error for %j", (args, message) => {
    expect(() => readArguments(args)).toThrow(UsageError);
    expect(() => readArguments(args)).toThrow(message);
  });
});

describe("the saved progress of a simulation", () => {
  const one = { ...emptySummary, seeds: 1 };

  it("sums the run summaries, merges adjacent seed ranges and yields the remaining seeds", () => {
    let progress = noProgress;
    for (const range of [
      [10, 20],
      [40, 50],
      [20, 30],
    ] as const)
      progress = addCompletedRange(progress, range, one);
    expect(progress.done).toEqual([
      [10, 30],
      [40, 50],
    ]);
    expect(progress.summary.seeds).toBe(3);
    expect([...remainingSlices([5, 60], progress.done, 8)]).toEqual([
      [5, 10],
      [30, 38],
      [38, 40],
      [50, 58],
      [58, 60],
    ]);
    expect([...remainingSlices([10, 25], progress.done, 8)]).toEqual([]);
    expect(countRemaining([5, 60], progress.done)).toBe(25);
  });

  it("slices the full range of seeds lazily", () => {
    const all = [0, Number.MAX_SAFE_INTEGER] as const;
    expect(remainingSlices(all, [[0, 50]], 25).next().value).toEqual([50, 75]);
    expect(countRemaining(all, [[0, 50]])).toBe(Number.MAX_SAFE_INTEGER - 50);
  });

  it("round-trips through a file", () => {
    const file = join(folder, "progress.json");
    expect(loadProgress(file)).toEqual(noProgress);
    const progress = addCompletedRange(noProgress, [1, 9], { ...one, findings: [finding], faults: { loss: 3 } });
    saveProgress(file, progress);
    expect(loadProgress(file)).toEqual(progress);
  });

  const progressJson = (part: object) => JSON.stringify({ ...noProgress, ...part });
  it.each([
    ["", "it holds no JSON object"],
    ["null", "it holds no JSON object"],
    ["[]", "it holds no JSON object"],
    ['{"done":', "it holds no JSON object"],
    [progressJson({ format: 1 }), "its format is 1, not 2"],
    [progressJson({ done: [[5, 3]] }), '"done" is no list of ranges'],
    [
      progressJson({
        done: [
          [1, 5],
          [4, 9],
        ],
      }),
      '"done" is no list of ranges',
    ],
    [progressJson({ done: [["1", 5]] }), '"done" is no list of ranges'],
    [progressJson({ summary: undefined }), 'it has no "summary"'],
    [progressJson({ summary: { ...emptySummary, seeds: "9" } }), '"summary.seeds" is "9"'],
    [progressJson({ summary: { ...emptySummary, faults: { loss: null } } }), '"summary.faults" is {"loss":null}'],
    [progressJson({ summary: { ...emptySummary, findings: [{}] } }), '"summary.findings" is [{}]'],
  ])("is rejected if the file contains %s", (content, problem) => {
    const file = join(folder, "wrong.json");
    writeFileSync(file, content);
    expect(() => loadProgress(file)).toThrow(FileError);
    expect(() => loadProgress(file)).toThrow(`${file} is no progress of simulations: ${problem}`);
  });
});

describe("the exit code of a multi-seed run", () => {
  const situations = Object.fromEntries(allSituations.map((situation) => [situation, 1]));
  const { [allSituations[3] ?? ""]: _, ...others } = situations;
  const all: Summary = { ...emptySummary, seeds: 5_000, situations };

  it("is 1 if 5,000 seeds never reached a coverage point, which the output names", () => {
    expect(determineExit(all, false)).toEqual({ code: 0, lines: [] });
    const lines = [`never reached: ${allSituations[3]}`];
    expect(determineExit({ ...all, situations: others }, false)).toEqual({ code: 1, lines });
    expect(determineExit({ ...all, seeds: 4_999, situations: others }, false).code).toBe(0);
  });

  it("is 1 after a violation even if the run was interrupted, and 130 without one", () => {
    expect(determineExit({ ...all, findings: [finding] }, true).code).toBe(1);
    expect(determineExit(all, true).code).toBe(130);
  });
});

describe("the report of a multi-seed run", () => {
  it("sorts violations by seed, regardless of thread timing", () => {
    const findings = [7, 4, 12].map((seed) => ({ ...finding, seed }));
    expect(sortedFindings({ ...emptySummary, findings }).map(({ seed }) => seed)).toEqual([4, 7, 12]);
  });

  it("indents every line of a violation's details", () => {
    const text = formatViolation({ ...finding, detail: "first\nsecond" });
    expect(text).toContain("VIOLATION in seed 4: i (R0)\n  first\n  second\n  replay: ");
  });

  it("explains why seeds were not run, and how to resume", () => {
    const summary = { ...emptySummary, findings: [finding, finding] };
    const stopReasonFor = (left: number, isInterrupted: boolean, resume?: string) =>
      formatStopReason(summary, { left, isInterrupted, resume });
    expect(stopReasonFor(0, true)).toEqual([]);
    expect(stopReasonFor(30, false)).toEqual(["stopped after 2 violations; 30 seeds were not run"]);
    expect(stopReasonFor(1, true)).toEqual(["interrupted; 1 seed was not run; --resume FILE keeps what is done"]);
    expect(stopReasonFor(2, true, "f.json")).toEqual([
      "interrupted; 2 seeds were not run; call again with --resume f.json",
    ]);
  });

  it("lists ten unreached coverage points for a short run, and all of them for a long one", () => {
    const short = formatReport({ ...emptySummary, seeds: 4_999 });
    expect(short.match(/never: /g)).toHaveLength(10);
    expect(short).toContain(`  and ${allSituations.length - 10} more\n`);
    expect(formatReport({ ...emptySummary, seeds: 5_000 }).match(/never: /g)).toHaveLength(allSituations.length);
  });
});
