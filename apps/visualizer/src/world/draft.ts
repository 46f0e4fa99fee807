import { type FunctionValue, type Program, type Thread, type Value, globalOf } from "../language/index.ts";
import { dataOf } from "./data.ts";
import { memoryOf } from "./stage.ts";
import type { Applied, Failure, General, Happening, Stage, World } from "./types.ts";

/** A pending change to one general, not yet applied to the simulation state. */
export interface Draft {
  readonly stage: Stage;
  world: World;
  general: General;
  readonly index: number;
  readonly happenings: Happening[];
}

/** The result for an action that is not currently possible. */
export function impossible(why: string): Applied {
  return { kind: "impossible", why };
}

/** Starts a draft for the general at an index; undefined if there is no such general. */
export function draftOf(stage: Stage, world: World, index: number): Draft | undefined {
  const general = world.generals[index];
  return general && { stage, world, general, index, happenings: [] };
}

/** Applies the draft and returns the new simulation state. */
export function finished({ world, general, index, happenings }: Draft): Applied {
  const generals = world.generals.with(index, general);
  return { kind: "applied", world: { ...world, generals, moment: world.moment + 1 }, happenings };
}

/** Ends a general's program with a runtime error. */
export function fail(draft: Draft, { message, position }: Failure): void {
  const { name, proposer } = draft.general;
  const memory = dataOf(draft.general.memory);
  draft.general = {
    ...draft.general,
    // Memory that cannot be copied is discarded, as in a crash, but the proposer id is kept.
    memory: memory.kind === "data" ? memory.value : memoryOf(draft.stage.program, proposer),
    phase: "failed",
    thread: undefined,
    question: undefined,
    failure: { message, position },
  };
  draft.happenings.push({ kind: "failed", process: name, message });
}

/** The name of a program function. */
export function nameOf(program: Program, { code }: FunctionValue): string {
  return program.functions[code]?.name ?? "a built-in function";
}

/** The live values of a thread's `self` and `acceptors` globals. */
export function globalsOf({ program }: Stage, thread: Thread): Readonly<Record<string, Value>> {
  return Object.fromEntries(["self", "acceptors"].map((name) => [name, globalOf(program, thread, name)]));
}
