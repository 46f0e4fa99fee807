import { valueKey } from "../language/index.ts";
import {
  type Action,
  type WorldEvent,
  type Message,
  type CompiledScenario,
  type World,
  apply,
  initialWorld,
} from "../world/index.ts";

/** An upper bound on the statements that a program executes between two messages. */
const statementsMax = 500;

/**
 * The index of the first action at which another engine would have behaved differently: its generals send, decide or
 * return something else, or its acceptors write something else. Statements are not compared, because the sources
 * differ. Undefined if the engines behave the same.
 */
export function findFirstDifference(
  compiled: CompiledScenario,
  other: CompiledScenario,
  actions: readonly Action[],
): number | undefined {
  let mine = initialWorld(compiled);
  let theirs = initialWorld(other);
  for (const [index, action] of actions.entries()) {
    const outcome = applyAndObserve(compiled, mine, action);
    if (outcome === undefined) return undefined;
    const same =
      action.kind === "step"
        ? stepUntilEffect(other, theirs, action, outcome.effects)
        : applyEquivalentAction(other, theirs, action, mine);
    if (same?.effects !== outcome.effects) return index;
    mine = outcome.world;
    theirs = same.world;
  }
  return undefined;
}

interface Outcome {
  readonly world: World;
  readonly effects: string;
}

/** Applies an action; undefined if it is not possible. */
function applyAndObserve(compiled: CompiledScenario, world: World, action: Action): Outcome | undefined {
  const applied = apply(compiled, world, action);
  if (applied.kind === "impossible") return undefined;
  return { world: applied.world, effects: observableEffectsOf(applied.events, applied.world) };
}

/** Repeats a step in the other engine until it also has an observable effect. */
function stepUntilEffect(other: CompiledScenario, world: World, step: Action, wanted: string): Outcome | undefined {
  if (wanted === "") return { world, effects: "" };
  let now = world;
  for (let count = 0; count < statementsMax; count++) {
    const outcome = applyAndObserve(other, now, step);
    if (outcome?.effects !== "") return outcome;
    now = outcome.world;
  }
  return undefined;
}

function applyEquivalentAction(
  other: CompiledScenario,
  world: World,
  action: Action,
  mine: World,
): Outcome | undefined {
  let translated = action;
  if ("message" in action) {
    const wanted = mine.network.find(({ id }) => id === action.message);
    const message = wanted && world.network.find((each) => messageSignature(each) === messageSignature(wanted))?.id;
    if (message === undefined) return undefined;
    // The order of the message list is irrelevant.
    translated = action.kind === "move" ? { kind: "move", message, before: undefined } : { ...action, message };
  }
  return applyAndObserve(other, world, translated);
}

/** Serializes the externally observable effects of events for comparison. */
function observableEffectsOf(events: readonly WorldEvent[], { operations }: World): string {
  return events
    .flatMap((each): readonly string[] => {
      switch (each.kind) {
        case "sent":
          return [messageSignature(each.message)];
        case "wrote":
          return [`${each.process} ${each.key} ${valueKey(each.slot)}`];
        case "decided":
          return [`${each.general} ${each.as} ${each.names.join()}`];
        case "returned":
          return [`${each.general} ${valueKey(operations[each.operation]?.result)}`];
        default:
          return [];
      }
    })
    .join("\n");
}

function messageSignature({ kind, from, to, about, attempt, body }: Message): string {
  return `${kind} ${from} ${to} ${about} ${attempt} ${valueKey(body)}`;
}
