import { type EditorState, type Extension, RangeSetBuilder, StateEffect, StateField } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, GutterMarker, gutter } from "@codemirror/view";

/** The start position of the statement that a general (a client program) executes next. */
export interface ExecutionPoint {
  readonly line: number;
  readonly column: number;
  readonly general: number;
  readonly letter: string;
  readonly isSelected: boolean;
}

/** The highlighted lines of one source text. Line numbers start at 1. */
export interface LineMarks {
  readonly stands: readonly ExecutionPoint[];
  /** Lines that an acceptor ran at the last delivery. */
  readonly ran: readonly number[];
  /** Lines that differ from the correct source. */
  readonly changed: readonly number[];
  /** Lines before which lines of the correct source are missing. */
  readonly gaps: readonly number[];
  readonly problems: readonly number[];
}

const noMarks: LineMarks = { stands: [], ran: [], changed: [], gaps: [], problems: [] };

/** Replaces the marks. */
export const showMarks = StateEffect.define<LineMarks>();

const marksField = StateField.define<LineMarks>({
  create: () => noMarks,
  update: (marks, transaction) => transaction.effects.find((effect) => effect.is(showMarks))?.value ?? marks,
  provide: (field) => EditorView.decorations.from(field, (marks) => (view) => decorationsOf(view.state, marks)),
});

function decorationsOf({ doc }: EditorState, marks: LineMarks): DecorationSet {
  const classes = new Map<number, string[]>();
  const addLineClass = (line: number, name: string) => {
    if (line >= 1 && line <= doc.lines) classes.getOrInsertComputed(line, () => []).push(name);
  };
  for (const line of marks.changed) addLineClass(line, "line-changed");
  for (const line of marks.gaps) addLineClass(line, "line-gap");
  for (const line of marks.ran) addLineClass(line, "line-ran");
  for (const line of new Set(marks.stands.map((point) => point.line))) {
    const shown = displayedPoint(marks, line);
    if (shown === undefined) continue;
    addLineClass(line, `line-at line-at-${shown.general}${shown.isSelected ? " line-at-selected" : ""}`);
  }
  const builder = new RangeSetBuilder<Decoration>();
  for (const line of [...classes.keys()].toSorted((a, b) => a - b)) {
    const { from, to } = doc.line(line);
    builder.add(from, from, Decoration.line({ class: classes.get(line)?.join(" ") ?? "" }));
    // A line can contain several statements. The underline covers the part that has not run yet.
    const point = displayedPoint(marks, line);
    const begins = point === undefined ? to : from + point.column - 1;
    if (point !== undefined && begins < to) {
      builder.add(begins, to, Decoration.mark({ class: `statement-at statement-at-${point.general}` }));
    }
  }
  return builder.finish();
}

/** A line has only one colour, and the selected client takes precedence. */
function displayedPoint({ stands }: LineMarks, line: number): ExecutionPoint | undefined {
  const here = stands.filter((point) => point.line === line);
  return here.find(({ isSelected }) => isSelected) ?? here[0];
}

class LetterMarker extends GutterMarker {
  readonly stands: readonly ExecutionPoint[];
  readonly hasProblem: boolean;

  constructor(stands: readonly ExecutionPoint[], hasProblem: boolean) {
    super();
    this.stands = stands;
    this.hasProblem = hasProblem;
  }

  override eq(other: LetterMarker): boolean {
    const text = ({ stands, hasProblem }: LetterMarker) =>
      `${stands.map(({ letter, isSelected }) => `${letter}${isSelected}`).join()} ${hasProblem}`;
    return text(this) === text(other);
  }

  override toDOM(): Node {
    const root = document.createElement("span");
    root.className = "gutter-letters";
    if (this.hasProblem) root.append(createBadge("!", "gutter-problem"));
    for (const { letter, general } of this.stands) root.append(createBadge(letter, `badge badge-${general}`));
    return root;
  }
}

function createBadge(text: string, name: string): HTMLElement {
  const element = document.createElement("span");
  element.className = name;
  element.textContent = text;
  return element;
}

/** Highlights each client's current line in its colour, and shows its initial in a separate gutter. */
export const lineMarks: Extension = [
  marksField,
  gutter({
    class: "gutter-stands",
    lineMarker: (view, block) => {
      const { stands, problems } = view.state.field(marksField);
      const line = view.state.doc.lineAt(block.from).number;
      const here = stands.filter((point) => point.line === line);
      const hasProblem = problems.includes(line);
      return here.length > 0 || hasProblem ? new LetterMarker(here, hasProblem) : null;
    },
    lineMarkerChange: ({ transactions }) =>
      transactions.some(({ effects }) => effects.some((effect) => effect.is(showMarks))),
  }),
];
