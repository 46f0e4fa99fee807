import type { NodeView, StageView } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { prefersReducedMotion } from "../../ui/motion.ts";
import { ringPath } from "../../ui/rings.ts";
import { useSize } from "../../ui/use-size.ts";
import {
  type Line,
  type PositionedFrame,
  compactLayoutOf,
  nodeRadius,
  groupsSeparatedBy,
  pointerPosition,
  positionFrames,
  nodePositions,
  stageSize,
  partitionLines,
} from "../geometry.ts";
import { dataKeys } from "../registers.ts";
import { isHeartbeat, roleOf, filterVoters } from "../roles.ts";
import type { PageState } from "../state.ts";
import {
  type FrameStyle,
  formatConfiguration,
  describeFrame,
  frameStyleOf,
  frameStyles,
  describeNode,
  formatStage,
  summarizeRecords,
  labels,
} from "../labels.ts";
import "../stage.css";

/** The distance of each ring from its nodes' centres. In a joint configuration, the new set is the outer ring. */
const ringDistance = { only: nodeRadius + 13, old: nodeRadius + 10, new: nodeRadius + 21 } as const;
/** The distance from a node's centre to the label of its transaction records, which is outside the rings. */
const recordDistance = ringDistance.new + 4;
/** The maximum number of keys shown under a node. */
const keysMax = 8;
/** In a narrower drawing or a lower window, in CSS pixels, the full layout would shrink its labels below 10 pixels. */
const compactBelow = { width: 546, windowHeight: 735 };

interface StageProps {
  readonly state: PageState;
  /** Whether a lesson controls the cluster, so that heartbeats are hidden and the user cannot draw partitions. */
  readonly isScripted?: boolean;
}

/** Draws the cluster: rings around the voter sets, nodes, partitions and in-flight frames. */
export function Stage({ state, isScripted = false }: StageProps): JSX.Element | null {
  const { controller, viewState } = state;
  const view = controller.view.value;
  const [drawn, setDrawn] = useState<Line | undefined>(undefined);
  const drawing = useRef<SVGSVGElement>(null);
  const isCompact = useSize(drawing, stageSize).width < compactBelow.width || innerHeight < compactBelow.windowHeight;
  if (view === undefined) return null;
  const names = view.nodes.map(({ name }) => name);
  const layout = isCompact ? compactLayoutOf(names.length) : stageSize;
  const positions = nodePositions(names, layout);
  // With reduced motion, in-flight frames are drawn at fixed queue positions.
  const isStill = view.mode === "held" || prefersReducedMotion();
  const visible = isScripted ? view.frames.filter((each) => !isHeartbeat(each)) : view.frames;
  const frames = positionFrames(visible, positions, { ms: controller.drawnMs.value, isHeld: isStill });

  const positionOfEvent = (event: PointerEvent) =>
    pointerPosition(event, (event.currentTarget as Element).getBoundingClientRect(), layout);
  const onPointerDown = (event: PointerEvent) => {
    // Touch scrolls the page unless drawing mode is on.
    if (!viewState.isDrawing.value && (event.pointerType !== "mouse" || event.target !== event.currentTarget)) return;
    if (event.button !== 0 || isScripted) return;
    (event.currentTarget as Element).setPointerCapture(event.pointerId);
    const place = positionOfEvent(event);
    setDrawn({ from: place, to: place });
  };
  const onPointerMove = (event: PointerEvent) => {
    const to = positionOfEvent(event);
    setDrawn((line) => line && { ...line, to });
  };
  const onPointerUp = (event: PointerEvent) => {
    if (drawn === undefined) return;
    const line = { ...drawn, to: positionOfEvent(event) };
    setDrawn(undefined);
    if (Math.hypot(line.to.x - line.from.x, line.to.y - line.from.y) < 40) return;
    viewState.isDrawing.value = false;
    const groups = groupsSeparatedBy(line, positions);
    if (groups === undefined) controller.message.value = labels.oneSidedPartition;
    else void controller.execute({ kind: "wall", ...groups, isOneWay: false });
  };

  return (
    <svg
      ref={drawing}
      class={`stage ${viewState.isDrawing.value ? "is-drawing" : ""}`}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      role="group"
      aria-label={labels.stage}
      aria-description={labels.stageHelp}
      onPointerDown={onPointerDown}
      onPointerMove={onPointerMove}
      onPointerUp={onPointerUp}
      onPointerCancel={() => setDrawn(undefined)}
    >
      {drawRings(view, positions)}
      {frames.map((placed) => drawFramePath(placed, placed.frame.id === viewState.frame.value))}
      {view.nodes.map((node) => drawNode(node, view, positions, state))}
      {view.walls.flatMap((wall) =>
        partitionLines(wall, positions).map((line, index) => (
          <line
            key={`${wall.id} ${index}`}
            class={`wall ${wall.isOneWay ? "is-one-way" : ""}`}
            {...lineAttributes(line)}
          />
        )),
      )}
      {frames.map((placed) => drawFrame(placed, state))}
      {drawn !== undefined && <line class="wall is-drawn" {...lineAttributes(drawn)} />}
    </svg>
  );
}

