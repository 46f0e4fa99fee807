import { unreachable } from "@quorate/synod";
import type { Arrow, Diagram, Mark, Process } from "../ui/space-time/model.ts";
import type { WorldEvent, Message, Operation, World } from "../world/index.ts";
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
  const drawing = new Drawing(replayCache.worldAt(run, last));
  for (const [row, found] of events.entries()) for (const event of found) drawing.add(row, event);
  return { diagram: drawing.diagram(), moments, rows, impossible };
}

/** The row for an index of the branch. */
export function rowAt({ rows }: RunDiagram, index: number): number {
  return rows[Math.min(index, rows.length - 1)] ?? 0;
}

/** An arrow whose end is not known yet. */
type OpenArrow = { -readonly [Field in keyof Arrow]: Arrow[Field] };

class Drawing {
  readonly #processes: readonly Process[];
  readonly #names: readonly string[];
  readonly #operations: readonly Operation[];
  readonly #marks: Mark[] = [];
  readonly #arrows: OpenArrow[] = [];
  readonly #open = new Map<number, OpenArrow>();

  /** Takes the last drawn state, because it contains all operations. */
  constructor({ generals, acceptors, operations }: World) {
    this.#operations = operations;
    this.#names = generals.map(({ name }) => name);
    this.#processes = [
      ...generals.map(({ name }, index) => ({ id: name, label: name, colour: `var(--general-${index})` })),
      ...acceptors.map(({ name }) => ({ id: name, label: name, colour: "var(--muted)" })),
    ];
  }

  diagram(): Diagram {
    return { processes: this.#processes, marks: this.#marks, arrows: this.#arrows };
  }

  /** Draws one event into a row. */
  add(at: number, event: WorldEvent): void {
    switch (event.kind) {
      case "sent":
        return this.#startArrow(event.message, at, "waiting");
      case "delivered":
        return this.#endArrow(event.message, at, event.counted);
      case "lost":
        return this.#markLost(event.message);
      case "duplicated":
        return this.#startArrow(event.copy, this.#open.get(event.message.id)?.fromAt ?? at, "duplicate");
      case "called":
      case "returned": {
        const operation = this.#operations[event.operation];
        if (operation !== undefined) this.#markGeneral(event, at, labels[event.kind](operation));
        return;
      }
      case "decided": {
        const { as, handler, names } = event;
        const process = this.#names[event.general] ?? "";
        const label = labels.decided[as](handler, names);
        this.#marks.push({ process, at, kind: `decided-${as}`, label, isQuorum: as === "quorum" });
        return;
      }
      case "wrote":
        return this.#addProcessMarker(event, at, labels.wrote(event.key, event.slot));
      case "crashed":
        return this.#addProcessMarker(event, at, labels.crashed);
      case "restarted":
        return this.#addProcessMarker(event, at, labels.restarted[event.disk ?? "process"]);
      case "failed":
        return this.#addProcessMarker(event, at, labels.failed(event.message));
      case "started":
      case "ended":
        return this.#markGeneral(event, at, labels[event.kind]);
      default:
        return unreachable(event);
    }
  }

  #addProcessMarker({ kind, process }: Pick<Mark, "kind" | "process">, at: number, label: string): void {
    this.#marks.push({ process, at, kind, label });
  }

  #markGeneral({ kind, general }: WorldEvent & { readonly general: number }, at: number, label: string): void {
    this.#marks.push({ process: this.#names[general] ?? "", at, kind, label });
  }

  #startArrow(message: Message, fromAt: number, state: "waiting" | "duplicate"): void {
    const { id, from, to, kind } = message;
    const arrow: OpenArrow = { from, fromAt, to, toAt: undefined, label: labels.message(message), kind, state };
    this.#arrows.push(arrow);
    this.#open.set(id, arrow);
  }

  #endArrow({ id }: Message, at: number, counted: boolean): void {
    const arrow = this.#open.get(id);
    if (arrow === undefined) return;
    arrow.toAt = at;
    if (arrow.state === "waiting") arrow.state = "delivered";
    if (!counted) arrow.kind = "late-answer";
  }

  #markLost({ id }: Message): void {
    const arrow = this.#open.get(id);
    if (arrow !== undefined) arrow.state = "lost";
  }
}
