/** A text replacement in one source file. `from` must occur exactly once in the file. */
export interface Rewrite {
  /** The path of the file, relative to the repository root. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The check that must detect a mutant, and its budget. */
export type Killer =
  /** The simulator finds a violation within this many seeds, starting at 1. */
  | { readonly by: "simulator"; readonly seeds: number }
  /** Like `simulator`, with plans in which every transaction takes locks. Few generated plans commit with locks. */
  | { readonly by: "lock-simulation"; readonly seeds: number }
  /** The simulation of clients, services and replicas finds a violation within this many seeds, starting at 1. */
  | { readonly by: "client-simulation"; readonly seeds: number }
  /** Like `client-simulation`, with the seeds that run only etcd gateways. */
  | { readonly by: "etcd-simulation"; readonly seeds: number }
  /** The explorer finds a violation in this scope within this many states. */
  | { readonly by: "explorer"; readonly scope: string; readonly states: number }
  /** Tests in this file fail. `test` selects them by name. */
  | { readonly by: "scenario"; readonly file: string; readonly test: string };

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

/** Specifies that the simulator must kill the mutant within this many seeds. */
export function bySimulator(seeds: number): Killer {
  return { by: "simulator", seeds };
}

/** Specifies that the simulator must kill the mutant within this many seeds, if every transaction takes locks. */
export function byLockSimulation(seeds: number): Killer {
  return { by: "lock-simulation", seeds };
}

/** Specifies that the model checker must kill the mutant within this many states of a scope. */
export function byExplorer(scope: string, states: number): Killer {
  return { by: "explorer", scope, states };
}

/** Specifies that the matching tests of a file must kill the mutant. */
export function byTest(file: string, test: string): Killer {
  return { by: "scenario", file, test };
}
