import type { JSX } from "preact";
import { listBranches } from "../../run/index.ts";
import { showToast } from "../../ui/announce.ts";
import { Button } from "../../ui/controls.tsx";
import type { Page } from "../page.ts";
import { seedMax, parseSeed } from "../next-actions.ts";
import { speeds } from "../player.ts";
import { labels } from "../labels.ts";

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
  const { session, commands, player } = page;
  const at = session.path.value.length;
  const atStart = at === 1 ? labels.reasons.atStart : undefined;
  const atEnd = at === session.branch.value.length ? labels.reasons.atEnd : undefined;
  const isPlaying = player.playing.value.kind === "branch";
  return (
    <section class="timeline" aria-label={labels.timeline}>
      <div class="timeline-group">
        <Button label="←" name={labels.previousEvent} reason={atStart} onPress={() => commands.moveCursor(-1)} />
        <Button
          label={isPlaying ? labels.pause : labels.play}
          reason={isPlaying ? undefined : atEnd}
          onPress={() => player.toggle({ kind: "branch" })}
        />
        <Button label="→" name={labels.nextEvent} reason={atEnd} onPress={() => commands.moveCursor(1)} />
      </div>
      <Scrubber page={page} />
    </section>
  );
}

function NavigationButtons({ page }: { readonly page: Page }): JSX.Element {
  const { session, commands, player } = page;
  const at = session.path.value.length - 1;
  const last = session.branch.value.length - 1;
  const atStart = at === 0 ? labels.reasons.atStart : undefined;
  const atEnd = at === last ? labels.reasons.atEnd : undefined;
  const isPlaying = player.playing.value.kind === "branch";
  return (
    <div class="timeline-group">
      <Button label={labels.toStart} reason={atStart} onPress={() => commands.moveCursor(-Infinity)} />
      <Button label={labels.back} reason={atStart} onPress={() => commands.moveCursor(-1)} />
      <Button
        label={isPlaying ? labels.pause : labels.play}
        reason={isPlaying ? undefined : atEnd}
        onPress={() => player.toggle({ kind: "branch" })}
      />
      <Button label={labels.forward} reason={atEnd} onPress={() => commands.moveCursor(1)} />
      <Button label={labels.toEnd} reason={atEnd} onPress={() => commands.moveCursor(Infinity)} />
    </div>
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
        onInput={(event) => commands.jump(branchIds[Number(event.currentTarget.value)] ?? 0)}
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
    <label class="field">
      {labels.branch}
      <select value={current} onChange={(event) => commands.jump(Number(event.currentTarget.value))}>
        {all.map(({ leaf }, index) => (
          <option key={leaf} value={leaf}>
            {labels.branchName(index + 1, session.depthOf(leaf))}
          </option>
        ))}
      </select>
    </label>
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
      <label class="field">
        {labels.speed}
        <select
          value={player.speed.value}
          onChange={(event) => (player.speed.value = Number(event.currentTarget.value))}
        >
          {speeds.map((speed) => (
            <option key={speed} value={speed}>
              {labels.perSecond(speed)}
            </option>
          ))}
        </select>
      </label>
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

/** The phone toolbar: controls for the selected general and the timeline. */
export function PhoneBar({ page }: { readonly page: Page }): JSX.Element {
  const { session, commands } = page;
  const { generals } = session.world.value;
  const selected = session.selected.value;
  const phase = generals[selected]?.phase;
  const isRunning = phase === "ready" || phase === "waiting";
  const at = session.path.value.length - 1;
  const isEnd = at === session.branch.value.length - 1;
  return (
    <section class={`phone-bar general-${selected}`} aria-label={labels.phoneBar}>
      <label class="field">
        <span class="visually-hidden">{labels.general}</span>
        <select value={selected} onChange={(event) => page.select(Number(event.currentTarget.value))}>
          {generals.map(({ name }, index) => (
            <option key={name} value={index}>
              {name}
            </option>
          ))}
        </select>
      </label>
      {isRunning ? (
        <>
          <Button
            kind={phase === "ready" ? "primary" : "plain"}
            label={labels.step}
            reason={phase === "ready" ? undefined : labels.reasons.waits}
            onPress={() => commands.step(selected)}
          />
          <Button
            label={labels.toNextMessage}
            reason={phase === "ready" ? undefined : labels.reasons.waits}
            onPress={() => commands.toNextMessage(selected)}
          />
        </>
      ) : (
        <Button
          kind="primary"
          label={labels.start}
          reason={phase === "crashed" ? labels.reasons.crashed : undefined}
          onPress={() => commands.start(selected)}
        />
      )}
      <span class="phone-time">
        <Button
          label="←"
          name={labels.back}
          reason={at === 0 ? labels.reasons.atStart : undefined}
          onPress={() => commands.moveCursor(-1)}
        />
        <Button
          label="→"
          name={labels.forward}
          reason={isEnd ? labels.reasons.atEnd : undefined}
          onPress={() => commands.moveCursor(1)}
        />
      </span>
    </section>
  );
}
