import { type Arguments, matchesPattern, type Mode, UsageError } from "../arguments.ts";
import { defaultPatterns, listSuites } from "../catalog.ts";
import type { Tools } from "../report/machine-facts.ts";
import type { Cell, Suite, Timing } from "../suite.ts";
import { kindOf } from "../systems.ts";

/** What a run measures. */
export interface Plan {
  /** The base name of the result files. */
  readonly name: Mode | "compare";
  /** The first is compared with the others. */
  readonly systems: readonly string[];
  /** Each has only its selected cells. */
  readonly suites: readonly (Omit<Suite, "timing"> & { readonly timing: Timing })[];
}

const warm = { slices: 1, jitWarmUpCalls: 60_000 };
const normalTiming: Timing = { ...warm, repetitions: 6, jitWarmUpMs: 20_000, warmUpMs: 8_000, measureMs: 5_000 };
/** The numbers of repetitions are even, so that both orders count equally. */
const timings: Readonly<Record<Mode, Timing>> = {
  quick: { repetitions: 2, slices: 1, jitWarmUpMs: 6_000, warmUpMs: 1_000, measureMs: 2_000 },
  overview: { ...warm, repetitions: 2, jitWarmUpMs: 15_000, warmUpMs: 2_000, measureMs: 2_500 },
  normal: normalTiming,
  full: normalTiming,
};

/** Builds the plan for a command line. Throws a {@link UsageError} if it selects no cell. */
export function buildPlan(given: Arguments, tools: Tools): Plan {
  const { mode, compare, only } = given;
  const isComparison = compare.length > 0;
  const systems = isComparison ? compare : defaultSystems(mode, tools);
  const isSupported = ({ supports, except = [] }: Suite): boolean =>
    (isComparison ? compare : ["current"]).every((name) => supports.includes(kindOf(name)) && !except.includes(name));
  const available = listSuites({ isFull: mode === "full", hasGateway: systems.map(kindOf).includes("gateway") }).filter(
    isSupported,
  );
  if (available.length === 0) throw new UsageError(`--compare: ${systems.join(" and ")} have no cell in common`);
  const isSelected = ({ id }: Cell): boolean => {
    if (only.length > 0) return only.some((pattern) => matchesPattern(pattern, id));
    if (tools.go === undefined && /^(stock|large|burst|overload\/go)\//.test(id)) return false;
    if (tools.exampleGo === undefined && id.startsWith("example/")) return false;
    return defaultPatterns[mode].some((pattern) => matchesPattern(pattern, id));
  };
  const suites = available
    .map((suite) => ({ ...suite, cells: suite.cells.filter(isSelected), timing: timingOf(suite, given) }))
    .filter(({ cells }) => cells.length > 0);
  if (suites.length > 0) return { name: isComparison ? "compare" : mode, systems, suites };
  const ids = available.flatMap(({ cells }) => cells.map(({ id }) => id)).join(", ");
  throw new UsageError(`--only ${only.join(" --only ")} matches no cell; the cells of this run are: ${ids}`);
}

function defaultSystems(mode: Mode, tools: Tools): readonly string[] {
  if (mode === "overview") return ["current", "etcd", "member", "restate"];
  return tools.etcd === undefined ? ["current"] : ["current", "etcd"];
}

function timingOf(suite: Suite, given: Arguments): Timing {
  const isQuick = given.mode === "quick";
  const defaults = timings[given.mode];
  const timing = { ...defaults, ...suite.timing?.(defaults, isQuick) };
  const repetitions = given.repetitions ?? timing.repetitions;
  return suite.reusesClusters === true
    ? { ...timing, repetitions: 1, slices: repetitions }
    : { ...timing, repetitions };
}
