import { unreachable } from "@quorate/synod";
import type { Arrow, Diagram, Mark } from "../ui/space-time/model.ts";
import type { WorldEvent, Message, World } from "../world/index.ts";
import { ImpossibleMomentError } from "./errors.ts";
import type { ReplayCache } from "./replay-cache.ts";
import type { Run } from "./types.ts";
import { labels } from "./labels.ts";

/** The space-time diagram of a branch: one row for the start, and one for each action that caused an event. */
export interface RunDiagram {
  readonly diagram: Diagram;
  /** The id of the action that each row shows. */
  readonly moments: readonly number[];
  /** For each index of the branch, its row or the nearest row above it. */
  readonly rows: readonly number[];
  /** The error for the first action of the branch that cannot be replayed. The diagram ends before that action. */
  readonly impossible: ImpossibleMomentError | undefined;
}

/** The diagram of one branch of a run. `branch` holds the ids of its actions from the start. */
export function buildDiagram(run: Run, replayCache: ReplayCache, branch: readonly number[]): RunDiagram {
  const moments: number[] = [0];
  const rows: number[] = [];
  const events: (readonly WorldEvent[])[] = [[]];
  let impossible: ImpossibleMomentError | undefined;
  let last = 0;
  try {
    for (const id of branch) {
      const found = replayCache.eventsAt(run, id);
      if (found.length > 0) {
        moments.push(id);
        events.push(found);
      }
      rows.push(moments.length - 1);
      last = id;
    }
  } catch (error) {
    if (!(error instanceof ImpossibleMomentError)) throw error;
    impossible = error;
  }
  return { diagram: drawEvents(replayCache.worldAt(run, last), events), moments, rows, impossible };
}

/** The row for an index of the branch. */
export function rowAt({ rows }: RunDiagram, index: number): number {
  return rows[Math.min(index, rows.length - 1)] ?? 0;
}

/** An arrow whose end is not known yet. */
type OpenArrow = { -readonly [Field in keyof Arrow]: Arrow[Field] };

/** Draws the events of each row. Takes the last drawn state, because it contains all operations. */
function drawEvents(world: World, rows: readonly (readonly WorldEvent[])[]): Diagram {
  const processes = [
    ...world.generals.map(({ name }, index) => ({ id: name, label: name, colour: `var(--general-${index})` })),
    ...world.acceptors.map(({ name }) => ({ id: name, label: name, colour: "var(--muted)" })),
  ];
  const marks: Mark[] = [];
  const arrows = new Map<number, OpenArrow>();
  for (const [at, events] of rows.entries()) {
    for (const event of events) {
      if (isNetworkEvent(event)) drawNetworkEvent(arrows, event, at);
      else marks.push(...marksOf(world, event, at));
    }
  }
  return { processes, marks, arrows: [...arrows.values()] };
}

type NetworkEvent = Extract<WorldEvent, { readonly message: Message }>;

function isNetworkEvent(event: WorldEvent): event is NetworkEvent {
  return "message" in event && event.kind !== "failed";
}

/** Starts or ends the arrow of a message. `arrows` are keyed by the ids of their messages. */
function drawNetworkEvent(arrows: Map<number, OpenArrow>, event: NetworkEvent, at: number): void {
  const startArrow = (message: Message, fromAt: number, state: Arrow["state"]): void => {
    const { id, from, to, kind } = message;
    arrows.set(id, { from, fromAt, to, toAt: undefined, label: labels.message(message), kind, state });
  };
  const arrow = arrows.get(event.message.id);
  if (event.kind === "sent") return startArrow(event.message, at, "waiting");
  if (event.kind === "duplicated") return startArrow(event.copy, arrow?.fromAt ?? at, "duplicate");
  if (arrow === undefined) return;
  if (event.kind === "lost") return void (arrow.state = "lost");
  arrow.toAt = at;
  if (arrow.state === "waiting") arrow.state = "delivered";
  if (!event.counted) arrow.kind = "late-answer";
}

function marksOf({ generals, operations }: World, event: Exclude<WorldEvent, NetworkEvent>, at: number): Mark[] {
  const process = "process" in event ? event.process : (generals[event.general]?.name ?? "");
  const mark = { process, at, kind: event.kind };
  switch (event.kind) {
    case "called":
    case "returned": {
      const operation = operations[event.operation];
      return operation === undefined ? [] : [{ ...mark, label: labels[event.kind](operation) }];
    }
    case "decided": {
      const { as, handler, names } = event;
      return [{ ...mark, kind: `decided-${as}`, label: labels.decided[as](handler, names), isQuorum: as === "quorum" }];
    }
    case "wrote":
      return [{ ...mark, label: labels.wrote(event.key, event.slot) }];
    case "restarted":
      return [{ ...mark, label: labels.restarted[event.disk ?? "process"] }];
    case "failed":
      return [{ ...mark, label: labels.failed(event.message) }];
    case "crashed":
    case "started":
    case "ended":
      return [{ ...mark, label: labels[event.kind] }];
    default:
      return unreachable(event);
  }
}
