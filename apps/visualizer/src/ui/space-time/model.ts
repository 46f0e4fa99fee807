/** A process, drawn as a vertical line. */
export interface Process {
  readonly id: string;
  readonly label: string;
  /** Any CSS colour. */
  readonly colour: string;
}

/** Something that happens to one process at one step. */
export interface Mark {
  readonly process: string;
  /** The index of the step, a row of the diagram. */
  readonly at: number;
  /** Selects the CSS class `mark-<kind>`. */
  readonly kind: string;
  readonly label: string;
  /** A quorum was reached here. */
  readonly isQuorum?: boolean;
}

/** A message between two processes. */
export interface Arrow {
  readonly from: string;
  readonly fromAt: number;
  readonly to: string;
  /** Undefined if the message was lost or is still in flight. */
  readonly toAt: number | undefined;
  readonly label: string;
  /** Selects the CSS class `arrow-<kind>`. */
  readonly kind: string;
  readonly state: "delivered" | "lost" | "waiting" | "duplicate";
}

/** A run as it is drawn: a line for each process downwards, a row for each step. Marks are in the order of their steps. */
export interface Diagram {
  readonly processes: readonly Process[];
  readonly marks: readonly Mark[];
  readonly arrows: readonly Arrow[];
}

/** Sizes of the drawing, in pixels. */
export interface Sizes {
  readonly widthPx: number;
  readonly rowPx: number;
}

/** An inclusive range of rows. */
export interface Rows {
  readonly first: number;
  readonly last: number;
}

export interface PlacedProcess {
  readonly process: Process;
  readonly x: number;
}

export interface PlacedMark {
  readonly mark: Mark;
  readonly x: number;
  readonly y: number;
}

export interface PlacedArrow {
  readonly arrow: Arrow;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/** The layout of a window of rows. Y coordinates are relative to the first row of the whole diagram. */
export interface Layout {
  readonly processes: readonly PlacedProcess[];
  readonly marks: readonly PlacedMark[];
  readonly arrows: readonly PlacedArrow[];
}

/** The maximum number of marks, and of arrows, in one window. More would be unreadable. */
const drawnMax = 600;
/** The length of an arrow that never arrives: the fraction of its path, and the number of rows. */
const stubFraction = 0.45;
const stubRows = 1.4;

/** How many rows a diagram has: one more than its last step. */
export function rowCountOf({ marks, arrows }: Diagram): number {
  let last = marks.at(-1)?.at ?? -1;
  for (const { fromAt, toAt } of arrows) last = Math.max(last, fromAt, toAt ?? fromAt);
  return last + 1;
}

/** The visible rows, plus a margin, of a diagram scrolled to `topPx`. */
export function visibleRows(topPx: number, heightPx: number, rowPx: number, rows: number): Rows {
  const margin = 6;
  const first = Math.max(0, Math.floor(topPx / rowPx) - margin);
  return { first, last: Math.max(first, Math.min(rows - 1, Math.ceil((topPx + heightPx) / rowPx) + margin)) };
}

/** The x coordinate of each process line. */
export function layoutColumns(processes: readonly Process[], widthPx: number): readonly PlacedProcess[] {
  const gap = widthPx / Math.max(1, processes.length);
  return processes.map((process, index) => ({ process, x: gap * (index + 0.5) }));
}

/** Lays out a window of rows. Marks and arrows of unknown processes are omitted. */
export function layoutOf(diagram: Diagram, { widthPx, rowPx }: Sizes, rows: Rows): Layout {
  const processes = layoutColumns(diagram.processes, widthPx);
  const xOf = new Map(processes.map(({ process, x }) => [process.id, x]));
  const yOf = (row: number) => (row + 0.5) * rowPx;
  const marks: PlacedMark[] = [];
  const first = partitionPoint(diagram.marks, ({ at }) => at < rows.first);
  for (let index = first; index < diagram.marks.length; index++) {
    const mark = diagram.marks[index] as Mark;
    if (mark.at > rows.last || marks.length >= drawnMax) break;
    const x = xOf.get(mark.process);
    if (x !== undefined) marks.push({ mark, x, y: yOf(mark.at) });
  }
  const arrows: PlacedArrow[] = [];
  for (const arrow of diagram.arrows) {
    if (arrow.fromAt > rows.last || (arrow.toAt ?? arrow.fromAt + stubRows) < rows.first) continue;
    const [x1, to] = [xOf.get(arrow.from), xOf.get(arrow.to)];
    if (x1 === undefined || to === undefined) continue;
    const y1 = yOf(arrow.fromAt);
    const hasArrived = arrow.toAt !== undefined;
    const x2 = hasArrived ? to : x1 + (to - x1) * stubFraction;
    arrows.push({ arrow, x1, y1, x2, y2: arrow.toAt === undefined ? y1 + stubRows * rowPx : yOf(arrow.toAt) });
    if (arrows.length >= drawnMax) break;
  }
  return { processes, marks, arrows };
}

/** The text of one row. */
export interface RowText {
  readonly y: number;
  readonly text: string;
  /** The kind of the mark that the text describes; `arrow` for a message. */
  readonly kind: string;
}

/**
 * The text of each row in a window, from the top. It describes the row's first mark, or else a sent or received
 * message.
 */
export function rowLabelsOf({ marks, arrows }: Layout): readonly RowText[] {
  const texts = new Map<number, RowText>();
  const addRowText = (y: number, text: string, kind: string) => {
    if (!texts.has(y)) texts.set(y, { y, text, kind });
  };
  for (const { mark, y } of marks) addRowText(y, mark.label, mark.kind);
  for (const { arrow, y1, y2 } of arrows) {
    addRowText(y1, `${arrow.from} → ${arrow.to} ${arrow.label}`, "arrow");
    if (arrow.toAt !== undefined) addRowText(y2, `${arrow.to} gets ${arrow.label}`, "arrow");
  }
  return [...texts.values()].toSorted((a, b) => a.y - b.y);
}

function markersInRow({ marks }: Diagram, row: number): readonly Mark[] {
  const first = partitionPoint(marks, ({ at }) => at < row);
  const end = partitionPoint(marks, ({ at }) => at <= row);
  return marks.slice(first, end);
}

/** Describes a row: its marks, then the messages sent and received. */
export function describeRow(diagram: Diagram, row: number): string {
  const labels = diagram.processes.reduce((known, { id, label }) => known.set(id, label), new Map<string, string>());
  const marks = markersInRow(diagram, row).map(({ process, label }) => `${labels.get(process) ?? process}: ${label}`);
  if (marks.length > 0) return marks.join("; ");
  const arrow = diagram.arrows.find(({ fromAt, toAt }) => fromAt === row || toAt === row);
  if (arrow === undefined) return "";
  return `${labels.get(arrow.from) ?? arrow.from} → ${labels.get(arrow.to) ?? arrow.to}: ${arrow.label}`;
}

/** The row to which a key moves the cursor; undefined if it is not a navigation key. */
export function rowAfterKey(key: string, row: number, rows: number, page: number): number | undefined {
  const last = Math.max(0, rows - 1);
  switch (key) {
    case "ArrowDown":
      return Math.min(last, row + 1);
    case "ArrowUp":
      return Math.max(0, row - 1);
    case "PageDown":
      return Math.min(last, row + page);
    case "PageUp":
      return Math.max(0, row - page);
    case "Home":
      return 0;
    case "End":
      return last;
    default:
      return undefined;
  }
}

/** The index of the first item for which `isBefore` is false, by binary search. Such items must follow all others. */
export function partitionPoint<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
