import { parseIntegerFlag, parseJobs, parseFlags, requireNonEmpty, UsageError } from "../arguments.ts";

/** The options of `npm run simulate`. */
export interface SimulateArguments {
  /** Whether to simulate clients, services and replicas instead of replicas alone. */
  readonly clients: boolean;
  readonly from: number;
  readonly seeds: number;
  readonly jobs: number;
  readonly resume: string | undefined;
  /** Runs only this seed. */
  readonly seed: number | undefined;
  readonly trace: string | undefined;
  /** Overrides for the seed's generated plan. */
  readonly plan: Readonly<Record<string, unknown>>;
}

/** The text printed for `--help` and after a usage error. */
export const usage = `Usage: npm run simulate -- [options]
  --clients       simulate the client, the log and the services on top of the replicas
  --seeds N       number of seeds to run (default: 1000)
  --from N        first seed (default: 1)
  --jobs N        number of worker threads (default: 2)
  --resume FILE   save progress in FILE, and resume from it
  --seed N        run only this seed, twice to verify that it is deterministic
  --trace FILE    write its trace: FILE as JSON, FILE.txt as text, FILE.html if its history is not linearizable
  --plan JSON     override these fields of its generated plan
  --help          show this help
Exit codes: 0 on success, 1 if an invariant is violated or a situation is never reached, 2 for an invalid or unwritable
file, 64 for a usage error, 130 if interrupted.`;

/** The largest seed, so that the exclusive end of a range is still a safe integer. */
const lastSeed = Number.MAX_SAFE_INTEGER - 1;

/** Parses the command line. Throws a {@link UsageError} naming the invalid flag and value. */
export function readArguments(args: readonly string[]): SimulateArguments {
  const values = parseFlags(args, {
    clients: { type: "boolean" },
    seeds: { type: "string" },
    from: { type: "string" },
    jobs: { type: "string" },
    resume: { type: "string" },
    seed: { type: "string" },
    trace: { type: "string" },
    plan: { type: "string" },
  });
  const seed = values.seed === undefined ? undefined : parseIntegerFlag("--seed", values.seed, 0, lastSeed);
  for (const name of ["trace", "plan"] as const) {
    if (values[name] !== undefined && seed === undefined) throw new UsageError(`--${name} needs --seed`);
  }
  for (const name of ["seeds", "from", "jobs", "resume"] as const) {
    if (values[name] !== undefined && seed !== undefined)
      throw new UsageError(`--${name} and --seed exclude each other`);
  }
  const clients = values.clients === true;
  for (const name of ["resume", "plan"] as const) {
    if (clients && values[name] !== undefined) throw new UsageError(`--${name} cannot be combined with --clients`);
  }
  const from = parseIntegerFlag("--from", values.from ?? "1", 0, lastSeed);
  const seeds = parseIntegerFlag("--seeds", values.seeds ?? "1000", 1);
  if (seeds > lastSeed - from + 1) {
    throw new UsageError(`--seeds is ${seeds} from seed ${from} on; the last seed there is is ${lastSeed}`);
  }
  return {
    clients,
    from,
    seeds,
    jobs: parseJobs(values.jobs),
    resume: values.resume === undefined ? undefined : requireNonEmpty("--resume", values.resume, "the name of a file"),
    seed,
    trace: values.trace === undefined ? undefined : requireNonEmpty("--trace", values.trace, "the name of a file"),
    plan: values.plan === undefined ? {} : parsePlan(values.plan),
  };
}

function parsePlan(json: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return { ...value };
  } catch {
    // Invalid JSON is reported by the usage error below.
  }
  throw new UsageError(`--plan is ${json}; give a JSON object with parts of a plan, such as {"changes":1}`);
}
