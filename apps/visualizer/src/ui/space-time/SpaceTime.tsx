import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import {
  type Diagram,
  type PlacedArrow,
  type PlacedMark,
  type RowText,
  type Rows,
  layoutColumns,
  layoutOf,
  rowAfterKey,
  rowCountOf,
  rowLabelsOf,
  visibleRows,
  describeRow,
} from "./model.ts";
import { labels } from "./labels.ts";
import "./space-time.css";

/** What the space-time diagram shows; a click or a key jumps to the step of a row. */
export interface SpaceTimeProps extends Diagram {
  /** The row of the current step. */
  readonly cursor: number;
  readonly onJump: (at: number) => void;
}

const rowPx = 22;
/** The minimum width at which row text fits beside the lines. */
const textFromPx = 520;
const textSharePx = 230;
/** The maximum column width per process. */
const columnPxMax = 150;

/**
 * Draws a run as lines and arrows, with time running downwards. Only visible rows are rendered, so long runs stay fast.
 */
export function SpaceTime({ processes, marks, arrows, cursor, onJump }: SpaceTimeProps): JSX.Element {
  const diagram = useMemo(() => ({ processes, marks, arrows }), [processes, marks, arrows]);
  const rows = useMemo(() => rowCountOf(diagram), [diagram]);
  const frame = useRef<HTMLDivElement>(null);
  const { topPx, widthPx, heightPx, onScroll } = useViewport(frame);
  const hasText = widthPx >= textFromPx;
  const linesPx = hasText ? Math.min(widthPx - textSharePx, processes.length * columnPxMax) : widthPx;
  const visible = visibleRows(topPx, heightPx, rowPx, rows);
  const cursorText = rows === 0 ? labels.empty : labels.place(cursor, rows, describeRow(diagram, cursor));

  useEffect(() => scrollToRow(frame.current, cursor), [cursor]);

  const onKeyDown = (event: KeyboardEvent) => {
    const row = rowAfterKey(event.key, cursor, rows, Math.max(1, Math.floor(heightPx / rowPx) - 1));
    if (row === undefined || rows === 0) return;
    event.preventDefault();
    event.stopPropagation();
    onJump(row);
  };
  const onClick = (event: MouseEvent) => {
    const top = frame.current?.getBoundingClientRect().top ?? 0;
    const row = Math.floor((event.clientY - top - headPx + (frame.current?.scrollTop ?? 0)) / rowPx);
    if (row >= 0 && row < rows) onJump(row);
  };

  return (
    <div class="space-time">
      <div
        ref={frame}
        class="space-time-frame"
        role="slider"
        tabIndex={0}
        aria-label={labels.title}
        aria-description={labels.keys}
        aria-orientation="vertical"
        aria-valuemin={0}
        aria-valuemax={Math.max(0, rows - 1)}
        aria-valuenow={cursor}
        aria-valuetext={cursorText}
        onScroll={onScroll}
        onKeyDown={onKeyDown}
        onClick={onClick}
      >
        <div class="space-time-heads" aria-hidden="true" style={{ height: `${headPx}px` }}>
          {layoutColumns(processes, linesPx).map(({ process, x }) => (
            <span key={process.id} style={{ left: `${x}px`, color: process.colour }}>
              {process.label}
            </span>
          ))}
        </div>
        <div class="space-time-body" aria-hidden="true" style={{ height: `${rows * rowPx}px` }}>
          {rows === 0 ? (
            <p class="space-time-empty">{labels.empty}</p>
          ) : (
            <Drawing diagram={diagram} visible={visible} cursor={cursor} widthPx={widthPx} linesPx={linesPx} />
          )}
        </div>
      </div>
      <p class="space-time-now">{cursorText}</p>
    </div>
  );
}

interface DrawingProps {
  readonly diagram: Diagram;
  readonly visible: Rows;
  readonly cursor: number;
  readonly widthPx: number;
  /** The width used by the lines. Row text takes the rest. */
  readonly linesPx: number;
}

