import type { JSX } from "preact";
import { holdsChosenValue, slotsOf } from "../../world/index.ts";
import { fieldsOf } from "../../language/index.ts";
import { describePhaseBriefly, ballotOwner, lastCallOrDecision } from "../describe.ts";
import type { Page } from "../page.ts";
import { type AcceptorView, type Cell, buildAcceptorViews, initialLetterOf, noValue } from "../panels/views.ts";
import { labels } from "../labels.ts";
import type { Geometry } from "./geometry.ts";
import { summaryOf } from "./summary.ts";

interface Props {
  readonly page: Page;
  readonly geometry: Geometry;
}

/** Draws the proposers, each with its name and status. */
export function ProposerNodes({ page, geometry }: Props): JSX.Element {
  const { compiled, world, history } = page.session;
  const hint = page.lessonProgress.hint.value;
  const { radius } = geometry;
  return (
    <g>
      {world.value.generals.map((general, index) => {
        const { x, y } = geometry.generals[index] ?? { x: 0, y: 0 };
        const isTarget = hint?.kind === "general" && hint.general === general.name;
        const last = lastCallOrDecision(history.value, index);
        const squareAttributes = (half: number) => ({
          x: -half,
          y: -half,
          width: 2 * half,
          height: 2 * half,
          rx: half * 0.4,
        });
        return (
          <g
            key={general.name}
            class={`diagram-proposer general-${index} is-${general.phase} ${isTarget ? "is-target" : ""}`}
            transform={`translate(${x} ${y})`}
            onClick={() => (isTarget ? page.performNextAction() : page.selectClient(index))}
          >
            {isTarget && <rect class="diagram-halo" {...squareAttributes(radius + 6)} />}
            <rect class="diagram-node" {...squareAttributes(radius)} />
            <text class="diagram-letter" dy="0.35em">
              {initialLetterOf(general.name)}
            </text>
            {general.phase === "crashed" && <Cross radius={radius} />}
            <foreignObject x={4 - x} y={radius + 7} width={2 * x - 8} height="96">
              <div class="diagram-caption">
                <strong>{general.name}</strong>
                <span>{describePhaseBriefly(compiled.value, world.value, general, last)}</span>
              </div>
            </foreignObject>
          </g>
        );
      })}
    </g>
  );
}

/** The badge at the corner of a crashed node. */
function Cross({ radius }: { readonly radius: number }): JSX.Element {
  return (
    <g class="diagram-cross" transform={`translate(${0.8 * radius} ${-0.8 * radius}) scale(${radius / 24})`}>
      <circle r="10" />
      <path d="M-4 -4L4 4M4 -4L-4 4" />
    </g>
  );
}

/** The acceptors, each with the contents of its disk. */
export function AcceptorNodes({ page, geometry }: Props): JSX.Element {
  const { world, before } = page.session;
  const hint = page.lessonProgress.hint.value;
  const { radius, disk } = geometry;
  return (
    <g>
      {buildAcceptorViews(world.value, before.value).map((view, index) => {
        const { x, y } = geometry.acceptors[index] ?? { x: 0, y: 0 };
        const isTarget = hint?.kind === "acceptor" && hint.acceptor === view.name;
        return (
          <g key={view.name} class={`diagram-acceptor ${view.isUp ? "" : "is-down"}`}>
            <g
              class={isTarget ? "is-target" : ""}
              transform={`translate(${x} ${y})`}
              onClick={isTarget ? () => page.performNextAction() : undefined}
            >
              {isTarget && <circle class="diagram-halo" r={radius + 6} />}
              <circle class="diagram-node" r={radius} />
              <text class="diagram-letter" dy="0.35em">
                {view.name}
              </text>
              {view.isUp || <Cross radius={radius} />}
            </g>
            <foreignObject x={disk.x} y={y - disk.height / 2} width={disk.width} height={disk.height}>
              <div class="diagram-disk-frame">
                <Disk page={page} view={view} index={index} />
              </div>
            </foreignObject>
          </g>
        );
      })}
    </g>
  );
}

interface DiskProps {
  readonly page: Page;
  readonly view: AcceptorView;
  readonly index: number;
}

/**
 * Draws an acceptor's disk. A single register is shown with its ballots; several are shown by value only, to save
 * space.
 */
function Disk({ page, view, index }: DiskProps): JSX.Element {
  const { acceptors } = page.session.world.value;
  const stored = slotsOf(acceptors[index]?.disk ?? {});
  const slots = view.slots.filter((slot) => slot.kind === "slot").toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const hasManyKeys = acceptors.some(
    ({ disk }) => Object.values(slotsOf(disk)).filter((slot) => "promised" in fieldsOf(slot)).length > 1,
  );
  const epoch = fieldsOf(stored["members"])["epoch"];
  const epochTag = typeof epoch === "number" && <span class="diagram-epoch">{labels.epoch(epoch)}</span>;
  if (slots.length === 0) return <div class="diagram-disk is-empty">{epochTag || labels.emptyDisk}</div>;
  return (
    <div class="diagram-disk">
      {slots.map(({ key, promised, accepted, value }) => {
        const isChosen = holdsChosenValue(page.chosen.value, key, stored[key]);
        return (
          <div key={key}>
            {hasManyKeys || (
              <p class="diagram-ballots">
                <Ballot page={page} label={labels.promised} cell={promised} />
                <Ballot page={page} label={labels.accepted} cell={accepted} />
                {epochTag}
              </p>
            )}
            <p class={`diagram-value ${isChosen ? "is-chosen" : ""} ${value.text === noValue ? "is-empty" : ""}`}>
              {isChosen && "✓ "}
              {hasManyKeys && <b>{key} </b>}
              {value.text === noValue ? labels.noValue : summaryOf(fieldsOf(stored[key])["value"])}
            </p>
          </div>
        );
      })}
    </div>
  );
}

function Ballot({ page, label, cell }: { readonly page: Page; readonly label: string; readonly cell: Cell }) {
  const owner = cell.ballot === undefined ? undefined : ballotOwner(cell.ballot, page.session.owners.value);
  return (
    <span>
      <small>{label.toLowerCase()}</small>
      <b class={`${owner === undefined ? "" : `ballot ballot-${owner}`} ${cell.isChanged ? "is-new" : ""}`}>
        {cell.text}
      </b>
    </span>
  );
}
