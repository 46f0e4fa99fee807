import type { SeedResult } from "./run-seed.ts";
import type { Violation } from "./watching/invariant-monitor.ts";

/** An invariant violation and the seed that produced it. */
export interface Finding extends Omit<Violation, "atMs"> {
  readonly seed: number;
}

/** Counts by name. */
type Counts = Readonly<Record<string, number>>;

/** Aggregated results of many seeds. Plain data; combine summaries with {@link mergeSummaries}. */
export interface Summary {
  readonly seeds: number;
  readonly events: number;
  readonly virtualMs: number;
  /** Operation counts by outcome. */
  readonly operations: Counts;
  readonly operationsMin: number;
  /** Injected fault counts by kind. */
  readonly faults: Counts;
  readonly completed: number;
  readonly aborted: number;
  /** For each coverage point, the number of seeds that reached it. */
  readonly situations: Counts;
  readonly findings: readonly Finding[];
}

/** The summary of zero seeds: the initial value for {@link mergeSummaries}. */
export const emptySummary: Summary = {
  seeds: 0,
  events: 0,
  virtualMs: 0,
  operations: {},
  operationsMin: Number.MAX_SAFE_INTEGER,
  faults: {},
  completed: 0,
  aborted: 0,
  situations: {},
  findings: [],
};

/** The summary of one seed. */
export function summaryOf(result: SeedResult): Summary {
  const { seed, violation, reconfigurations } = result;
  return {
    seeds: 1,
    events: result.events,
    virtualMs: result.virtualMs,
    operations: result.operations,
    operationsMin: violation === undefined ? sumOf(result.operations) : Number.MAX_SAFE_INTEGER,
    faults: result.faults,
    ...reconfigurations,
    situations: Object.fromEntries(result.situations.map((situation) => [situation, 1])),
    findings: violation === undefined ? [] : [toFinding(seed, violation)],
  };
}

function toFinding(seed: number, { invariant, rule, detail }: Violation): Finding {
  return { seed, invariant, rule, detail };
}

/** Combines two summaries. */
export function mergeSummaries(a: Summary, b: Summary): Summary {
  return {
    seeds: a.seeds + b.seeds,
    events: a.events + b.events,
    virtualMs: a.virtualMs + b.virtualMs,
    operations: addCounts(a.operations, b.operations),
    operationsMin: Math.min(a.operationsMin, b.operationsMin),
    faults: addCounts(a.faults, b.faults),
    completed: a.completed + b.completed,
    aborted: a.aborted + b.aborted,
    situations: addCounts(a.situations, b.situations),
    findings: [...a.findings, ...b.findings],
  };
}

/** Returns the sum of the values of a record. */
export function sumOf(counts: Counts): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}

function addCounts(a: Counts, b: Counts): Counts {
  const sum: Record<string, number> = { ...a };
  for (const [name, count] of Object.entries(b)) sum[name] = (sum[name] ?? 0) + count;
  return sum;
}
