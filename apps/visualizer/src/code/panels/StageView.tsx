import type { JSX } from "preact";
import { Panel } from "../../ui/controls.tsx";
import { labelPosition, ringPath } from "../../ui/rings.ts";
import { type WorldEvent, type Message, type World, agreementVerb } from "../../world/index.ts";
import { type Value, describeValue, fieldsOf } from "../../language/index.ts";
import { ballotOwner, isRejection, messageName } from "../describe.ts";
import { isLate, ownerOfMessage } from "./Network.tsx";
import type { Page } from "../page.ts";
import {
  type Agreement,
  type PlacedMessage,
  type Layout,
  agreementsOf,
  memberSets,
  layoutMessages,
  layoutProcesses,
  stageWidth,
} from "./stage-layout.ts";
import { type Cell, buildAcceptorViews, initialLetterOf } from "./views.ts";
import { labels } from "../labels.ts";

/** The maximum number of steps searched backwards for a proposer's last quorum. */
const recentMax = 300;
/** The x coordinate of the text beside the acceptors. */
const slotX = 318;
const ringGaps = [22, 25.5, 29];
const setGaps = [33, 38];

/**
 * Draws proposers on the left, acceptors on the right, in-flight messages, and rings around the acceptors that agree.
 */
export function StageView({ page }: { readonly page: Page }): JSX.Element {
  const { session } = page;
  const world = session.world.value;
  const sets = memberSets(world.generals[session.selected.value]?.memory);
  const hasRings = world.generals.some(({ memory }) => memberSets(memory).length > 0);
  const places = layoutProcesses(world.generals.length, world.acceptors.length, hasRings);
  const placed = layoutMessages(world, places);
  return (
    <Panel label={labels.stage} tab="network" class="stage">
      <svg
        viewBox={`0 0 ${stageWidth} ${places.height}`}
        preserveAspectRatio="xMidYMin"
        class="stage-drawing"
        role="img"
        aria-label={labels.stageLabel(world.generals.length, world.acceptors.length, world.network.length)}
      >
        {sets.map((set, index) => (
          <MemberRing key={index} world={world} places={places} set={set} index={index} isJoint={sets.length > 1} />
        ))}
        {agreementsOf(world, recentEvents(page)).map((agreement) => (
          <AgreementRing key={agreement.general} world={world} places={places} agreement={agreement} />
        ))}
        <Links places={places} />
        {placed.map((each) => (
          <MessagePath key={each.message.id} page={page} placed={each} />
        ))}
        {placed.map((each) => (
          <MessageDot key={each.message.id} page={page} placed={each} />
        ))}
        <Generals page={page} places={places} />
        <AcceptorDots page={page} places={places} />
      </svg>
      <ChosenValues page={page} />
    </Panel>
  );
}

interface ChosenProps {
  readonly page: Page;
  /** Selects the short form, which omits the ballot and the acceptors, and formats its values. */
  readonly describe?: (value: Value) => string;
}

/** Shows the chosen value of each key and, in the missile launch example, an icon once the launch is chosen. */
export function ChosenValues({ page, describe }: ChosenProps): JSX.Element {
  const chosen = page.chosen.value.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const isLaunched = chosen.some(({ value }) => fieldsOf(value)["launched"] === true);
  return (
    <div class="stage-chosen">
      {isLaunched && (
        <p class="launch">
          <svg viewBox="0 0 20 32" aria-hidden="true">
            <path d="M10 1c5 5 6 11 5 18l4 5v4l-5-3h-8l-5 3v-4l4-5C4 12 5 6 10 1z" />
          </svg>
          {labels.launched}
        </p>
      )}
      {chosen.length === 0 && <p class="muted">{labels.nothingChosen}</p>}
      {chosen.map(({ key, value, ballot, names }) => (
        <p key={key}>
          {describe === undefined
            ? labels.chosenNow(key, describeValue(value, 160), ballot, labels.list(names))
            : labels.chosenBriefly(chosen.length > 1 ? key : undefined, describe(value))}
        </p>
      ))}
    </div>
  );
}

/** Yields the events of the most recent steps, newest first. */
export function* recentEvents({ session }: Page): Generator<readonly WorldEvent[]> {
  const { run, replayCache } = session.loaded.value;
  const path = session.path.value;
  for (let index = path.length - 1; index >= Math.max(0, path.length - recentMax); index--) {
    yield replayCache.eventsAt(run, path[index] ?? 0);
  }
}

function Links({ places }: { readonly places: Layout }): JSX.Element {
  return (
    <g class="ways">
      {places.generals.flatMap((general, from) =>
        places.acceptors.map((acceptor, to) => (
          <line key={`${from} ${to}`} x1={general.x} y1={general.y} x2={acceptor.x} y2={acceptor.y} />
        )),
      )}
    </g>
  );
}

function acceptorPositions(world: World, places: Layout, names: readonly string[]) {
  return places.acceptors.filter((_, index) => names.includes(world.acceptors[index]?.name ?? ""));
}

interface RingProps {
  readonly world: World;
  readonly places: Layout;
}

