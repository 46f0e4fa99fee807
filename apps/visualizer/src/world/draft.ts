import { type FunctionValue, type Program, type Thread, type Value, globalOf } from "../language/index.ts";
import { tryCopyData } from "./data.ts";
import { initialMemory } from "./stage.ts";
import type { ActionResult, Failure, General, WorldEvent, CompiledScenario, World } from "./types.ts";

/** A pending change to one client process (general), not yet applied to the simulation state. */
export interface Draft {
  readonly compiled: CompiledScenario;
  world: World;
  general: General;
  readonly index: number;
  readonly events: WorldEvent[];
}

/** The result for an action that is not currently possible. */
export function impossibleResult(why: string): ActionResult {
  return { kind: "impossible", why };
}

/** The result for an action that led to `world`. Counts the action. */
export function appliedResult(world: World, events: readonly WorldEvent[]): ActionResult {
  return { kind: "applied", world: { ...world, moment: world.moment + 1 }, events };
}

/** Runs `change` on a draft of the client process at an index. The action is impossible if there is no such process. */
export function updateClient(
  compiled: CompiledScenario,
  world: World,
  index: number,
  change: (draft: Draft) => ActionResult,
): ActionResult {
  const general = world.generals[index];
  if (general === undefined) return impossibleResult(`there is no general ${index}`);
  return change({ compiled, world, general, index, events: [] });
}

/** Applies the draft and returns the new simulation state. */
export function commitDraft({ world, general, index, events }: Draft): ActionResult {
  return appliedResult({ ...world, generals: world.generals.with(index, general) }, events);
}

/** Ends a client's program with a runtime error. */
export function failProgram(draft: Draft, { message, position }: Failure): void {
  const { name, proposer } = draft.general;
  const memory = tryCopyData(draft.general.memory);
  draft.general = {
    ...draft.general,
    // Memory that cannot be copied is discarded, as in a crash, but the proposer id is kept.
    memory: memory.kind === "data" ? memory.value : initialMemory(draft.compiled.program, proposer),
    phase: "failed",
    thread: undefined,
    pendingRequest: undefined,
    failure: { message, position },
  };
  draft.events.push({ kind: "failed", process: name, message });
}

/** The name of a program function. */
export function functionNameOf(program: Program, { code }: FunctionValue): string {
  return program.functions[code]?.name ?? "a built-in function";
}

/** The live values of a thread's `self` and `acceptors` globals. */
export function globalsOf({ program }: CompiledScenario, thread: Thread): Readonly<Record<string, Value>> {
  return Object.fromEntries(["self", "acceptors"].map((name) => [name, globalOf(program, thread, name)]));
}
