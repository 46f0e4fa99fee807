// Only types: a module that the registry loads would be cached before a mutant could rewrite it.
import type { ExplorerCheck } from "../simulation/checks.ts";
import type { ProfileName } from "../simulation/seed-profiles.ts";

/** A text replacement in one source file. `from` must occur exactly once in the file. */
export interface Rewrite {
  /** The path of the file, relative to the repository root. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The check that must detect a mutant. The gate runs every killer on the unmodified source. */
export type Killer = SeedKiller | ExplorerCheck | TestKiller;

/** Any seed of a profile. `npm run mutants` searches for it. */
export interface SeedKiller {
  readonly by: "seeds";
  readonly profile: ProfileName;
}

/** The tests of a file whose full names match the regular expression `test`. */
export interface TestKiller {
  readonly by: "scenario";
  readonly file: string;
  readonly test: string;
}

/** A deliberately injected bug that the tests must detect. */
export interface Mutant {
  /** A unique name, in kebab case. */
  readonly name: string;
  /** The protocol rule that the mutant violates. */
  readonly rule: string;
  /** Describes the bug, in one sentence without a full stop. */
  readonly breaks: string;
  readonly rewrites: readonly Rewrite[];
  readonly killer: Killer;
}

/**
 * Returns the source of a file with a mutant's rewrites applied. Throws unless each text to replace occurs exactly
 * once.
 */
export function applyMutant(mutant: Mutant, file: string, source: string): string {
  return mutant.rewrites
    .filter((rewrite) => rewrite.file === file)
    .reduce((text, { from, to }) => {
      const count = text.split(from).length - 1;
      if (count === 1) return text.replace(from, () => to);
      throw new Error(`the mutant ${mutant.name} rewrites a text that ${file} has ${count} times, not once: ${from}`);
    }, source);
}

/** Specifies that a simulation must kill the mutant, with one of the first seeds of a profile. */
export function bySimulator(profile: ProfileName = "replicas"): Killer {
  return { by: "seeds", profile };
}

/** Specifies that the model checker must kill the mutant within this many states of a scope. */
export function byExplorer(scope: string, states: number): Killer {
  return { by: "explorer", scope, states };
}

/** Specifies that the matching tests of a file must kill the mutant. */
export function byTest(file: string, test: string): Killer {
  return { by: "scenario", file, test };
}
