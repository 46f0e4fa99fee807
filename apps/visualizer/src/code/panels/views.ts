import { diffArrays } from "diff";
import { type Value, describeValue, fieldsOf, isStructurallyEqual } from "../../language/index.ts";
import {
  type General,
  type CompiledScenario,
  type World,
  framesOfGeneral,
  positionOfGeneral,
  slotsOf,
} from "../../world/index.ts";
import type { LineMarks, ExecutionPoint } from "./line-marks.ts";

/** A table cell: its text, and whether the last step changed it. */
export interface Cell {
  readonly text: string;
  readonly isChanged: boolean;
  /** Set if the cell shows a ballot. */
  readonly ballot?: number | undefined;
}

/** One entry of an acceptor's disk: a slot with its two ballots, or something else that an engine keeps there. */
export type SlotRow =
  | {
      readonly kind: "slot";
      readonly key: string;
      readonly promised: Cell;
      readonly accepted: Cell;
      readonly value: Cell;
      /** The slot as it is on the disk. */
      readonly stored: Value;
    }
  | { readonly kind: "other"; readonly key: string; readonly value: Cell };

/** An acceptor's row group: its disk, slot by slot. */
export interface AcceptorView {
  readonly name: string;
  readonly isUp: boolean;
  readonly failure: string | undefined;
  readonly slots: readonly SlotRow[];
}

/** The placeholder for an empty cell. */
export const noValue = "–";

/** The acceptors' disks, with the changes of the last step marked. */
export function buildAcceptorViews(world: World, before: World): readonly AcceptorView[] {
  return world.acceptors.map(({ name, isUp, disk, failure }) => {
    const old = slotsOf(before.acceptors.find((each) => each.name === name)?.disk ?? {});
    const slots = Object.entries(slotsOf(disk)).map(([key, slot]) => buildSlotRow(key, slot, old[key]));
    return { name, isUp, failure: failure?.message, slots };
  });
}

function buildSlotRow(key: string, slot: Value, old: Value): SlotRow {
  const [fields, before] = [fieldsOf(slot), fieldsOf(old)];
  if (typeof fields["promised"] !== "number") {
    const isChanged = !isStructurallyEqual(slot, old);
    return { kind: "other", key, value: { text: describeValue(slot, 160), isChanged } };
  }
  const createCell = (name: string): Cell => {
    const value = fields[name];
    return {
      text: value === undefined || value === 0 ? noValue : describeValue(value, 160),
      isChanged: !isStructurallyEqual(value, before[name]) && !(value === 0 && before[name] === undefined),
      ballot: typeof value === "number" && value > 0 ? value : undefined,
    };
  };
  return {
    kind: "slot",
    key,
    promised: createCell("promised"),
    accepted: createCell("accepted"),
    value: createCell("value"),
    stored: slot,
  };
}

/** A named value in a watch list or in a proposer's memory. */
export interface NamedCell extends Cell {
  readonly name: string;
}

/** The in-memory state of one proposer. */
export interface ProposerView {
  readonly name: string;
  readonly proposer: number;
  readonly isUp: boolean;
  readonly fields: readonly NamedCell[];
}

/** The in-memory state of the proposers. */
export function buildProposerViews(world: World, before: World): readonly ProposerView[] {
  return world.generals.map((general, index) => ({
    name: general.name,
    proposer: general.proposer,
    isUp: general.phase !== "crashed",
    fields: namedCells(
      Object.entries(fieldsOf(general.memory)).filter(([name]) => name !== "id"),
      fieldsOf(before.generals[index]?.memory),
    ),
  }));
}

function namedCells(
  entries: readonly (readonly [string, Value])[],
  before: Readonly<Record<string, Value>> | undefined,
): readonly NamedCell[] {
  return entries.map(([name, value]) => ({
    name,
    text: describeValue(value, 160),
    isChanged: before === undefined || !(name in before) || !isStructurallyEqual(before[name], value),
  }));
}

/** One stack frame of a client program, with its variables. */
export interface FrameRows {
  readonly functionName: string;
  readonly position: { readonly source: string; readonly line: number };
  readonly variables: readonly NamedCell[];
}

/** The call stack of a client program, innermost call first, with the changes of the last step marked. */
export function buildCallStackRows(
  compiled: CompiledScenario,
  general: General,
  before: General | undefined,
): readonly FrameRows[] {
  const frames = framesOfGeneral(compiled, general);
  const old = before === undefined ? [] : framesOfGeneral(compiled, before);
  return frames.map(({ functionName, position, variables }, index) => {
    // Compare frames from the outermost one, which is stable while inner frames are pushed and popped.
    const match = old[old.length - (frames.length - index)];
    const known = match?.functionName === functionName ? Object.fromEntries(match.variables) : undefined;
    return { functionName, position, variables: namedCells(variables, known) };
  });
}

/** The initial letter that identifies a client on the page. */
export function initialLetterOf(name: string): string {
  return name.slice(0, 1).toUpperCase();
}

/** The line highlights of one source text: each client's position and the lines that an acceptor ran last. */
export function lineHighlightsOf(
  compiled: CompiledScenario,
  world: World,
  before: World,
  source: string,
  selected: number,
): Pick<LineMarks, "stands" | "ran"> {
  const stands = world.generals.flatMap((general, index): readonly ExecutionPoint[] => {
    const position = positionOfGeneral(compiled, general);
    if (position?.source !== source) return [];
    const { line, column } = position;
    return [{ line, column, general: index, letter: initialLetterOf(general.name), isSelected: index === selected }];
  });
  const served = world.acceptors.filter((acceptor, index) => acceptor !== before.acceptors[index]);
  const ran = served.flatMap((acceptor) => acceptor.ran.filter((place) => place.source === source));
  return { stands, ran: [...new Set(ran.map(({ line }) => line))] };
}

/** The differences from the correct source. Lines count from 1. */
export interface Difference {
  /** Lines that are not in the correct source. */
  readonly changed: readonly number[];
  /** Lines before which lines of the correct source were deleted without replacement. */
  readonly gaps: readonly number[];
}

/** Diffs the lines of a text against the correct source. */
export function diffLines(text: string, baseline: string): Difference {
  const lines = text.split("\n");
  const changed: number[] = [];
  const gaps: number[] = [];
  let next = 1;
  for (const { added, removed, count } of diffArrays(baseline.split("\n"), lines)) {
    if (added) changed.push(...Array.from({ length: count }, (_, index) => next + index));
    if (removed) gaps.push(Math.min(next, lines.length));
    else next += count;
  }
  return { changed, gaps: gaps.filter((line) => !changed.includes(line) && !changed.includes(line - 1)) };
}
