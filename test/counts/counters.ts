import type { HeapProfiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { getHeapSpaceStatistics, promiseHooks } from "node:v8";

type Work = () => Promise<void>;

/** Amounts by the function that caused them. */
export type Sites = Map<string, number>;

const rootUrl = new URL("../../", import.meta.url).href;
const session = new Session();
session.connect();

function add(sites: Sites, site: string, amount: number): void {
  sites.set(site, (sites.get(site) ?? 0) + amount);
}

/** The bytes that are allocated on the heap. A promise hook makes V8 allocate more, so count promises later. */
export async function countBytes(work: Work): Promise<number> {
  gc!();
  const before = youngBytes();
  await work();
  return youngBytes() - before;
}

/** A workload fits into the young generation. V8's own total of allocated bytes can be wrong by a page of 256 KiB. */
function youngBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => space_name.startsWith("new_"));
  return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0);
}

/** Estimates the same bytes by function, from samples. */
export async function sampleBytes(work: Work): Promise<Sites> {
  const options = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };
  await session.post("HeapProfiler.startSampling", { samplingInterval: 512, ...options });
  await work();
  const { profile } = await session.post("HeapProfiler.stopSampling");
  const sites: Sites = new Map();
  const visit = ({ callFrame, selfSize, children }: HeapProfiler.SamplingHeapProfileNode, caller: string): void => {
    const { url, functionName, lineNumber } = callFrame;
    // A built-in function has no file, and counts toward its caller.
    const site = url === "" ? caller : `${url.replace(rootUrl, "")}:${lineNumber + 1} ${functionName}`;
    if (url !== "node:inspector") add(sites, site, selfSize);
    for (const child of url === "node:inspector" ? [] : children) visit(child, site);
  };
  visit(profile.head, "V8");
  return sites;
}

/** The promises that are created, with those of each `await`. */
export async function countPromises(work: Work): Promise<number> {
  let promises = 0;
  const stop = promiseHooks.onInit(() => void promises++) as () => void;
  await work();
  stop();
  return promises;
}

/** Makes V8 count calls. It misses those of functions that it has compiled earlier, so call this before loading any. */
export async function enableCallCounts(): Promise<void> {
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
}

/** The calls of the product's functions and those of its libraries. */
export async function countCalls(work: Work): Promise<Sites> {
  await session.post("Profiler.takePreciseCoverage");
  await work();
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const sites: Sites = new Map();
  for (const { url, functions } of result) {
    const file = url.replace(rootUrl, "");
    if (file === url || file.startsWith("test/")) continue;
    for (const { functionName, ranges } of functions) add(sites, `${file} ${functionName}`, ranges[0]?.count ?? 0);
  }
  return sites;
}