/** The legend of the rings, as text. */
export function RingLegend({ view }: { readonly view: StageView }): JSX.Element | null {
  const latest = view.chain.at(-1);
  if (latest === undefined) return null;
  const { kind, epoch } = latest;
  const [old, members] = [filterVoters(latest.old, latest.oldRoles), filterVoters(latest.members, latest.roles)];
  const renderLegendItem = (name: string, text: string) => (
    <li key={name}>
      <svg width="30" height="8" aria-hidden="true">
        <line class={`ring ring-${name}`} x1="0" y1="4" x2="30" y2="4" />
      </svg>
      {text}
    </li>
  );
  return (
    <ul class="ring-legend" aria-label={formatConfiguration(latest)}>
      {kind === "stable"
        ? renderLegendItem("only", `epoch ${epoch}, stable: ${labels.quorum(members.length)}`)
        : [
            renderLegendItem("old", `epoch ${epoch}, joint: old set, ${labels.quorum(old.length)}`),
            renderLegendItem("new", `and new set, ${labels.quorum(members.length)}`),
          ]}
    </ul>
  );
}

/** The legend of the frame letters. */
export function FrameLegend(): JSX.Element {
  return (
    <ul class="frame-legend" aria-hidden="true">
      {(Object.keys(frameStyles) as FrameStyle[]).map((frameStyle) => (
        <li key={frameStyle}>
          <Badge frameStyle={frameStyle} /> {frameStyles[frameStyle].name}
        </li>
      ))}
    </ul>
  );
}

/** The icon of a frame kind. It is decorative, because the adjacent text has the same information. */
export function Badge({ frameStyle }: { readonly frameStyle: FrameStyle }): JSX.Element {
  return (
    <i class={`look look-${frameStyle}`} aria-hidden="true">
      <b>{frameStyles[frameStyle].letter}</b>
    </i>
  );
}

type Positions = ReturnType<typeof nodePositions>;

function drawRings({ chain }: StageView, positions: Positions): readonly JSX.Element[] {
  const latest = chain.at(-1);
  if (latest === undefined) return [];
  const drawRing = (name: keyof typeof ringDistance, members: readonly string[]) => (
    <path
      key={name}
      class={`ring ring-${name}`}
      d={ringPath(
        members.flatMap((member) => positions.get(member) ?? []),
        ringDistance[name],
      )}
    />
  );
  const voters = filterVoters(latest.members, latest.roles);
  if (latest.kind === "stable") return [drawRing("only", voters)];
  return [drawRing("new", voters), drawRing("old", filterVoters(latest.old, latest.oldRoles))];
}

