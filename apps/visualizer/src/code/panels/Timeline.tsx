import type { JSX } from "preact";
import { listBranches } from "../../run/index.ts";
import { showToast } from "../../ui/announce.ts";
import { Button, Select, type ButtonProps } from "../../ui/controls.tsx";
import type { Page } from "../page.ts";
import { seedMax, parseSeed } from "../next-actions.ts";
import { speeds } from "../player.ts";
import { labels } from "../labels.ts";
import { disabledReasonsOf } from "../disabled-reasons.ts";

/** The navigation and playback controls. */
export function Timeline({ page }: { readonly page: Page }): JSX.Element {
  return (
    <section class="timeline" aria-label={labels.timeline} data-tab="time">
      <NavigationButtons page={page} />
      <Scrubber page={page} />
      <BranchSelector page={page} />
      <RandomRunControls page={page} />
    </section>
  );
}

/** The part of the timeline that replays a recorded run. */
export function Playback({ page }: { readonly page: Page }): JSX.Element {
  return (
    <section class="timeline" aria-label={labels.timeline}>
      <div class="timeline-group">
        <MoveButton page={page} offset={-1} label="←" name={labels.previousEvent} />
        <PlayButton page={page} />
        <MoveButton page={page} offset={1} label="→" name={labels.nextEvent} />
      </div>
      <Scrubber page={page} />
    </section>
  );
}

function NavigationButtons({ page }: { readonly page: Page }): JSX.Element {
  return (
    <div class="timeline-group">
      <MoveButton page={page} offset={-Infinity} label={labels.toStart} />
      <MoveButton page={page} offset={-1} label={labels.back} />
      <PlayButton page={page} />
      <MoveButton page={page} offset={1} label={labels.forward} />
      <MoveButton page={page} offset={Infinity} label={labels.toEnd} />
    </div>
  );
}

/** The reason why the cursor cannot move in the direction of `offset`; undefined if it can. */
function moveDisabledReason({ session }: Page, offset: number): string | undefined {
  const { length } = session.path.value;
  if (offset < 0) return length === 1 ? labels.reasons.atStart : undefined;
  return length === session.branch.value.length ? labels.reasons.atEnd : undefined;
}

interface MoveButtonProps extends Pick<ButtonProps, "label" | "name"> {
  readonly page: Page;
  readonly offset: number;
}

function MoveButton({ page, offset, ...names }: MoveButtonProps): JSX.Element {
  return (
    <Button
      {...names}
      repeats
      reason={moveDisabledReason(page, offset)}
      onPress={() => page.commands.moveCursor(offset)}
    />
  );
}

function PlayButton({ page }: { readonly page: Page }): JSX.Element {
  const isPlaying = page.player.playing.value.kind === "branch";
  return (
    <Button
      label={isPlaying ? labels.pause : labels.play}
      reason={isPlaying ? undefined : moveDisabledReason(page, 1)}
      onPress={() => page.player.toggle({ kind: "branch" })}
    />
  );
}

function Scrubber({ page }: { readonly page: Page }): JSX.Element {
  const { session, commands } = page;
  const at = session.path.value.length - 1;
  const branchIds = session.branch.value;
  return (
    <label class="timeline-scrub">
      <span class="visually-hidden">{labels.moment}</span>
      <input
        type="range"
        min="0"
        max={branchIds.length - 1}
        value={at}
        aria-valuetext={labels.momentOf(at, branchIds.length - 1)}
        onInput={(event) => commands.jumpToStep(branchIds[Number(event.currentTarget.value)] ?? 0)}
      />
      <span class="timeline-count">{labels.momentOf(at, branchIds.length - 1)}</span>
    </label>
  );
}

function BranchSelector({ page }: { readonly page: Page }): JSX.Element | null {
  const { session, commands } = page;
  const all = listBranches(session.run.value);
  if (all.length < 2) return null;
  const current = all.find(({ isCurrent }) => isCurrent)?.leaf;
  return (
    <Select
      label={labels.branch}
      value={current}
      values={all.map(({ leaf }) => leaf)}
      textOf={(leaf, index) => labels.branchName(index + 1, session.depthOf(leaf))}
      onValue={(leaf) => commands.jumpToStep(leaf)}
    />
  );
}

function RandomRunControls({ page }: { readonly page: Page }): JSX.Element {
  const { player } = page;
  const isRunning = player.playing.value.kind === "all";
  return (
    <div class="timeline-group">
      <Button
        label={isRunning ? labels.autoStop : labels.runForMe}
        title={labels.runForMeTitle}
        onPress={() => player.toggle({ kind: "all" })}
      />
      <Button
        label={player.playing.value.kind === "end" ? labels.stop : labels.toTheEnd}
        onPress={() => player.runToEnd()}
      />
      <label class="field">
        {labels.seed}
        <input
          type="number"
          class="seed"
          min="0"
          max={seedMax}
          value={player.seed.value}
          onChange={({ currentTarget }) => {
            const seed = parseSeed(currentTarget.value);
            if (seed === undefined) showToast(labels.seedRange(currentTarget.value));
            else player.seed.value = seed;
            currentTarget.value = String(player.seed.peek());
          }}
        />
      </label>
      <Select
        label={labels.speed}
        value={player.speed.value}
        values={speeds}
        textOf={labels.perSecond}
        onValue={(speed) => (player.speed.value = speed)}
      />
      <label class="field">
        <input
          type="checkbox"
          checked={player.hasFaults.value}
          onChange={(event) => (player.hasFaults.value = event.currentTarget.checked)}
        />
        {labels.faults}
      </label>
    </div>
  );
}

/** The phone toolbar: controls for the selected client and the timeline. */
export function PhoneBar({ page }: { readonly page: Page }): JSX.Element {
  const { session, commands } = page;
  const { generals } = session.world.value;
  const selected = session.selected.value;
  const phase = generals[selected]?.phase;
  const isRunning = phase === "ready" || phase === "waiting";
  const reasons = disabledReasonsOf(generals[selected]);
  return (
    <section class={`phone-bar general-${selected}`} aria-label={labels.phoneBar}>
      <Select
        label={labels.general}
        isLabelHidden
        value={selected}
        values={[...generals.keys()]}
        textOf={(index) => generals[index]?.name ?? ""}
        onValue={(index) => page.selectClient(index)}
      />
      {isRunning ? (
        <>
          <Button
            kind={phase === "ready" ? "primary" : "plain"}
            label={labels.step}
            repeats
            reason={reasons.step}
            onPress={() => commands.step(selected)}
          />
          <Button
            label={labels.toNextMessage}
            repeats
            reason={reasons.step}
            onPress={() => commands.toNextMessage(selected)}
          />
        </>
      ) : (
        <Button kind="primary" label={labels.start} reason={reasons.start} onPress={() => commands.start(selected)} />
      )}
      <span class="phone-time">
        <MoveButton page={page} offset={-1} label="←" name={labels.back} />
        <MoveButton page={page} offset={1} label="→" name={labels.forward} />
      </span>
    </section>
  );
}
