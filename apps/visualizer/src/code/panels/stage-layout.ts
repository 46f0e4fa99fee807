import { type Value, fieldsOf } from "../../language/index.ts";
import { type Point, interpolate } from "../../ui/rings.ts";
import type { WorldEvent, Message, World } from "../../world/index.ts";
import { isRejection } from "../describe.ts";
import { labels } from "../labels.ts";

/** The width of the drawing, in view box units. */
export const stageWidth = 440;

/** The process positions and the height of the drawing. */
export interface Layout {
  readonly height: number;
  readonly generals: readonly Point[];
  readonly acceptors: readonly Point[];
}

/**
 * Positions proposers on the left and acceptors on a shallow arc on the right. `hasRings` reserves space for the
 * outlines of member sets and their labels.
 */
export function layoutProcesses(generals: number, acceptors: number, hasRings = false): Layout {
  const height = hasRings || acceptors > 3 ? 320 : 240;
  const evenlySpacedY = (count: number, index: number, margin: number) =>
    count === 1 ? height / 2 : margin + ((height - 2 * margin) * index) / (count - 1);
  const middle = (acceptors - 1) / 2;
  return {
    height,
    generals: Array.from({ length: generals }, (_, index) => ({
      x: 34,
      y: evenlySpacedY(generals, index, generals > 2 ? 40 : 62),
    })),
    acceptors: Array.from({ length: acceptors }, (_, index) => ({
      x: 272 - 16 * ((index - middle) / Math.max(1, middle)) ** 2,
      y: evenlySpacedY(acceptors, index, hasRings ? 60 : 42),
    })),
  };
}

/** A message and its position on its path. */
export interface PlacedMessage {
  readonly message: Message;
  readonly from: Point;
  readonly at: Point;
  /** The label and half of its width. */
  readonly label: string;
  readonly half: number;
}

/**
 * The preferred positions of messages, as fractions of the path from the proposer. Messages shift to avoid overlaps.
 */
const requestFraction = 0.42;
const responseFraction = 0.7;
const fractions: readonly number[] = Array.from({ length: 29 }, (_, index) => 0.14 + 0.025 * index);
/** The spacing of the places that a label tries if its path is full. */
const gridStep = 4;
/** Half the size of a process in the Code view. */
const processHalf = 18;

/** A rectangle, by its center and half of its size. */
export interface Box extends Point {
  readonly halfWidth: number;
  readonly halfHeight: number;
}

/** The text and size of message labels. */
export interface LabelStyle {
  readonly labelOf: (message: Message) => string;
  /** Half the width of a label. */
  readonly halfWidthOf: (label: string) => number;
  readonly height: number;
  /** The horizontal distance to keep between a label and the center of a node. */
  readonly clearance?: number;
  /** The width of what is drawn around a label. Default: 0. */
  readonly haloOf?: (message: Message) => number;
  /** What a label must not cover, besides other labels. Default: the proposers. */
  readonly obstacles?: readonly Box[];
}

const compact: LabelStyle = { labelOf: abbreviationOf, halfWidthOf: (label) => 7 + 3.6 * label.length, height: 18 };

