import { describe, expect, it } from "vitest";
import { type Point, labelPosition, pointsOnCircle, ringPath } from "./rings.ts";

/** The end points of a path's lines and arcs. */
function pointsOfPath(path: string): readonly Point[] {
  return [...path.matchAll(/(?:M|L|A[\d.]+ [\d.]+ 0 0 1 )(-?[\d.]+) (-?[\d.]+)/g)].map(([, x, y]) => ({
    x: Number(x),
    y: Number(y),
  }));
}

function distanceToNearest(point: Point, points: readonly Point[]): number {
  return Math.min(...points.map(({ x, y }) => Math.hypot(x - point.x, y - point.y)));
}

describe("outlines around node sets", () => {
  it("space points evenly on a circle, clockwise from the top", () => {
    const [top, right, bottom, left] = pointsOnCircle(4, { x: 10, y: 10 }, 5);
    expect(top?.x).toBeCloseTo(10);
    expect(top?.y).toBeCloseTo(5);
    expect(right?.x).toBeCloseTo(15);
    expect(bottom?.y).toBeCloseTo(15);
    expect(left?.x).toBeCloseTo(5);
  });

  it("are empty for no points and a circle for one point", () => {
    expect(ringPath([], 5)).toBe("");
    expect(ringPath([{ x: 10, y: 10 }], 5)).toBe("M5 10A5 5 0 0 1 15 10A5 5 0 0 1 5 10Z");
  });

  it("form a capsule around two points", () => {
    const path = ringPath(
      [
        { x: 0, y: 0 },
        { x: 10, y: 0 },
      ],
      2,
    );
    expect(path).toBe("M0 -2L10 -2A2 2 0 0 1 10 2L0 2A2 2 0 0 1 0 -2Z");
  });

  it("keep the given distance from the points and run clockwise", () => {
    for (const count of [3, 4, 5, 7]) {
      const all = pointsOnCircle(7, { x: 0, y: 0 }, 100).slice(0, count);
      const path = pointsOfPath(ringPath(all.toReversed(), 12));
      expect(path.length).toBe(2 * count + 1);
      for (const point of path) expect(distanceToNearest(point, all)).toBeCloseTo(12, 1);
      const centre = {
        x: all.reduce((sum, { x }) => sum + x, 0) / count,
        y: all.reduce((sum, { y }) => sum + y, 0) / count,
      };
      // Clockwise on the screen, so that arcs with sweep 1 bulge outwards.
      const area = path.reduce((sum, { x, y }, index) => {
        const next = path[(index + 1) % path.length] ?? { x, y };
        return sum + (x - centre.x) * (next.y - centre.y) - (next.x - centre.x) * (y - centre.y);
      }, 0);
      expect(area).toBeGreaterThan(0);
    }
  });

  it("ignore duplicate and interior points", () => {
    const corners = [
      { x: 0, y: 0 },
      { x: 10, y: 0 },
      { x: 10, y: 10 },
      { x: 0, y: 10 },
    ];
    expect(ringPath([...corners, { x: 5, y: 5 }, { x: 10, y: 10 }], 1)).toBe(ringPath(corners, 1));
  });

  it("position the label above the highest point", () => {
    expect(
      labelPosition(
        [
          { x: 3, y: 9 },
          { x: 5, y: 2 },
        ],
        4,
      ),
    ).toEqual({ x: 5, y: -2 });
  });
});