function MemberRing(
  props: RingProps & { readonly set: readonly string[]; readonly index: number; readonly isJoint: boolean },
) {
  const { world, places, set, index, isJoint } = props;
  const around = acceptorPositions(world, places, set);
  const gap = setGaps[index] ?? 38;
  const label = isJoint ? (labels.sets[index] ?? "") : labels.members;
  // Both rings usually start at the same acceptors, so one label goes above them and the other below.
  const lowest = around.reduce((low, place) => (place.y > low.y ? place : low), around[0] ?? { x: 0, y: 0 });
  const at =
    index === 0
      ? labelPosition(around, (isJoint ? Math.max(...setGaps) : gap) + 5)
      : { x: lowest.x, y: lowest.y + gap + 15 };
  return (
    <g class={`ring-set ring-set-${index}`}>
      <path d={ringPath(around, gap)} />
      <text x={at.x} y={at.y}>
        {label}
      </text>
    </g>
  );
}

function AgreementRing({ world, places, agreement }: RingProps & { readonly agreement: Agreement }): JSX.Element {
  const { general, handler, names, isQuorum } = agreement;
  const around = acceptorPositions(world, places, names);
  const name = world.generals[general]?.name ?? "";
  return (
    <path
      class={`ring general-${general} ${isQuorum ? "is-quorum" : ""}`}
      d={ringPath(around, ringGaps[general] ?? 29)}
    >
      <title>
        {(isQuorum ? labels.ringQuorum : labels.ringSoFar)(name, agreementVerb(handler), labels.list(names))}
      </title>
    </path>
  );
}

function Generals({ page, places }: { readonly page: Page; readonly places: Layout }): JSX.Element {
  const { session } = page;
  return (
    <g>
      {session.world.value.generals.map(({ name, phase }, index) => {
        const { x, y } = places.generals[index] ?? { x: 0, y: 0 };
        const isSelected = session.selected.value === index;
        return (
          <g
            key={name}
            class={`node node-general general-${index} is-${phase} ${isSelected ? "is-selected" : ""}`}
            onClick={() => page.selectClient(index)}
          >
            <title>{name}</title>
            <rect x={x - 18} y={y - 18} width="36" height="36" rx="7" />
            <text class="node-letter" x={x} y={y + 6}>
              {initialLetterOf(name)}
            </text>
            <text class="node-name" x={x} y={y + 33}>
              {name}
            </text>
          </g>
        );
      })}
    </g>
  );
}

function AcceptorDots({ page, places }: { readonly page: Page; readonly places: Layout }): JSX.Element {
  const { session } = page;
  const world = session.world.value;
  return (
    <g>
      {buildAcceptorViews(world, session.before.value).map(({ name, isUp, slots }, index) => {
        const { x, y } = places.acceptors[index] ?? { x: 0, y: 0 };
        const slot = slots.find((each) => each.kind === "slot");
        return (
          <g key={name} class={`node node-acceptor ${isUp ? "" : "is-down"}`}>
            <circle cx={x} cy={y} r="17" />
            <text class="node-letter" x={x} y={y + 5}>
              {name}
            </text>
            {isUp || <path class="node-cross" d={`M${x - 13} ${y - 13}l26 26m0-26l-26 26`} />}
            {slot !== undefined && (
              <text class="node-slot" x={slotX} y={y - 3}>
                <SlotLine label={labels.promised} cell={slot.promised} page={page} dy={0} />
                <SlotLine label={labels.accepted} cell={slot.accepted} page={page} dy={15} />
              </text>
            )}
          </g>
        );
      })}
    </g>
  );
}

interface SlotLineProps {
  readonly label: string;
  readonly cell: Cell;
  readonly page: Page;
  readonly dy: number;
}

function SlotLine({ label, cell, page, dy }: SlotLineProps): JSX.Element {
  const owner = cell.ballot === undefined ? undefined : ballotOwner(cell.ballot, page.session.owners.value);
  return (
    <tspan x={slotX} dy={dy} class={cell.isChanged ? "is-changed" : ""}>
      {label.toLowerCase()} <tspan class={owner === undefined ? "" : `ballot-${owner}`}>{cell.text}</tspan>
    </tspan>
  );
}

/** The path that a message has travelled, drawn beneath all messages. */
function MessagePath({ page, placed }: { readonly page: Page; readonly placed: PlacedMessage }): JSX.Element {
  const { message, from, at } = placed;
  return <line class={dotClass(page, message)} x1={from.x} y1={from.y} x2={at.x} y2={at.y} />;
}

function dotClass({ session }: Page, message: Message): string {
  const world = session.world.value;
  const owner = ownerOfMessage(message, world, session.owners.value);
  const isSelected = session.message.value?.id === message.id;
  return [
    `dot dot-${message.kind} general-${owner ?? 0}`,
    isSelected ? "is-selected" : "",
    isRejection(message) ? "is-refusal" : "",
    isLate(message, world) ? "is-late" : "",
  ].join(" ");
}

/** A click selects the message, and a second click delivers it. */
function MessageDot({ page, placed }: { readonly page: Page; readonly placed: PlacedMessage }): JSX.Element {
  const { session, commands } = page;
  const { message, at, label, half } = placed;
  const onClick = () => {
    if (session.messageId.peek() === message.id) commands.applyToMessage("deliver", message.id);
    else session.messageId.value = message.id;
  };
  return (
    <g class={dotClass(page, message)} onClick={onClick}>
      <title>{`${messageName(message, session.world.value.network)}. ${labels.dotHint}`}</title>
      <rect x={at.x - half} y={at.y - 9} width={2 * half} height="18" rx="9" />
      <text x={at.x} y={at.y + 4}>
        {label}
      </text>
    </g>
  );
}
