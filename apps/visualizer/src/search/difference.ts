import { valueKey } from "../language/index.ts";
import { type Action, type Happening, type Message, type Stage, type World, apply, startOf } from "../world/index.ts";

/** An upper bound on the statements that a program executes between two messages. */
const statementsMax = 500;

/**
 * The index of the first action at which another engine would have behaved differently: its generals send, decide or
 * return something else, or its acceptors write something else. Statements are not compared, because the sources
 * differ. Undefined if the engines behave the same.
 */
export function firstDifference(stage: Stage, other: Stage, actions: readonly Action[]): number | undefined {
  let mine = startOf(stage);
  let theirs = startOf(other);
  for (const [place, action] of actions.entries()) {
    const applied = apply(stage, mine, action);
    if (applied.kind === "impossible") return undefined;
    const seen = seenIn(applied.happenings, applied.world);
    const same =
      action.kind === "step" ? stepped(other, theirs, action.general, seen) : done(other, theirs, action, mine);
    if (same === undefined || same.seen !== seen) return place;
    mine = applied.world;
    theirs = same.world;
  }
  return undefined;
}

interface Done {
  readonly world: World;
  readonly seen: string;
}

/** Steps the same general in the other engine until it also has an observable effect. */
function stepped(stage: Stage, world: World, general: number, wanted: string): Done | undefined {
  if (wanted === "") return { world, seen: "" };
  let now = world;
  for (let count = 0; count < statementsMax; count++) {
    const applied = apply(stage, now, { kind: "step", general });
    if (applied.kind === "impossible") return undefined;
    now = applied.world;
    const seen = seenIn(applied.happenings, now);
    if (seen !== "") return { world: now, seen };
  }
  return undefined;
}

function done(stage: Stage, world: World, action: Action, { network }: World): Done | undefined {
  let translated = action;
  if ("message" in action) {
    const wanted = network.find(({ id }) => id === action.message);
    const message = wanted && world.network.find((each) => signOf(each) === signOf(wanted))?.id;
    if (message === undefined) return undefined;
    // The order of the message list is irrelevant.
    translated = action.kind === "move" ? { kind: "move", message, before: undefined } : { ...action, message };
  }
  const applied = apply(stage, world, translated);
  return applied.kind === "impossible"
    ? undefined
    : { world: applied.world, seen: seenIn(applied.happenings, applied.world) };
}

/** Serializes the externally observable effects of events for comparison. */
function seenIn(happenings: readonly Happening[], { operations }: World): string {
  return happenings
    .flatMap((each): readonly string[] => {
      switch (each.kind) {
        case "sent":
          return [signOf(each.message)];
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

function signOf({ kind, from, to, about, attempt, body }: Message): string {
  return `${kind} ${from} ${to} ${about} ${attempt} ${valueKey(body)}`;
}
