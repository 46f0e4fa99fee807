import type { JSX } from "preact";
import { Button, Select } from "../../ui/controls.tsx";
import { type Speed, speeds } from "../controller.ts";
import type { PageState } from "../state.ts";
import { labels } from "../labels.ts";

/** The playback controls: run, step, back, the timeline and the switch that holds frames. */
export function TimePanel({ state }: { readonly state: PageState }): JSX.Element | null {
  const { controller } = state;
  const shown = controller.shown.value;
  if (shown === undefined) return null;
  const { view, last, branches } = shown;
  const { step, mode } = view;
  const isRunning = controller.isRunning.value;
  const atStart = step === 0 ? labels.toStart : undefined;
  return (
    <div class="time" role="group" aria-label={labels.time}>
      <div class="time-buttons">
        <Button
          kind="primary"
          label={isRunning ? labels.pause : labels.run}
          onPress={() => controller.togglePlayback()}
        />
        <Button label={labels.stepBack} repeats reason={atStart} onPress={() => void controller.goTo(step - 1)} />
        <Button label={labels.step} repeats onPress={() => void controller.advance({ kind: "event" })} />
        <Button label={labels.nextArrival} repeats onPress={() => void controller.advance({ kind: "arrival" })} />
        <Button label={labels.untilQuiet} onPress={() => void controller.advance({ kind: "quiet" })} />
        <Button
          label={labels.hold}
          title={labels.holdHint}
          isPressed={mode === "held"}
          onPress={() => void controller.execute({ kind: "network", mode: mode === "held" ? "flow" : "held" })}
        />
        <Select
          label={labels.speed}
          value={controller.speed.value}
          values={Object.keys(speeds) as Speed[]}
          onValue={(speed) => (controller.speed.value = speed)}
        />
      </div>
      <div class="time-line">
        <input
          type="range"
          min={0}
          max={Math.max(1, last)}
          value={step}
          aria-label={labels.timeline}
          aria-valuetext={labels.place(step, last, view.nowMs)}
          onInput={({ currentTarget }) => void controller.goTo(Number(currentTarget.value))}
        />
        <output>{labels.place(step, last, view.nowMs)}</output>
      </div>
      {branches.length > 0 && (
        <ul class="branches" aria-label={labels.branches}>
          {branches.map((branch, index) => (
            <li key={index}>
              <Button
                kind="quiet"
                label={labels.branch(index + 1, branch.last)}
                onPress={() => void controller.switchBranch(branch)}
              />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
