import type { Size } from "../../ui/use-size.ts";
import type { Box, Layout } from "../panels/stage-layout.ts";

/** Positions and sizes in the lesson diagram, in the units of its view box. */
export interface Geometry extends Layout {
  readonly width: number;
  /** The height in CSS pixels below which the labels would be too small to read. */
  readonly containerHeightMin: number;
  /** Phones get smaller nodes and abbreviated message labels. */
  readonly isNarrow: boolean;
  /** The radius of an acceptor, and half the side of a proposer. */
  readonly radius: number;
  /** The horizontal distance between the center of a node and a message. It leaves room for the names of the sets. */
  readonly clearance: number;
  /** The card that shows an acceptor's disk. `height` is its maximum height. */
  readonly disk: { readonly x: number; readonly width: number; readonly height: number };
}

const narrowBelowPx = 710;
/** The height reserved for the column headings. */
const headHeight = 30;
/** The space below a proposer for its name and status, which takes up to three lines on a phone and two elsewhere. */
const captionHeight = 63;

/**
 * Lays out proposers, acceptors and disks in three columns that fill the container. The view box has the container's
 * aspect ratio and at least the size that the nodes need, so a small container scales the diagram down.
 */
export function geometryOf(size: Size, generals: number, acceptors: number, hasSets: boolean): Geometry {
  const isNarrow = size.width < narrowBelowPx;
  const [widthMin, rowMin, radius, diskWidthMin] = isNarrow ? [368, 63, 17, 128] : [780, 76, 26, 240];
  const setMargin = hasSets ? 24 : 0;
  const heightMin = headHeight + 2 * setMargin + rowMin * Math.max(acceptors, 1.6 * generals, 4);
  const scale = Math.min(size.width / widthMin, size.height / heightMin, 1.6);
  const [width, height] = [size.width / scale, size.height / scale];
  const layoutColumn = (count: number, x: number, margin: number) => {
    const row = (height - headHeight - 2 * margin) / count;
    return Array.from({ length: count }, (_, index) => ({ x, y: headHeight + margin + row * (index + 0.5) }));
  };
  // Proposers sit a little higher, because their name and status are written below them.
  const lift = generals === 1 ? 0 : radius + Math.max(0, captionHeight - (height - headHeight) / generals / 2);
  const diskWidth = diskWidthMin + Math.min(48, 0.5 * (width - widthMin));
  const diskX = width - diskWidth - (isNarrow ? 6 : 20);
  return {
    width,
    height,
    containerHeightMin: Math.ceil(heightMin * (isNarrow ? 0.96 : 0.91)),
    isNarrow,
    radius,
    clearance: radius + (isNarrow ? (hasSets ? 10 : 3) : 14),
    generals: layoutColumn(generals, isNarrow ? 38 : 96, 0).map(({ x, y }) => ({ x, y: y - lift })),
    acceptors: layoutColumn(acceptors, diskX - radius - (isNarrow ? 18 : 32), setMargin),
    disk: { x: diskX, width: diskWidth, height: (height - headHeight - 2 * setMargin) / acceptors - 4 },
  };
}

/** The areas that messages must leave free: the proposers with their captions, the headings and the legend. */
export function obstaclesOf({ generals, width, height, radius, isNarrow }: Geometry): readonly Box[] {
  const band = (y: number, halfHeight: number): Box => ({ x: width / 2, y, halfWidth: width / 2, halfHeight });
  return [
    ...generals.flatMap(({ x, y }) => [
      { x, y, halfWidth: radius + 6, halfHeight: radius + 6 },
      { x, y: y + radius + captionHeight / 2, halfWidth: x - 4, halfHeight: captionHeight / 2 },
    ]),
    band(0, headHeight - 4),
    ...(isNarrow ? [] : [band(height, 22)]),
  ];
}
