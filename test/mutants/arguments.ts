import { hash } from "node:crypto";
import { messageOf } from "@quorate/primitives";
import { UsageError, parseFlags, parseIntegerFlag, parseJobs } from "../../tools/arguments.ts";
import { chooseSeed } from "../../tools/seed.ts";
import { filesChangedSince, selectChanged } from "./changed.ts";
import { defaultSearchSeeds } from "./kill.ts";
import type { Mutant } from "./mutant.ts";
import { mutantNamed, mutants } from "./registry/index.ts";

export const usage = `Usage: npm run mutants -- [options]
  --only NAME[,NAME...]  run only these mutants (default: all)
  --changed [REF]        run only those whose definition, rewritten file or killer changed since REF (default: main)
  --sample N             run a random sample of N mutants, selected by the SEED variable
  --search N             number of seeds that a mutant must survive (default: ${defaultSearchSeeds.simulator}, or ${defaultSearchSeeds["client-simulation"]} with clients)
  --jobs N               number of mutants to run at a time (default: 2)
  --help                 show this help
Writes the results to reports/mutants.md.
Exit codes: 0 if every mutant is killed by its registered killer, 1 if not, 64 for a usage error.`;

interface Arguments {
  readonly chosen: readonly Mutant[];
  readonly seed: number;
  readonly search: number | undefined;
  readonly jobs: number;
}

/** `parseArgs` has no flags with an optional value. */
function withDefaultRef(args: readonly string[]): string[] {
  const lacksValue = (index: number): boolean => args[index + 1]?.startsWith("-") ?? true;
  return args.map((arg, index) => (arg === "--changed" && lacksValue(index) ? "--changed=main" : arg));
}

/** Parses the command line and the SEED variable. Throws a {@link UsageError} if either is invalid. */
export function readArguments(args: readonly string[], seedText: string | undefined): Arguments {
  const { only, changed, sample, search, jobs } = parseFlags(withDefaultRef(args), {
    only: { type: "string", multiple: true },
    changed: { type: "string" },
    sample: { type: "string" },
    search: { type: "string" },
    jobs: { type: "string" },
  });
  try {
    const seed = chooseSeed(seedText);
    const named = only === undefined ? mutants : [...new Set(only.join(",").split(","))].map(mutantNamed);
    const size = sample === undefined ? named.length : parseIntegerFlag("--sample", sample, 1, named.length);
    const affected = changed === undefined ? named : selectChanged(named, filesChangedSince(changed));
    const rank = ({ name }: Mutant): string => hash("sha256", `${seed} ${name}`);
    const sampled = new Set(affected.map(rank).toSorted().slice(0, size));
    const chosen = affected.filter((mutant) => sampled.has(rank(mutant)));
    const searchSeeds = search === undefined ? undefined : parseIntegerFlag("--search", search, 1, 1_000_000);
    return { chosen, seed, search: searchSeeds, jobs: parseJobs(jobs) };
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}
