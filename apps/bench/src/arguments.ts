import { parseArgs } from "node:util";
import { messageOf } from "@quorate/primitives";

/** Selects which benchmark cells (workloads with fixed parameters) run, and how long each is measured. */
export type Mode = "quick" | "overview" | "normal" | "full";

/** The parsed command line. */
export interface Arguments {
  readonly mode: Mode;
  /** The output directory; undefined for apps/bench/results. */
  readonly results: string | undefined;
  /** How often each benchmark is repeated; undefined for the mode's default. */
  readonly repetitions: number | undefined;
  /** Selects the cells whose name matches one of these patterns; `*` is a wildcard. */
  readonly only: readonly string[];
  /** The systems of a comparison, the first of which is compared with the others. Empty without `--compare`. */
  readonly compare: readonly string[];
  readonly list: boolean;
}

/** An invalid command line. */
export class UsageError extends Error {}

export const usage: string = `usage: npm run bench [-- options]

Benchmark quorate against etcd, Restate or other builds. A cell is one workload with fixed parameters.

  --quick          measure briefly; without --only, run only the main cells
  --overview       run the cells of the manual's performance page, which need etcd, Go and Restate
  --full           add the long cells; cells completed by an earlier run are skipped
  --compare A,B,…  compare A with the other systems, in the cells that all support; a system is "current",
                   "previous" (the previous release), "gateway", "member", "etcd", "restate", a git revision, or
                   the path of a built checkout (default: current, beside etcd if it is installed)
  --only PATTERN   run only the cells whose name matches PATTERN; * is a wildcard; repeatable
  --repetitions N  number of repetitions (default for most cells: 6, or 2 with --quick or --overview)
  --results DIR    directory for the tables and samples (default: apps/bench/results)
  --list           list the cells and exit
  --help           show this help
`;

const REPETITIONS_MAX = 100;

/** Parses the command line. Throws a {@link UsageError}. */
export function readArguments(argv: readonly string[]): Arguments | "help" {
  const values = parseFlags(argv);
  if (values.help === true) return "help";
  const [mode = "normal", other] = (["quick", "overview", "full"] as const).filter((name) => values[name] === true);
  if (other !== undefined) throw new UsageError(`--${mode} and --${other} are mutually exclusive`);
  if (values.compare !== undefined && values.full === true)
    throw new UsageError("--compare and --full are mutually exclusive");
  if (values.results === "") throw new UsageError("--results must be a directory, got an empty string");
  return {
    mode,
    results: values.results,
    repetitions: values.repetitions === undefined ? undefined : parseRepetitions(values.repetitions),
    only: values.only ?? [],
    compare: values.compare === undefined ? [] : parseSystems(values.compare),
    list: values.list === true,
  };
}

/** Whether the whole name matches the pattern; `*` is a wildcard. */
export function matchesPattern(pattern: string, name: string): boolean {
  const parts = pattern.split("*").map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join(".*")}$`).test(name);
}

function parseSystems(text: string): readonly string[] {
  const systems = text.split(",");
  if (!systems.includes("") && new Set(systems).size === systems.length) return systems;
  throw new UsageError(`--compare must be a comma-separated list of distinct systems, got ${JSON.stringify(text)}`);
}

function parseFlags(argv: readonly string[]) {
  try {
    return parseArgs({
      args: [...argv],
      options: {
        quick: { type: "boolean" },
        overview: { type: "boolean" },
        full: { type: "boolean" },
        compare: { type: "string" },
        only: { type: "string", multiple: true },
        repetitions: { type: "string" },
        results: { type: "string" },
        list: { type: "boolean" },
        help: { type: "boolean", short: "h" },
      },
      allowPositionals: false,
    }).values;
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

function parseRepetitions(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= 1 && value <= REPETITIONS_MAX) return value;
  throw new UsageError(`--repetitions must be an integer from 1 to ${REPETITIONS_MAX}, got ${JSON.stringify(text)}`);
}
