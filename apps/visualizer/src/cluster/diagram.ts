import type { Chronicle, FramePath, StageView } from "@quorate/simulator/stage";
import { type Arrow, type Diagram, type Mark, partitionPoint } from "../ui/space-time/model.ts";
import { describeEvent, describeFrame, frameStyleOf } from "./labels.ts";

/** Node colours, reused cyclically if there are more nodes. */
const colours = ["--general-0", "--general-1", "--general-2", "--accent", "--warn", "--good"];

/** The colour of a node, as a CSS value. */
export function colourOf(index: number): string {
  return `var(${colours[index % colours.length]})`;
}

/** The entry kinds that are drawn as marks. The other kinds are redundant. */
const markedKinds = new Set([
  "durable",
  "adopted",
  "retired",
  "change",
  "settled",
  "conflict",
  "start",
  "crash",
  "pause",
  "resume",
]);

/**
 * The diagram of a run and the step of each row. Steps with no visible event have no row. A frame still in flight at
 * the end of the run is drawn as waiting; one that hit a partition or a crashed process is drawn as lost.
 */
export interface RunDiagram {
  readonly diagram: Diagram;
  readonly steps: readonly number[];
}

/** Builds the space-time diagram of a run. */
export function diagramOf({ entries, paths }: Chronicle, nodes: StageView["nodes"]): RunDiagram {
  const names = new Set(nodes.map(({ name }) => name));
  const seen = entries.filter(({ kind, where }) => markedKinds.has(kind) && names.has(where));
  const steps = [
    ...new Set([
      ...seen.map(({ step }) => step),
      ...paths.flatMap(({ sentAt, endedAt }) => [sentAt, endedAt ?? sentAt]),
    ]),
  ].toSorted((a, b) => a - b);
  const rows = new Map(steps.map((step, row) => [step, row]));
  const rowOf = (step: number): number => rows.get(step) ?? 0;
  const marks = seen.map(
    (entry): Mark => ({ process: entry.where, at: rowOf(entry.step), kind: entry.kind, label: describeEvent(entry) }),
  );
  const processes = nodes.map(({ name }, index) => ({ id: name, label: name, colour: colourOf(index) }));
  return { diagram: { processes, marks, arrows: paths.map((path) => frameToArrow(path, rowOf)) }, steps };
}

/** The row of a step, or of the nearest earlier step that has one. */
export function rowOfStep(steps: readonly number[], step: number): number {
  const reached = partitionPoint(steps, (each) => each <= step);
  return Math.max(0, reached - 1);
}

function frameToArrow(path: FramePath, rowOf: (step: number) => number): Arrow {
  const { from, to, sentAt, endedAt, state, isCopy } = path;
  const isArrived = state === "arrived" && endedAt !== undefined;
  return {
    from,
    fromAt: rowOf(sentAt),
    to,
    toAt: isArrived ? rowOf(endedAt) : undefined,
    label: describeFrame(path),
    kind: frameStyleOf(path),
    state: isArrived ? (isCopy ? "duplicate" : "delivered") : state === "flying" ? "waiting" : "lost",
  };
}
