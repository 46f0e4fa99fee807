import { parseIntegerFlag, parseJobs, parseFlags, requireNonEmpty, UsageError } from "../arguments.ts";

/** The options of `npm run explore`. */
export interface ExploreArguments {
  /** The names of the scopes to explore. */
  readonly scopes: readonly string[];
  /** Overrides the state limit of each scope. */
  readonly states: number | undefined;
  readonly jobs: number;
  readonly list: boolean;
}

/** The text printed for `--help` and after a usage error. */
export const usage = `Usage: npm run explore [-- options]
  --scope NAME    explore the scope NAME or, without an exact match, all scopes with that prefix; repeatable
  --states N      stop each scope after N states instead of at its own limit
  --jobs N        number of worker threads (default: 2)
  --list          list the scopes without exploring them
  --help          show this help
Exit codes: 0 if all scopes passed, 1 if an invariant is violated or a scope no longer reaches its fixpoint,
64 for a usage error.`;

/** Parses the command line. Throws a {@link UsageError} naming the invalid flag and value. */
export function readArguments(args: readonly string[], names: readonly string[]): ExploreArguments {
  const values = parseFlags(args, {
    scope: { type: "string", multiple: true },
    states: { type: "string" },
    jobs: { type: "string" },
    list: { type: "boolean" },
  });
  const chosen = new Set(values.scope?.flatMap((scope) => matchScopes(scope, names)) ?? names);
  return {
    scopes: names.filter((name) => chosen.has(name)),
    states: values.states === undefined ? undefined : parseIntegerFlag("--states", values.states, 1),
    jobs: parseJobs(values.jobs),
    list: values.list ?? false,
  };
}

function matchScopes(wanted: string, names: readonly string[]): readonly string[] {
  const start = requireNonEmpty("--scope", wanted, "a scope name from --list");
  if (names.includes(start)) return [start];
  const found = names.filter((name) => name.startsWith(start));
  if (found.length > 0) return found;
  throw new UsageError(
    `--scope must be a scope name or prefix, got ${JSON.stringify(start)}; use --list to see the scopes`,
  );
}
