import { describe, expect, it } from "vitest";
import { scenarioFor } from "../run/runs.test-support.ts";
import { SearchError, type SearchWorker, startSearch } from "./client.ts";
import type { Progress, SearchRequest, SearchReport } from "./result.ts";
import { handleSearchRequest } from "./serve.ts";

/** A worker controlled by the test. */
class FakeWorker extends EventTarget implements SearchWorker {
  readonly requests: SearchRequest[] = [];
  isTerminated = false;

  postMessage(request: SearchRequest): void {
    this.requests.push(structuredClone(request));
  }

  terminate(): void {
    this.isTerminated = true;
  }

  report(data: SearchReport): void {
    this.dispatchEvent(new MessageEvent("message", { data: structuredClone(data) }));
  }
}

const scenario = scenarioFor("quorum-of-one");
const progress: Progress = { states: 5, transitions: 6, depth: 2, queue: 3, walks: 0, elapsedMs: 200 };

function startWithFakeWorker(): { worker: FakeWorker; search: ReturnType<typeof startSearch>; reports: Progress[] } {
  const worker = new FakeWorker();
  const reports: Progress[] = [];
  const search = startSearch(
    scenario,
    { giveUps: 0 },
    (each) => reports.push(each),
    () => worker,
  );
  return { worker, search, reports };
}

describe("startSearch", () => {
  it("sends the request to the worker, forwards progress, and terminates the worker on the result", async () => {
    const { worker, search, reports } = startWithFakeWorker();
    expect(worker.requests).toEqual([{ scenario, options: { giveUps: 0 } }]);
    worker.report({ kind: "progress", progress });
    expect(reports).toEqual([progress]);
    let now = 0;
    handleSearchRequest(
      { scenario, options: { giveUps: 0 } },
      () => now++,
      (report) => worker.report(report),
    );
    expect(await search.result).toMatchObject({ kind: "violation" });
    expect(worker.isTerminated).toBe(true);
  });

  it("terminates the worker and rejects when cancelled", async () => {
    const { worker, search } = startWithFakeWorker();
    search.cancel();
    await expect(search.result).rejects.toThrow(SearchError);
    await expect(search.result).rejects.toThrow("the search was cancelled");
    expect(worker.isTerminated).toBe(true);
  });

  it("rejects with a descriptive error if the worker crashes, fails to load or sends an unreadable message", async () => {
    const died = startWithFakeWorker();
    died.worker.dispatchEvent(Object.assign(new Event("error"), { message: "out of memory" }));
    await expect(died.search.result).rejects.toThrow("the search stopped unexpectedly: out of memory");
    expect(died.worker.isTerminated).toBe(true);
    const missing = startWithFakeWorker();
    missing.worker.dispatchEvent(new Event("error"));
    await expect(missing.search.result).rejects.toThrow("could not be loaded");
    const garbled = startWithFakeWorker();
    garbled.worker.dispatchEvent(new Event("messageerror"));
    await expect(garbled.search.result).rejects.toThrow("unreadable message");
  });

  it("rejects with a descriptive error if the worker cannot be created", async () => {
    const throwOnCreate = (): SearchWorker => {
      throw new Error("workers are not allowed here");
    };
    const search = startSearch(scenario, {}, () => undefined, throwOnCreate);
    await expect(search.result).rejects.toThrow(SearchError);
    await expect(search.result).rejects.toThrow("the search stopped unexpectedly: workers are not allowed here");
    search.cancel();
  });

  it("reports compile errors and invalid options from the worker", () => {
    const reports: SearchReport[] = [];
    const texts = { ...scenario.texts, engine: "function execute( {" };
    const report = (each: SearchReport): number => reports.push(each);
    handleSearchRequest({ scenario: { ...scenario, texts }, options: {} }, () => 0, report);
    handleSearchRequest({ scenario, options: { runs: 0 } }, () => 0, report);
    expect(reports).toEqual([
      { kind: "problem", message: expect.stringMatching(/^fix the errors .*: engine, line 1: /) },
      { kind: "problem", message: expect.stringContaining("runs must be an integer of at least 1, got 0") },
    ]);
  });
});
