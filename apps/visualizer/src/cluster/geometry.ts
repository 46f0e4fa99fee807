import type { FrameView, Wall } from "@quorate/simulator/stage";
import { type Point, pointsOnCircle, interpolate } from "../ui/rings.ts";

/** The size of the drawing and the circle of its nodes, in view box units. */
export interface StageLayout {
  readonly width: number;
  readonly height: number;
  readonly centreY: number;
  readonly radius: number;
}

export const stageSize: StageLayout = { width: 600, height: 500, centreY: 258, radius: 178 };
/** The radius of a node. */
export const nodeRadius = 33;

/** The layout for a small screen. It shortens the links, because scaling would make the labels unreadable. */
export function compactLayoutOf(nodeCount: number): StageLayout {
  return nodeCount <= 3
    ? { width: 350, height: 300, centreY: 176, radius: 104 }
    : { width: 370, height: 400, centreY: 200, radius: 128 };
}

/** A straight line of the drawing. */
export interface Line {
  readonly from: Point;
  readonly to: Point;
}

/** The node positions: clockwise on a circle, in the given order. */
export function nodePositions(names: readonly string[], layout: StageLayout = stageSize): ReadonlyMap<string, Point> {
  const centre = { x: layout.width / 2, y: layout.centreY };
  const positions = pointsOnCircle(names.length, centre, names.length === 1 ? 0 : layout.radius);
  return new Map(names.map((name, index) => [name, positions[index] as Point]));
}

/** A frame with its position, source and destination in the drawing. */
export interface PositionedFrame {
  readonly frame: FrameView;
  readonly position: Point;
  /** The frame's direction of travel, in degrees clockwise from the positive x axis. */
  readonly angle: number;
  readonly line: Line;
}

/** The distance from a node's centre at which frame paths start and end, so that frames do not overlap the node. */
const marginOfNode = nodeRadius + 12;
/** Each direction of a link has its own lane, at this offset from the centre line. */
const laneOffset = 10;
/** The spacing of frames whose delivery is paused. They queue along their link with the oldest in front. */
const queueGap = 22;
/** Where the oldest frame of a short queue waits, as a fraction of its path. */
const queueFront = 0.62;

/** Positions in-flight frames by their progress, and held frames in a queue. */
export function positionFrames(
  frames: readonly FrameView[],
  positions: ReadonlyMap<string, Point>,
  now: { readonly ms: number; readonly isHeld: boolean },
): readonly PositionedFrame[] {
  const queues = new Map<string, number>();
  const links = Map.groupBy(frames, ({ from, to }) => `${from} ${to}`);
  return frames.flatMap((frame) => {
    const [a, b] = [positions.get(frame.from), positions.get(frame.to)];
    if (a === undefined || b === undefined) return [];
    const line = offsetLineBetween(a, b);
    const direction = `${frame.from} ${frame.to}`;
    const before = queues.get(direction) ?? 0;
    queues.set(direction, before + 1);
    const count = links.get(direction)?.length ?? 1;
    const fraction = frame.isArriving ? 1 : now.isHeld ? placeInQueue(line, before, count) : progressOf(frame, now.ms);
    const position = interpolate(line.from, line.to, fraction);
    const angle = (Math.atan2(line.to.y - line.from.y, line.to.x - line.from.x) * 180) / Math.PI;
    return [{ frame, position, angle, line }];
  });
}

/** The fraction of its path at which a held frame waits. Frames overlap only if the whole path cannot hold them. */
function placeInQueue({ from, to }: Line, before: number, count: number): number {
  const gap = Math.min(queueGap / Math.hypot(to.x - from.x, to.y - from.y), 1 / Math.max(1, count - 1));
  return Math.max(queueFront, gap * (count - 1)) - gap * before;
}

/** The fraction of its path that a frame has travelled, from 0 to 1. */
function progressOf({ sentAtMs, dueAtMs }: FrameView, nowMs: number): number {
  if (dueAtMs <= sentAtMs) return 1;
  return Math.max(0, Math.min(1, (nowMs - sentAtMs) / (dueAtMs - sentAtMs)));
}

/** The groups of nodes that a drawn line separates; undefined if all nodes are on one side. */
export function groupsSeparatedBy(
  { from, to }: Line,
  positions: ReadonlyMap<string, Point>,
): { readonly from: readonly string[]; readonly to: readonly string[] } | undefined {
  const [left, right]: [string[], string[]] = [[], []];
  for (const [name, { x, y }] of positions) {
    const side = (to.x - from.x) * (y - from.y) - (to.y - from.y) * (x - from.x);
    (side < 0 ? left : right).push(name);
  }
  return left.length === 0 || right.length === 0 ? undefined : { from: left, to: right };
}

/**
 * The lines of a partition: one line through the circle if each group is contiguous on it, otherwise a short bar across
 * each blocked link.
 */
export function partitionLines(
  wall: Pick<Wall, "from" | "to">,
  positions: ReadonlyMap<string, Point>,
): readonly Line[] {
  const sides = [...positions].flatMap(([name, position]) => {
    const side = wall.from.includes(name) ? "from" : wall.to.includes(name) ? "to" : undefined;
    return side === undefined ? [] : [{ side, position }];
  });
  const gaps = sides.flatMap(({ side, position }, index) => {
    const next = sides[(index + 1) % sides.length];
    return next === undefined || next.side === side ? [] : [midpoint(position, next.position)];
  });
  const [first, second] = gaps;
  if (gaps.length === 2 && first !== undefined && second !== undefined && sides.length > 2) {
    return [extendLine({ from: first, to: second })];
  }
  return wall.from.flatMap((a) => wall.to.flatMap((b) => dividerBetween(positions.get(a), positions.get(b))));
}

/** Converts a pointer position to drawing coordinates. */
export function pointerPosition(
  pointer: Pick<PointerEvent, "clientX" | "clientY">,
  box: Pick<DOMRect, "left" | "top" | "width" | "height">,
  { width, height }: StageLayout = stageSize,
): Point {
  // The drawing keeps its aspect ratio and is centred in its box.
  const scale = Math.min(box.width / width, box.height / height);
  const left = box.left + (box.width - width * scale) / 2;
  const top = box.top + (box.height - height * scale) / 2;
  return { x: (pointer.clientX - left) / scale, y: (pointer.clientY - top) / scale };
}

function offsetLineBetween(a: Point, b: Point): Line {
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const [x, y] = [(b.x - a.x) / length, (b.y - a.y) / length];
  const pointAt = (along: number): Point => ({
    x: a.x + x * along - y * laneOffset,
    y: a.y + y * along + x * laneOffset,
  });
  return { from: pointAt(marginOfNode), to: pointAt(length - marginOfNode) };
}

function midpoint(a: Point, b: Point): Point {
  return { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
}

/** Extends a line at both ends. */
function extendLine({ from, to }: Line): Line {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const extension = 45;
  const [x, y] = [((to.x - from.x) / length) * extension, ((to.y - from.y) / length) * extension];
  return { from: { x: from.x - x, y: from.y - y }, to: { x: to.x + x, y: to.y + y } };
}

function dividerBetween(a: Point | undefined, b: Point | undefined): readonly Line[] {
  if (a === undefined || b === undefined) return [];
  const { x, y } = midpoint(a, b);
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const half = 26;
  const [dx, dy] = [((b.y - a.y) / length) * half, (-(b.x - a.x) / length) * half];
  return [{ from: { x: x - dx, y: y - dy }, to: { x: x + dx, y: y + dy } }];
}