/** Draws the visible rows. */
function Drawing({ diagram, visible, cursor, widthPx, linesPx }: DrawingProps): JSX.Element {
  const layout = layoutOf(diagram, { widthPx: linesPx, rowPx }, visible);
  return (
    <svg
      width={widthPx}
      height={(visible.last - visible.first + 1) * rowPx}
      viewBox={`0 ${visible.first * rowPx} ${widthPx} ${(visible.last - visible.first + 1) * rowPx}`}
      style={{ top: `${visible.first * rowPx}px` }}
    >
      <rect class="space-time-cursor" x="0" y={cursor * rowPx} width={widthPx} height={rowPx} />
      {layout.processes.map(({ process, x }) => (
        <line
          key={process.id}
          class="space-time-line"
          stroke={process.colour}
          x1={x}
          x2={x}
          y1={visible.first * rowPx}
          y2={(visible.last + 1) * rowPx}
        />
      ))}
      {layout.arrows.map(drawArrow)}
      {layout.marks.map((placed) =>
        drawMarker(placed, diagram.processes.find(({ id }) => id === placed.mark.process)?.colour),
      )}
      {linesPx < widthPx && drawRowTexts(rowLabelsOf(layout), linesPx, widthPx)}
    </svg>
  );
}

const headPx = 28;

/** Tracks the frame's scroll position and size. */
function useViewport(frame: { readonly current: HTMLDivElement | null }): {
  readonly topPx: number;
  readonly widthPx: number;
  readonly heightPx: number;
  readonly onScroll: () => void;
} {
  const [view, setView] = useState({ topPx: 0, widthPx: 320, heightPx: 320 });
  const onScroll = () => {
    const { current } = frame;
    if (current === null) return;
    const next = { topPx: current.scrollTop, widthPx: current.clientWidth, heightPx: current.clientHeight };
    setView((last) =>
      last.topPx === next.topPx && last.widthPx === next.widthPx && last.heightPx === next.heightPx ? last : next,
    );
  };
  useLayoutEffect(() => {
    onScroll();
    if (frame.current === null) return;
    const observer = new ResizeObserver(onScroll);
    observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  return { ...view, onScroll };
}

/** Scrolls the minimum distance that reveals the cursor's row. */
function scrollToRow(frame: HTMLDivElement | null, row: number): void {
  if (frame === null) return;
  const top = row * rowPx;
  const seenPx = frame.clientHeight - headPx;
  if (top < frame.scrollTop) frame.scrollTop = Math.max(0, top - 2 * rowPx);
  else if (top + rowPx > frame.scrollTop + seenPx) frame.scrollTop = top + 3 * rowPx - seenPx;
}

function drawArrow({ arrow, x1, y1, x2, y2 }: PlacedArrow): JSX.Element {
  const angle = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
  const key = `${arrow.from} ${arrow.fromAt} ${arrow.to} ${arrow.toAt ?? ""} ${arrow.label} ${arrow.state}`;
  return (
    <g key={key} class={`arrow arrow-${arrow.kind} is-${arrow.state}`}>
      <title>{`${arrow.label} (${labels.states[arrow.state]})`}</title>
      <line x1={x1} y1={y1} x2={x2} y2={y2} />
      <g transform={`translate(${x2} ${y2}) rotate(${angle})`}>{drawArrowHead(arrow.state)}</g>
    </g>
  );
}

/** The end of an arrow: a head if delivered, a cross if lost, an open circle if in flight. */
function drawArrowHead(state: PlacedArrow["arrow"]["state"]): JSX.Element {
  if (state === "lost") return <path class="arrow-cross" d="M-4 -4L4 4M-4 4L4 -4" />;
  if (state === "waiting") return <circle class="arrow-open" r="3.5" />;
  return <path class="arrow-head" d="M-4 0L-11 -3.5L-11 3.5Z" />;
}

function drawMarker({ mark, x, y }: PlacedMark, colour: string | undefined): JSX.Element {
  return (
    <g
      key={`${mark.process} ${mark.at} ${mark.kind} ${mark.label}`}
      class={`mark mark-${mark.kind}`}
      style={{ color: colour }}
    >
      <title>{mark.label}</title>
      {mark.isQuorum === true && <circle class="mark-quorum" cx={x} cy={y} r="8" />}
      <circle cx={x} cy={y} r="4" />
    </g>
  );
}

/** Draws each row's text to the right of the lines. */
function drawRowTexts(texts: readonly RowText[], fromPx: number, toPx: number): readonly JSX.Element[] {
  const lettersMax = Math.floor((toPx - fromPx - 20) / 6.4);
  return texts.map(({ y, text, kind }) => (
    <text key={y} class={`space-time-text mark-${kind}`} x={fromPx + 12} y={y + 4}>
      {text.length > lettersMax ? `${text.slice(0, lettersMax - 1)}…` : text}
    </text>
  ));
}
