import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { fieldsOf } from "../../language/index.ts";
import { ringPath } from "../../ui/rings.ts";
import { useSize } from "../../ui/use-size.ts";
import { type World, agreementVerb } from "../../world/index.ts";
import type { Page } from "../page.ts";
import { recentEvents } from "../panels/StageView.tsx";
import { agreementsOf, memberSets } from "../panels/stage-layout.ts";
import { labels } from "../labels.ts";
import { Messages } from "./Messages.tsx";
import { AcceptorNodes, ProposerNodes } from "./Nodes.tsx";
import { type Geometry, geometryOf } from "./geometry.ts";

interface DiagramProps {
  readonly page: Page;
  /** Whether any message can be selected, and not only the one that the lesson asks for. */
  readonly isFree: boolean;
}

/** The diagram of a lesson. It fills its container and highlights the target of the next action. */
export function Diagram({ page, isFree }: DiagramProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame, { width: 880, height: 560 });
  const world = page.session.world.value;
  const sets = newestMemberSets(world);
  const geometry = geometryOf(size, world.generals.length, world.acceptors.length, sets.length > 0);
  return (
    <div ref={frame} class="diagram-frame" style={{ minHeight: `${geometry.containerHeightMin}px` }}>
      <svg
        viewBox={`0 0 ${geometry.width} ${geometry.height}`}
        class={`diagram-drawing ${geometry.isNarrow ? "is-narrow" : ""}`}
        role="img"
        aria-label={labels.diagramLabel(world.generals.length, world.acceptors.length, world.network.length)}
      >
        <Headings geometry={geometry} />
        <Legend geometry={geometry} />
        <MemberSets world={world} geometry={geometry} sets={sets} />
        <Links page={page} geometry={geometry} />
        <Messages page={page} geometry={geometry} isFree={isFree}>
          <ProposerNodes page={page} geometry={geometry} />
          <AcceptorNodes page={page} geometry={geometry} />
        </Messages>
      </svg>
    </div>
  );
}

/** The acceptor sets of the highest epoch that any proposer knows. */
function newestMemberSets({ generals }: World): readonly (readonly string[])[] {
  const epochs = generals.map(({ memory }) => Number(fieldsOf(fieldsOf(memory)["members"])["epoch"] ?? 0));
  return memberSets(generals[epochs.indexOf(Math.max(...epochs))]?.memory);
}

function Headings({ geometry: { generals, acceptors, disk } }: { readonly geometry: Geometry }): JSX.Element {
  return (
    <g class="diagram-headings">
      <text x={generals[0]?.x} y="22">
        {labels.proposers}
      </text>
      <text x={acceptors[0]?.x} y="22">
        {labels.acceptors}
      </text>
      <text x={disk.x + disk.width / 2} y="22">
        {labels.onDisk}
      </text>
    </g>
  );
}

function Legend({ geometry }: { readonly geometry: Geometry }): JSX.Element {
  return (
    <g class="diagram-legend" transform={`translate(200 ${geometry.height - 14})`}>
      <rect y="-1.25" width="18" height="2.5" />
      <text x="24" dy="0.35em">
        {labels.legend.quorum}
      </text>
      <circle cx="96" r="4" opacity="0.6" />
      <text x="106" dy="0.35em">
        {labels.legend.late}
      </text>
    </g>
  );
}

interface SetsProps {
  readonly world: World;
  readonly geometry: Geometry;
  readonly sets: readonly (readonly string[])[];
}

/** An outline around each acceptor set. The first label is above its outline and the second below. */
function MemberSets({ world, geometry, sets }: SetsProps): JSX.Element {
  const step = geometry.isNarrow ? 4 : 6;
  const outlineOffset = (index: number) => geometry.radius + step * (2.75 + index);
  return (
    <g>
      {sets.map((set, index) => {
        const around = geometry.acceptors.filter((_, at) => set.includes(world.acceptors[at]?.name ?? ""));
        const [top, bottom] = [around[0], around.at(-1)];
        if (top === undefined || bottom === undefined) return null;
        return (
          <g key={index} class={`ring-set ring-set-${index}`}>
            <path d={ringPath(around, outlineOffset(index))} />
            <text
              x={top.x}
              y={index === 0 ? top.y - outlineOffset(sets.length - 1) - 5 : bottom.y + outlineOffset(index) + 10}
            >
              {sets.length > 1 ? labels.sets[index] : labels.members}
            </text>
          </g>
        );
      })}
    </g>
  );
}

/** A line from each proposer to each acceptor. It takes the proposer's color once the acceptor has agreed. */
function Links({ page, geometry }: { readonly page: Page; readonly geometry: Geometry }): JSX.Element {
  const world = page.session.world.value;
  // The quorum of a finished proposer is shown only until the lesson turns to another one.
  const agreements = agreementsOf(world, recentEvents(page)).filter(
    ({ general }) => world.generals[general]?.phase !== "ended" || general === page.session.selected.value,
  );
  return (
    <g>
      {geometry.generals.flatMap((from, general) =>
        geometry.acceptors.map((to, acceptor) => {
          const line = <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} />;
          const name = world.acceptors[acceptor]?.name ?? "";
          const agreement = agreements.find((each) => each.general === general && each.names.includes(name));
          const state = agreement === undefined ? "" : agreement.isQuorum ? "is-agreed is-quorum" : "is-agreed";
          return (
            <g key={`${general} ${acceptor}`} class={`diagram-link general-${general} ${state}`}>
              {agreement !== undefined && (
                <title>
                  {(agreement.isQuorum ? labels.ringQuorum : labels.ringSoFar)(
                    world.generals[general]?.name ?? "",
                    agreementVerb(agreement.handler),
                    labels.list(agreement.names),
                  )}
                </title>
              )}
              {line}
              {agreement !== undefined && (
                <circle cx={to.x} cy={to.y} r={geometry.radius + (geometry.isNarrow ? 3 : 4) * (general + 1)} />
              )}
            </g>
          );
        }),
      )}
    </g>
  );
}
