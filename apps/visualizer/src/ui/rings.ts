/** A point in a drawing; y increases downwards. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** `count` points spaced evenly on a circle, clockwise from the top. */
export function pointsOnCircle(count: number, centre: Point, radius: number): readonly Point[] {
  return Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * index) / count - Math.PI / 2;
    return { x: centre.x + radius * Math.cos(angle), y: centre.y + radius * Math.sin(angle) };
  });
}

/**
 * The SVG path that encloses the points at `distance`: a circle for one, a capsule for two, a rounded hull for more,
 * and empty for none. Overlapping sets need different distances.
 */
export function ringPath(points: readonly Point[], distance: number): string {
  const hull = hullOf(points);
  const [first] = hull;
  if (first === undefined) return "";
  if (hull.length === 1) return circlePath(first, distance);
  const corners = hull.map((from, index) => offsetSide(from, hull[(index + 1) % hull.length] as Point, distance));
  const parts = corners.map(({ start, end }, index) => {
    const next = corners[(index + 1) % corners.length] as Side;
    return `${index === 0 ? `M${formatPoint(start)}` : ""}L${formatPoint(end)}A${round(distance)} ${round(distance)} 0 0 1 ${formatPoint(next.start)}`;
  });
  return `${parts.join("")}Z`;
}

/** The position of a ring's label: the middle of its highest side, `distance` above the points. */
export function labelPosition(points: readonly Point[], distance: number): Point {
  const top = points.reduce((highest, point) => (point.y < highest.y ? point : highest), points[0] ?? { x: 0, y: 0 });
  return { x: top.x, y: top.y - distance };
}

/** The point at this fraction of the way between two points. */
export function interpolate(from: Point, to: Point, fraction: number): Point {
  return { x: from.x + (to.x - from.x) * fraction, y: from.y + (to.y - from.y) * fraction };
}

interface Side {
  readonly start: Point;
  readonly end: Point;
}

/** The side between two corners of a clockwise hull, moved outwards. */
function offsetSide(from: Point, to: Point, distance: number): Side {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const x = ((to.y - from.y) / length) * distance;
  const y = (-(to.x - from.x) / length) * distance;
  return { start: { x: from.x + x, y: from.y + y }, end: { x: to.x + x, y: to.y + y } };
}

/** The corners of the convex hull, clockwise on the screen. Duplicate points count once. */
function hullOf(points: readonly Point[]): readonly Point[] {
  const sorted = points
    .toSorted((a, b) => a.x - b.x || a.y - b.y)
    .filter(({ x, y }, index, all) => x !== all[index - 1]?.x || y !== all[index - 1]?.y);
  if (sorted.length < 3) return sorted;
  return [...halfHull(sorted), ...halfHull(sorted.toReversed())];
}

/** One half of the hull, without its last point, which starts the other half. */
function halfHull(sorted: readonly Point[]): readonly Point[] {
  const chain: Point[] = [];
  for (const point of sorted) {
    while (chain.length >= 2 && crossProduct(chain.at(-2) as Point, chain.at(-1) as Point, point) <= 0) chain.pop();
    chain.push(point);
  }
  return chain.slice(0, -1);
}

/** Positive for a turn to the right on the screen. */
function crossProduct(a: Point, b: Point, c: Point): number {
  return (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
}

function circlePath({ x, y }: Point, radius: number): string {
  const [left, right] = [formatPoint({ x: x - radius, y }), formatPoint({ x: x + radius, y })];
  const arc = `A${round(radius)} ${round(radius)} 0 0 1 `;
  return `M${left}${arc}${right}${arc}${left}Z`;
}

function formatPoint({ x, y }: Point): string {
  return `${round(x)} ${round(y)}`;
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