/** Where each message in flight is drawn; those to or from unknown processes are left out. */
export function layoutMessages(world: World, places: Layout, style: LabelStyle = compact): readonly PlacedMessage[] {
  const taken = [
    ...(style.obstacles ?? places.generals.map((at) => ({ ...at, halfWidth: processHalf, halfHeight: processHalf }))),
  ];
  const placed: PlacedMessage[] = [];
  for (const message of world.network) {
    const isRequest = message.kind === "request";
    const general = world.generals.findIndex(({ name }) => name === (isRequest ? message.from : message.to));
    const acceptor = world.acceptors.findIndex(({ name }) => name === (isRequest ? message.to : message.from));
    const [near, far] = [places.generals[general], places.acceptors[acceptor]];
    if (near === undefined || far === undefined) continue;
    const wanted = isRequest ? requestFraction : responseFraction;
    const nearest = fractions.toSorted((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted));
    const label = style.labelOf(message);
    const half = style.halfWidthOf(label);
    const margin = style.clearance === undefined ? 0 : style.clearance + half;
    const points = nearest
      .map((fraction) => interpolate(near, far, fraction))
      .filter(({ x }) => x >= near.x + margin && x <= far.x - margin);
    const halo = style.haloOf?.(message) ?? 0;
    const size = { halfWidth: half + halo, halfHeight: (label === "" ? half : style.height / 2) + halo };
    const findFree = (candidates: readonly Point[], gap: number) =>
      candidates.find((point) => taken.every((other) => isApart({ ...point, ...size }, other, gap)));
    const preferred = points[0] ?? interpolate(near, far, wanted);
    const limit = { x: far.x - Math.max(margin, half + processHalf) - halo, y: places.height - size.halfHeight };
    // Prefer a place with a margin around the label; failing that, one where labels almost touch. If its path is full,
    // a label moves off it rather than cover anything.
    const at =
      findFree(points, 4) ??
      findFree(points, 1) ??
      findFree(gridAround(preferred, { x: size.halfWidth, y: size.halfHeight }, limit), 1) ??
      preferred;
    taken.push({ ...at, ...size });
    placed.push({ message, from: isRequest ? near : far, at, label, half });
  }
  return placed;
}

function isApart(a: Box, b: Box, gap: number): boolean {
  return (
    Math.abs(a.x - b.x) >= a.halfWidth + b.halfWidth + gap || Math.abs(a.y - b.y) >= a.halfHeight + b.halfHeight + gap
  );
}

/** The points of a grid between two corners, those nearest to `center` first. */
function gridAround(center: Point, min: Point, max: Point): readonly Point[] {
  const points: (Point & { readonly distance: number })[] = [];
  for (let x = max.x; x >= min.x; x -= gridStep)
    for (let y = min.y; y <= max.y; y += gridStep)
      points.push({ x, y, distance: Math.hypot(x - center.x, y - center.y) });
  return points.toSorted((a, b) => a.distance - b.distance).map(({ x, y }) => ({ x, y }));
}

/** A short label for a message, such as `P 100` or `A ok`. */
export function abbreviationOf(message: Message): string {
  const { phase = "" } = labels.phasesOfPaper.find(({ handler }) => handler === message.handler) ?? {};
  if (message.kind === "request") return `${phase} ${message.ballot ?? message.handler}`.trim();
  return `${phase} ${isRejection(message) ? labels.no : labels.ok}`.trim();
}

/** The acceptors that have agreed to a proposer's current or most recent request. */
export interface Agreement {
  readonly general: number;
  readonly handler: string;
  readonly names: readonly string[];
  readonly isQuorum: boolean;
}

/**
 * Computes which acceptors have agreed to each proposer's request. `recent` holds the preceding events, newest first.
 */
export function agreementsOf(world: World, recent: Iterable<readonly WorldEvent[]>): readonly Agreement[] {
  const found = new Map<number, Agreement | undefined>();
  for (const [general, { pendingRequest, phase }] of world.generals.entries()) {
    if (phase === "idle" || phase === "crashed") found.set(general, undefined);
    if (pendingRequest === undefined) continue;
    const names = pendingRequest.answers.filter((answer) => !answer.isRefusal).map(({ from }) => from);
    found.set(general, { general, handler: pendingRequest.handler, names, isQuorum: false });
  }
  for (const events of recent) {
    if (found.size === world.generals.length) break;
    for (const event of events) {
      if (event.kind === "started" && !found.has(event.general)) found.set(event.general, undefined);
      if (event.kind !== "decided" || found.has(event.general)) continue;
      const { general, handler, names, as } = event;
      found.set(general, as === "quorum" ? { general, handler, names, isQuorum: true } : undefined);
    }
  }
  return [...found.values()].filter((each) => each !== undefined && each.names.length > 0) as readonly Agreement[];
}

/** The member sets in a proposer's memory: normally one, two during a change, none if the engine has no membership. */
export function memberSets(memory: Value): readonly (readonly string[])[] {
  const sets = fieldsOf(fieldsOf(memory)["members"])["sets"];
  return Array.isArray(sets) && sets.every((set) => Array.isArray(set)) ? (sets as readonly (readonly string[])[]) : [];
}
