import type { JSX } from "preact";
import { type Point, pointsOnCircle, ringPath } from "../ui/rings.ts";
import type { Membership } from "./node-api.ts";
import { type MemberRow, describeConfiguration, quorumSetsOf } from "./views.ts";
import { labels } from "./labels.ts";

const width = 320;
const height = 220;
const centre: Point = { x: width / 2, y: height / 2 };
const radius = 72;
const dotRadius = 15;
/** Different distances keep rings around the same members apart. */
const distances = [24, 36];

interface RingsDrawingProps {
  readonly membership: Membership;
  readonly rows: readonly MemberRow[];
}

/** Draws the members on a circle, with a ring around each quorum set. A joint configuration has two. */
export function RingsDrawing({ membership, rows }: RingsDrawingProps): JSX.Element {
  const places = rows.length === 1 ? [centre] : pointsOnCircle(rows.length, centre, radius);
  const rings = quorumSetsOf(membership);
  return (
    <figure class="live-rings">
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={`${labels.members.drawing} ${describeConfiguration(membership)}`}
      >
        {rings.map(({ stores }, index) => (
          <path
            key={index}
            class={`live-ring live-ring-${index}`}
            d={ringPath(
              places.filter((_, place) => stores.has(rows[place]?.storeId ?? "")),
              distances[index] ?? 0,
            )}
          />
        ))}
        {rows.map(({ storeId, name, reach, isFaulty }, index) => {
          const { x, y } = places[index] ?? centre;
          return (
            <g
              key={storeId}
              class={`live-dot ${isFaulty ? "live-faulty" : `live-reach-${reach}`}`}
              transform={`translate(${x} ${y})`}
            >
              <circle r={dotRadius} />
              <text>{name.length > 5 ? `${name.slice(0, 4)}…` : name}</text>
            </g>
          );
        })}
      </svg>
      <figcaption class="live-legend">
        {rings.map(({ label }, index) => (
          <span key={index}>
            <i class={`live-key live-ring-${index}`} aria-hidden="true" />
            {label}
          </span>
        ))}
      </figcaption>
    </figure>
  );
}
