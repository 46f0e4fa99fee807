import type { FrameView } from "@quorate/simulator/stage";
import { describe, expect, it } from "vitest";
import type { Point } from "../ui/rings.ts";
import {
  type Line,
  nodeRadius,
  groupsSeparatedBy,
  pointerPosition,
  positionFrames,
  nodePositions,
  stageSize,
  partitionLines,
} from "./geometry.ts";

const nodeNames = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}`);

function createFrame(id: number, from: string, to: string, overrides: Partial<FrameView> = {}): FrameView {
  return {
    id,
    from,
    to,
    sentAtMs: 100,
    dueAtMs: 110,
    epoch: 1,
    isCopy: false,
    isArriving: false,
    messages: [],
    ...overrides,
  };
}

function requireFirst<Item>([item]: readonly Item[]): Item {
  if (item === undefined) throw new Error("there is one");
  return item;
}

function distanceToLine({ from, to }: Line, place: Point): number {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const share = ((place.x - from.x) * dx + (place.y - from.y) * dy) / (dx * dx + dy * dy);
  const [x, y] = [from.x + Math.max(0, Math.min(1, share)) * dx, from.y + Math.max(0, Math.min(1, share)) * dy];
  return Math.hypot(place.x - x, place.y - y);
}

describe("cluster drawing geometry", () => {
  it("positions 1 to 9 nodes inside the drawing without overlap", () => {
    for (let count = 1; count <= 9; count++) {
      const places = [...nodePositions(nodeNames(count)).values()];
      for (const { x, y } of places) {
        expect(Math.min(x, y, stageSize.width - x, stageSize.height - y)).toBeGreaterThan(nodeRadius + 22);
      }
      for (const [index, a] of places.entries()) {
        for (const b of places.slice(index + 1))
          expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(2 * nodeRadius + 20);
      }
    }
  });

  it("moves a frame from sender to receiver over time, in a separate lane for each direction", () => {
    const places = nodePositions(nodeNames(3));
    const positionAt = (ms: number, way: FrameView) =>
      requireFirst(positionFrames([way], places, { ms, isHeld: false })).position;
    const [n1, n2] = [places.get("n1") as Point, places.get("n2") as Point];
    const there = createFrame(1, "n1", "n2");
    const distances = [100, 105, 110, 200].map((ms) =>
      Math.hypot(positionAt(ms, there).x - n1.x, positionAt(ms, there).y - n1.y),
    );
    expect(distances.toSorted((a, b) => a - b)).toEqual(distances);
    expect(distances[3]).toBe(distances[2]);
    expect(Math.hypot(positionAt(110, there).x - n2.x, positionAt(110, there).y - n2.y)).toBeLessThan(nodeRadius + 20);
    const back = positionAt(105, createFrame(2, "n2", "n1"));
    expect(Math.hypot(positionAt(105, there).x - back.x, positionAt(105, there).y - back.y)).toBeGreaterThan(15);
  });

  it("spaces out frames that await manual delivery on the same link, so that they do not overlap", () => {
    const frames = [1, 2, 3, 4].map((id) => createFrame(id, "n1", "n2"));
    const placed = positionFrames(frames, nodePositions(nodeNames(3)), { ms: 999, isHeld: true }).map(
      ({ position }) => position,
    );
    for (const [index, place] of placed.entries()) {
      const next = placed[index + 1];
      if (next !== undefined) expect(Math.hypot(place.x - next.x, place.y - next.y)).toBeGreaterThan(20);
    }
  });

  it("splits the nodes into two groups by a line, unless all are on one side", () => {
    const places = nodePositions(nodeNames(4));
    const middle = stageSize.width / 2;
    expect(groupsSeparatedBy({ from: { x: middle - 60, y: 0 }, to: { x: middle - 60, y: 500 } }, places)).toEqual({
      from: ["n1", "n2", "n3"],
      to: ["n4"],
    });
    expect(groupsSeparatedBy({ from: { x: 1, y: 0 }, to: { x: 1, y: 500 } }, places)).toBeUndefined();
  });

  it("draws a partition between contiguous groups as one line that separates them and touches no node", () => {
    for (let count = 3; count <= 7; count++) {
      const places = nodePositions(nodeNames(count));
      for (let size = 1; size < count; size++) {
        const [from, to] = [nodeNames(count).slice(0, size), nodeNames(count).slice(size)];
        const [line, ...others] = partitionLines({ from, to }, places);
        if (line === undefined) throw new Error("a wall is drawn");
        expect(others).toEqual([]);
        for (const place of places.values()) expect(distanceToLine(line, place)).toBeGreaterThan(nodeRadius);
        const parted = groupsSeparatedBy(line, places);
        expect([parted?.from.toSorted(), parted?.to.toSorted()]).toContainEqual(from);
      }
    }
  });

  it("draws a partition between non-contiguous groups or two single nodes as a bar across each link", () => {
    const places = nodePositions(nodeNames(4));
    expect(partitionLines({ from: ["n1", "n3"], to: ["n2", "n4"] }, places).length).toBe(4);
    expect(partitionLines({ from: ["n1"], to: ["n3"] }, places).length).toBe(1);
    expect(partitionLines({ from: ["n1"], to: ["n9"] }, places)).toEqual([]);
  });

  it("converts a pointer position when the drawing is centred in a wider box", () => {
    const box = { left: 100, top: 50, width: 1000, height: stageSize.height };
    const margin = (1000 - stageSize.width) / 2;
    expect(pointerPosition({ clientX: 100 + margin + 30, clientY: 70 }, box)).toEqual({ x: 30, y: 20 });
  });
});
