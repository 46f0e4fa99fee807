import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Button, Panel } from "../../ui/controls.tsx";
import { type Message, type World, messageTitle } from "../../world/index.ts";
import { describeBallot, isRejection, messageName, ballotOwner } from "../describe.ts";
import type { Page } from "../page.ts";
import { describeMessage } from "../sentences.ts";
import { labels } from "../labels.ts";

/** Lists the messages in flight. The user can deliver or drop them in any order. */
export function Network({ page }: { readonly page: Page }): JSX.Element {
  const { network } = page.session.world.value;
  const list = useRef<HTMLOListElement>(null);
  const selected = page.session.message.value?.id;
  const hint = page.lessonProgress.hint.value;
  const pressed = useRef<number | undefined>(undefined);
  useEffect(() => {
    // Do not scroll while a mouse button is down: the release would land on another element and lose the click.
    if (selected === undefined || selected !== pressed.current) showRow(list.current);
    pressed.current = undefined;
  }, [selected]);
  useEffect(() => showRow(list.current), [hint]);
  const drag = useDrag(list, (message, position) => page.commands.moveMessageTo(message, position));
  return (
    <Panel label={labels.network} tab="network" class="network" head={<NetworkHead page={page} />}>
      {network.length === 0 ? (
        <p class="empty">{labels.nothingInFlight}</p>
      ) : (
        <ol ref={list} class="messages">
          {network.map((message, position) => (
            <Row
              key={message.id}
              page={page}
              message={message}
              drag={drag}
              position={position}
              onDown={() => (pressed.current = message.id)}
            />
          ))}
        </ol>
      )}
    </Panel>
  );
}

/** Scrolls the list, never the page, to the message that the lesson refers to, or else to the selected one. */
function showRow(list: HTMLElement | null): void {
  const row = list?.querySelector(".message:has(.is-hinted)") ?? list?.querySelector("[aria-current]");
  if (list === null || !(row instanceof HTMLElement)) return;
  const [frame, part] = [list.getBoundingClientRect(), row.getBoundingClientRect()];
  if (part.top < frame.top) list.scrollTop += part.top - frame.top;
  else if (part.bottom > frame.bottom) list.scrollTop += part.bottom - frame.bottom;
}

function NetworkHead({ page }: { readonly page: Page }): JSX.Element {
  const { network } = page.session.world.value;
  const reason = network.length === 0 ? labels.reasons.noMessage : undefined;
  return (
    <>
      <span class="count" title={labels.networkHint}>
        {labels.inFlight(network.length)}
      </span>
      {(["deliver", "lose"] as const).map((kind) => (
        <Button
          key={kind}
          kind="quiet"
          label={labels[`${kind}All`]}
          reason={reason}
          onPress={() => page.commands.applyToAllMessages(kind)}
        />
      ))}
    </>
  );
}

interface RowProps {
  readonly page: Page;
  readonly message: Message;
  readonly position: number;
  readonly drag: Drag;
  readonly onDown: () => void;
}

function Row({ page, message, position, drag, onDown }: RowProps): JSX.Element {
  const { session, commands } = page;
  const world = session.world.value;
  const isSelected = session.message.value?.id === message.id;
  const name = messageName(message, world.network);
  const owner = ownerOfMessage(message, world, session.owners.value);
  const hint = page.lessonProgress.hint.value;
  const isHinted = (label: string) =>
    hint?.kind === "message" && hint.title === messageTitle(message) && hint.press === label;
  const sentence = describeMessage(message);
  const isOver = drag.moving?.position === position;
  const isDragged = drag.moving?.message === message.id;
  return (
    <li
      class={`message ${isSelected ? "is-selected" : ""} ${isOver ? "is-over" : ""} ${isDragged ? "is-dragged" : ""}`}
      aria-label={name}
      aria-current={isSelected ? "true" : undefined}
      onPointerDown={() => {
        onDown();
        session.messageId.value = message.id;
      }}
    >
      <span class="grip" aria-hidden="true" title={labels.networkHint} onPointerDown={drag.start(message.id)}>
        ⠿
      </span>
      <span class="message-text">
        <span
          class={`pill ${owner === undefined ? "" : `pill-${owner}`} ${isRejection(message) ? "pill-refusal" : ""}`}
          title={message.ballot === undefined ? undefined : describeBallot(message.ballot, session.owners.value, world)}
        >
          {messageTitle(message)}
        </span>
        {message.copyOf !== undefined && <span class="tag">{labels.copyOf(message.copyOf)}</span>}
        {isLate(message, world) && (
          <span class="tag">{message.kind === "answer" ? labels.staleAnswer : labels.staleRequest}</span>
        )}
        <span class="message-body" title={sentence}>
          {sentence}
        </span>
      </span>
      <span class="message-buttons">
        {(["deliver", "lose", "duplicate"] as const).map((kind) => (
          <Button
            key={kind}
            label={labels[kind]}
            isHinted={isHinted(labels[kind])}
            name={`${labels[kind]} ${name}`}
            onPress={() => commands.applyToMessage(kind, message.id)}
          />
        ))}
      </span>
    </li>
  );
}

/** The client process that determines a message's colour: the owner of its ballot, or the requester. */
export function ownerOfMessage(message: Message, world: World, owners: readonly number[]): number | undefined {
  const ballot = message.kind === "request" ? message.ballot : undefined;
  const owner = ballot === undefined ? undefined : ballotOwner(ballot, owners);
  if (owner !== undefined) return owner;
  const requester = message.kind === "request" ? message.from : message.to;
  const index = world.generals.findIndex(({ name }) => name === requester);
  return index < 0 ? undefined : index;
}

/** Whether a message belongs to a request that has already completed. */
export function isLate({ kind, to, from, attempt }: Message, { generals }: World): boolean {
  const requester = generals.find(({ name }) => name === (kind === "answer" ? to : from));
  return requester?.pendingRequest?.attempt !== attempt;
}

interface Drag {
  readonly moving: { readonly message: number; readonly position: number } | undefined;
  readonly start: (message: number) => (event: PointerEvent) => void;
}

/** Reorders rows by dragging their handle with a mouse or by touch. The row moves to the position under the pointer. */
function useDrag(
  list: { readonly current: HTMLElement | null },
  onDrop: (message: number, position: number) => void,
): Drag {
  const [moving, setMoving] = useState<Drag["moving"]>(undefined);
  const startDrag = (message: number) => (event: PointerEvent) => {
    const grip = event.currentTarget as HTMLElement;
    event.preventDefault();
    grip.setPointerCapture(event.pointerId);
    let position = rowIndexAt(list.current, event.clientY);
    setMoving({ message, position });
    const onMove = ({ clientY }: PointerEvent) =>
      setMoving({ message, position: (position = rowIndexAt(list.current, clientY)) });
    const endDrag = ({ type }: Event) => {
      grip.removeEventListener("pointermove", onMove);
      grip.removeEventListener("pointerup", endDrag);
      grip.removeEventListener("pointercancel", endDrag);
      setMoving(undefined);
      if (type === "pointerup") onDrop(message, position);
    };
    grip.addEventListener("pointermove", onMove);
    grip.addEventListener("pointerup", endDrag);
    grip.addEventListener("pointercancel", endDrag);
  };
  return { moving, start: startDrag };
}

function rowIndexAt(list: HTMLElement | null, clientY: number): number {
  const rows = [...(list?.children ?? [])];
  const position = rows.findIndex((row) => clientY < row.getBoundingClientRect().bottom);
  return position < 0 ? rows.length - 1 : position;
}