function drawNode(node: NodeView, view: StageView, positions: Positions, { viewState }: PageState): JSX.Element {
  const { name, stage, isPaused, isStranger, adopted, records } = node;
  const { x, y } = positions.get(name) ?? { x: 0, y: 0 };
  const select = () => (viewState.node.value = name);
  const keys = dataKeys(view);
  const isSelected = viewState.node.value === name;
  const isAbove = y < [...positions.values()].reduce((sum, each) => sum + each.y, 0) / positions.size - 1;
  const role = roleOf(view, name);
  const isRunning = stage === "member" && !isPaused;
  const isPlain = isRunning && (role === undefined || role === "voter");
  return (
    <g
      key={name}
      class={`node is-${isPaused ? "paused" : stage} ${isStranger ? "is-stranger" : ""} ${isSelected ? "is-selected" : ""}`}
      transform={`translate(${x} ${y})`}
      {...toggleAttributes(describeNode(node), isSelected, select)}
    >
      <title>{describeNode(node)}</title>
      <circle class="node-body" r={nodeRadius} />
      <text class="node-name" y={isPlain ? -7 : -13}>
        {name}
      </text>
      <text class="node-epoch" y={isPlain ? 8 : 1}>
        {adopted !== undefined && stage !== "blank" ? `epoch ${adopted.epoch}` : "no epoch"}
      </text>
      {!isPlain && (
        <text class="node-state" y="13">
          {isRunning ? role : isPaused ? "paused" : formatStage(stage)}
        </text>
      )}
      {records !== undefined && (
        <text class="node-record" y={isAbove ? -recordDistance : recordDistance + 10}>
          {summarizeRecords(records)}
        </text>
      )}
      {stage === "down" && <path class="node-cross" d="M-23 -23L23 23M-23 23L23 -23" />}
      {keys.slice(0, keysMax).map((key, index) => {
        const register = node.registers.find((each) => each.key === key);
        if (register?.accepted === undefined) return null;
        const left = (index - (Math.min(keys.length, keysMax) - 1) / 2) * 10 - 4;
        return (
          <rect
            key={key}
            class={`node-key key-${index % 6} ${register.isChosen ? "" : "is-old"} ${register.isTombstone ? "is-gone" : ""}`}
            x={left}
            y={isPlain ? 15 : 18}
            width="8"
            height="8"
            rx="1.5"
          />
        );
      })}
    </g>
  );
}

function drawFramePath({ frame, line }: PositionedFrame, isSelected: boolean): JSX.Element {
  return (
    <line
      key={frame.id}
      class={`track look-${frameStyleOf(frame)} ${isSelected ? "is-selected" : ""}`}
      {...lineAttributes(line)}
    />
  );
}

function drawFrame({ frame, position, angle }: PositionedFrame, { viewState }: PageState): JSX.Element {
  const frameStyle = frameStyleOf(frame);
  const select = () => {
    viewState.frame.value = frame.id;
    viewState.tab.value = "messages";
  };
  const label = `${frame.from} to ${frame.to}: ${describeFrame(frame)}`;
  return (
    <g
      key={frame.id}
      class={`frame look-${frameStyle} ${viewState.frame.value === frame.id ? "is-selected" : ""} ${frame.isCopy ? "is-copy" : ""}`}
      transform={`translate(${position.x.toFixed(1)} ${position.y.toFixed(1)})`}
      {...toggleAttributes(label, viewState.frame.value === frame.id, select)}
    >
      <title>{label}</title>
      <circle class="frame-hit" r="16" />
      <path class="frame-nose" d="M18 0L6 -8L6 8Z" transform={`rotate(${angle.toFixed(1)})`} />
      <circle class="frame-body" r="10" />
      <text y="4">{frameStyles[frameStyle].letter}</text>
    </g>
  );
}

function lineAttributes({ from, to }: Line): Readonly<Record<"x1" | "y1" | "x2" | "y2", number>> {
  return { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
}

/** The attributes that make an SVG group act as a toggle button. */
function toggleAttributes(label: string, isPressed: boolean, onClick: () => void) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    onClick();
  };
  return { role: "button", tabIndex: 0, "aria-label": label, "aria-pressed": isPressed, onClick, onKeyDown } as const;
}
