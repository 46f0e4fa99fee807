import type { ComponentChildren, JSX } from "preact";
import { type Message, summarizeMessage, messageTitle } from "../../world/index.ts";
import { isRejection, messageName } from "../describe.ts";
import type { Page } from "../page.ts";
import { isLate, ownerOfMessage } from "../panels/Network.tsx";
import { type PlacedMessage, abbreviationOf, layoutMessages } from "../panels/stage-layout.ts";
import { labels } from "../labels.ts";
import { type Geometry, obstaclesOf } from "./geometry.ts";

/** The width of the highlight around the target of the next action. */
const haloWidth = 5;

interface Props {
  readonly page: Page;
  readonly geometry: Geometry;
  readonly isFree: boolean;
  /** The nodes, which are drawn above the arrows and below the labels. */
  readonly children: ComponentChildren;
}

/** The messages in flight. Late messages shrink to dots, so that they do not hide the ones that matter. */
export function Messages({ page, geometry, isFree, children }: Props): JSX.Element {
  const { session, commands, lessonProgress } = page;
  const world = session.world.value;
  const hint = lessonProgress.hint.value;
  const target = hint?.kind === "message" ? world.network.find((each) => messageTitle(each) === hint.title) : undefined;
  const selected = isFree ? session.message.value : undefined;
  const isDrawnAsDot = (message: Message) => message !== target && message !== selected && isLate(message, world);
  // On a narrow screen, full names fit only if there are few proposers.
  const isAbbreviated = (message: Message) =>
    geometry.isNarrow && (fullName(message).length > 12 || world.generals.length > (message === target ? 2 : 1));
  const network = world.network.toSorted((a, b) => Number(isDrawnAsDot(a)) - Number(isDrawnAsDot(b)));
  const height = geometry.isNarrow ? 20 : 26;
  const placed = layoutMessages({ ...world, network }, geometry, {
    labelOf: (message) => (isDrawnAsDot(message) ? "" : labelOf(message, isAbbreviated(message))),
    halfWidthOf: (label) => (label === "" ? 5 : geometry.isNarrow ? 8 + 3.4 * label.length : 12 + 3.9 * label.length),
    height,
    clearance: geometry.clearance,
    haloOf: (message) => (message === target ? haloWidth : 0),
    obstacles: obstaclesOf(geometry),
  });
  const cssClassOf = (message: Message) =>
    [
      `diagram-message is-${message.kind} general-${ownerOfMessage(message, world, session.owners.value) ?? 0}`,
      isRejection(message) ? "is-refusal" : "",
      message === target ? "is-target" : "",
      message === selected ? "is-selected" : "",
      isFree ? "is-free" : "",
    ].join(" ");
  const onMessageClick = (message: Message) => {
    if (message === target) page.performNextAction();
    else if (message === selected) commands.applyToMessage("deliver", message.id);
    else if (isFree) session.messageId.value = message.id;
  };
  // Later elements are drawn on top: dots first, the target last.
  const zOrderOf = ({ message }: PlacedMessage) => (message === target ? 2 : isDrawnAsDot(message) ? 0 : 1);
  return (
    <>
      <g>
        {placed
          .filter(({ label }) => label !== "")
          .map(({ message, from, at }) => (
            <line key={message.id} class={cssClassOf(message)} x1={from.x} y1={from.y} x2={at.x} y2={at.y} />
          ))}
      </g>
      {children}
      <g>
        {placed
          .toSorted((a, b) => zOrderOf(a) - zOrderOf(b))
          .map((each) => (
            <g key={each.message.id} class={cssClassOf(each.message)} onClick={() => onMessageClick(each.message)}>
              <title>
                {messageName(each.message, world.network)}
                {isDrawnAsDot(each.message) ? ` (${labels.legend.late})` : ""}
              </title>
              <Label placed={each} height={height} isTarget={each.message === target} />
            </g>
          ))}
      </g>
    </>
  );
}

function fullName(message: Message): string {
  return isRejection(message)
    ? labels.refused
    : summarizeMessage(message).replace(/^answer to (.*)/, `$1: ${labels.ok}`);
}

function labelOf(message: Message, isAbbreviated: boolean): string {
  const name = isAbbreviated ? abbreviationOf(message) : fullName(message);
  return message.kind === "request" ? `${name} ›` : `‹ ${name}`;
}

interface LabelProps {
  readonly placed: PlacedMessage;
  readonly height: number;
  readonly isTarget: boolean;
}

function Label({ placed: { at, from, label, half }, height, isTarget }: LabelProps): JSX.Element {
  const style = { "--from": `translate(${from.x}px, ${from.y}px)`, transform: `translate(${at.x}px, ${at.y}px)` };
  if (label === "") return <circle class="diagram-moving" style={style} r={half - 1} />;
  const labelBounds = (margin: number) => ({
    x: -half - margin,
    y: -height / 2 - margin,
    width: 2 * (half + margin),
    height: height + 2 * margin,
    rx: height / 2 + margin,
  });
  return (
    <g class="diagram-moving" style={style}>
      {isTarget && <rect class="diagram-halo" {...labelBounds(haloWidth)} />}
      <rect class="diagram-pill" {...labelBounds(0)} />
      <text dy="0.35em">{label}</text>
    </g>
  );
}
