import { valueKey } from "../language/index.ts";
import { type Action, type General, type CompiledScenario, type World, apply, initialWorld } from "../world/index.ts";
import { keyOfWorld } from "../world/key.test-support.ts";
import type { SearchOptions } from "./bounds.ts";
import { resolveOptions } from "./options.ts";
import { expandChoices } from "./replay.ts";
import type { Choice } from "./system/choice.ts";
import { SearchSystem } from "./system/system.ts";
import { TestRun } from "../world/stage.test-support.ts";

/** The clients' memory and results, if all of them are waiting or have ended. */
function describeClientStates(generals: readonly General[]): string | undefined {
  if (generals.some(({ phase }) => phase === "ready")) return undefined;
  return generals
    .map(({ name, phase, memory, result }) => `${name} ${phase} ${valueKey(memory)} ${valueKey(result)}`)
    .join("\n");
}

/**
 * The client states that the reduced search reaches. Each is obtained by replaying the search's choices in the full
 * simulation.
 */
export function observeWithReductions(compiled: CompiledScenario, given: Partial<SearchOptions>): ReadonlySet<string> {
  const seen = new Set<string>();
  const system = new SearchSystem(compiled, resolveOptions(given));
  const recordObservation = (path: readonly Choice[]): void => {
    const { world } = new TestRun(compiled).perform(...expandChoices(compiled, path));
    const found = describeClientStates(world.generals);
    if (found !== undefined) seen.add(found);
  };
  recordObservation([]);
  const paths = new Map(system.initial.map((state) => [state.join(), [] as readonly Choice[]]));
  const visited = new Set<string>();
  const next = [...system.initial];
  for (let state = next.pop(); state !== undefined; state = next.pop()) {
    const path = paths.get(state.join()) ?? [];
    system.expand(state, (after, label) => {
      if (paths.has(after.join())) return;
      const longer = [...path, system.decodeChoice(typeof label === "string" ? label : label())];
      paths.set(after.join(), longer);
      next.push(after);
      const generals = after.slice(0, compiled.scenario.generals).join();
      if (!visited.has(generals)) recordObservation(longer);
      visited.add(generals);
    });
  }
  return seen;
}

/** The client states that are reachable by delivering any message at any time. */
export function observeWithoutReductions(
  compiled: CompiledScenario,
  given: Partial<SearchOptions>,
): ReadonlySet<string> {
  const { giveUps, counterMax } = resolveOptions(given);
  const seen = new Set<string>();
  const known = new Set<string>();
  const next: { readonly world: World; readonly timeoutsLeft: readonly number[] }[] = [
    { world: initialWorld(compiled), timeoutsLeft: initialWorld(compiled).generals.map(() => giveUps) },
  ];
  for (let state = next.pop(); state !== undefined; state = next.pop()) {
    const { world, timeoutsLeft } = state;
    const key = `${timeoutsLeft.join()} ${keyOfWorld(world)}`;
    if (known.has(key)) continue;
    known.add(key);
    const found = describeClientStates(world.generals);
    if (found !== undefined) seen.add(found);
    const enqueue = (action: Action, left = timeoutsLeft): void => {
      const after = runUntilBlocked(compiled, applyOrThrow(compiled, world, action));
      // A running client with this ballot counter would be pruned, but one that has ended is not.
      const isPruned = after.generals.some(
        ({ memory, phase }) => phase === "waiting" && Number(Object(memory)["counter"]) > counterMax,
      );
      if (!isPruned) next.push({ world: after, timeoutsLeft: left });
    };
    for (const [general, { phase, thread, result }] of world.generals.entries()) {
      if (phase === "idle" && thread === undefined && result === undefined) enqueue({ kind: "start", general });
      const left = timeoutsLeft[general] ?? 0;
      if (phase === "waiting" && left > 0) enqueue({ kind: "give-up", general }, timeoutsLeft.with(general, left - 1));
    }
    for (const { id } of world.network) enqueue({ kind: "deliver", message: id });
  }
  return seen;
}

function applyOrThrow(compiled: CompiledScenario, world: World, action: Action): World {
  const after = apply(compiled, world, action);
  if (after.kind === "impossible") throw new Error(after.why);
  return after.world;
}

/** Steps the clients until all of them are waiting or have ended. */
function runUntilBlocked(compiled: CompiledScenario, world: World): World {
  const general = world.generals.findIndex(({ phase }) => phase === "ready");
  return general < 0 ? world : runUntilBlocked(compiled, applyOrThrow(compiled, world, { kind: "step", general }));
}
