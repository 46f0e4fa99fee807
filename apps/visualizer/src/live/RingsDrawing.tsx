import type { JSX } from "preact";
import { type Point, pointsOnCircle, ringPath } from "../ui/rings.ts";
import type { Membership } from "./node-api.ts";
import { type MemberRow, describeConfiguration, needsNumbers, quorumSetsOf } from "./views.ts";
import { labels } from "./labels.ts";

const width = 420;
const height = 268;
const centre: Point = { x: width / 2, y: height / 2 };
const radius = 72;
const dotRadius = 15;
/** Different distances keep rings around the same members apart. */
const distances = [24, 34];
/** Names stand outside the rings. */
const nameRadius = radius + 46;

interface RingsDrawingProps {
  readonly membership: Membership;
  readonly rows: readonly MemberRow[];
}

/** Draws the members on a circle, with a ring around each quorum set. A joint configuration has two. */
export function RingsDrawing({ membership, rows }: RingsDrawingProps): JSX.Element {
  const places = rows.length === 1 ? [centre] : pointsOnCircle(rows.length, centre, radius);
  const rings = quorumSetsOf(membership);
  const isNumbered = needsNumbers(rows.map(({ name }) => name));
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
        {rows.map(({ storeId, reach, isFaulty }, index) => {
          const { x, y } = places[index] ?? centre;
          return (
            <g
              key={storeId}
              class={`live-dot ${isFaulty ? "live-faulty" : `live-reach-${reach}`}`}
              transform={`translate(${x} ${y})`}
            >
              <circle r={dotRadius} />
              {isNumbered && <text>{index + 1}</text>}
            </g>
          );
        })}
        {!isNumbered && <Names rows={rows} />}
      </svg>
      <figcaption class="live-legend">
        {rings.map(({ label }, index) => (
          <span key={index}>
            <i class={`live-key live-ring-${index}`} aria-hidden="true" />
            {label}
          </span>
        ))}
        {isNumbered &&
          rows.map(({ storeId, name }, index) => (
            <span key={storeId}>
              <strong>{index + 1}</strong> {name}
            </span>
          ))}
      </figcaption>
    </figure>
  );
}

function Names({ rows }: Pick<RingsDrawingProps, "rows">): JSX.Element {
  const places = pointsOnCircle(rows.length, centre, rows.length === 1 ? nameRadius - radius : nameRadius);
  return (
    <g class="live-names">
      {places.map(({ x, y }, index) => (
        <text
          key={index}
          x={x}
          y={y}
          text-anchor={Math.abs(x - centre.x) < 1 ? "middle" : x < centre.x ? "end" : "start"}
        >
          {rows[index]?.name}
        </text>
      ))}
    </g>
  );
}
