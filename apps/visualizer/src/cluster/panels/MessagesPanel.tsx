import type { FrameView } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import { Button, Panel } from "../../ui/controls.tsx";
import { Badge } from "./Stage.tsx";
import type { PageState, PanelProps } from "../state.ts";
import { describeFrame, frameStyleOf, describeMessage, labels } from "../labels.ts";

/** The maximum number of frames listed. */
const listedMax = 40;

/** Lists the frames in flight. The user can deliver, drop or duplicate them in any order. */
export function MessagesPanel({ state, view }: PanelProps): JSX.Element {
  const { controller } = state;
  const { frames } = view;
  const oldest = frames.find(({ isArriving }) => !isArriving);
  const head = (
    <Button
      label={labels.deliverNext}
      repeats
      reason={oldest === undefined ? labels.noMessages : undefined}
      onPress={() => void (oldest && controller.execute({ kind: "deliver", frame: oldest.id }))}
    />
  );
  return (
    <Panel label={`${labels.messages} (${frames.length})`} tab="messages" head={head}>
      <ul class="frames" aria-label={labels.messages}>
        {frames.length === 0 && <li class="note">{labels.noMessages}</li>}
        {frames.slice(0, listedMax).map((frame) => (
          <FrameRow key={frame.id} frame={frame} state={state} />
        ))}
        {frames.length > listedMax && <li class="note">{labels.moreMessages(frames.length - listedMax)}</li>}
      </ul>
    </Panel>
  );
}

interface FrameRowProps {
  readonly frame: FrameView;
  readonly state: PageState;
}

function FrameRow({ frame, state: { controller, viewState } }: FrameRowProps): JSX.Element {
  const { id, from, to, messages } = frame;
  const isSelected = viewState.frame.value === id;
  return (
    <li class={`frame-row ${isSelected ? "is-selected" : ""}`}>
      <button
        type="button"
        class="frame-words"
        aria-pressed={isSelected ? "true" : "false"}
        onClick={() => (viewState.frame.value = id)}
      >
        <Badge frameStyle={frameStyleOf(frame)} />{" "}
        <b>
          {from} → {to}
        </b>{" "}
        {describeFrame(frame)}
      </button>
      {isSelected && messages.length > 1 && (
        <ul class="frame-messages">
          {messages.map((message, index) => (
            <li key={index}>{describeMessage(message)}</li>
          ))}
        </ul>
      )}
      <span class="buttons">
        {(["deliver", "lose", "duplicate"] as const).map((kind) => (
          <Button
            key={kind}
            label={labels[kind]}
            name={`${labels[kind]} ${from} to ${to}: ${describeFrame(frame)}`}
            onPress={() => void controller.execute({ kind, frame: id })}
          />
        ))}
      </span>
    </li>
  );
}
