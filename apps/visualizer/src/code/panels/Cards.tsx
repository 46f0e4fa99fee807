import type { JSX } from "preact";
import { positionOfGeneral } from "../../world/index.ts";
import { Button } from "../../ui/controls.tsx";
import type { Page } from "../page.ts";
import { describePhase } from "../describe.ts";
import { letterOf } from "./views.ts";
import { disabledReasonsOf } from "../disabled-reasons.ts";
import { labels } from "../labels.ts";

/** Shows one card for each general (a client with its own proposer). */
export function Cards({ page }: { readonly page: Page }): JSX.Element {
  const { generals } = page.session.world.value;
  return (
    <div class={`cards cards-${generals.length}`}>
      {generals.map(({ name }, index) => (
        <Card key={name} page={page} index={index} />
      ))}
    </div>
  );
}

function Card({ page, index }: { readonly page: Page; readonly index: number }): JSX.Element | null {
  const { session } = page;
  const [compiled, world] = [session.compiled.value, session.world.value];
  const general = world.generals[index];
  if (general === undefined) return null;
  const position = positionOfGeneral(compiled, general);
  const line = position && labels.lineOf(position.source, position.line);
  const last = session.history.value.findLast(
    (each) => (each.kind === "decided" || each.kind === "called") && each.general === index,
  );
  const isSelected = session.selected.value === index;
  return (
    <section
      class={`card general-${index} ${isSelected ? "is-selected" : ""} is-${general.phase}`}
      aria-label={general.name}
      onPointerDown={() => (session.selected.value = index)}
      onFocusIn={() => (session.selected.value = index)}
    >
      <header class="card-head">
        <span class={`badge badge-${index}`} aria-hidden="true">
          {letterOf(general.name)}
        </span>
        <h2>{general.name}</h2>
        <span class="card-proposer">{labels.proposer(general.proposer)}</span>
      </header>
      <p class="card-phase" title={line}>
        {describePhase(compiled, world, general, last)}
      </p>
      <CardButtons page={page} index={index} />
    </section>
  );
}

/** A general's buttons, the most used first. */
function CardButtons({ page, index }: { readonly page: Page; readonly index: number }): JSX.Element {
  const { commands, player } = page;
  const general = page.session.world.value.generals[index];
  const reasons = disabledReasonsOf(general);
  const playing = player.playing.value;
  const isRunning = playing.kind === "general" && playing.general === index;
  const hint = page.lessonProgress.hint.value;
  const isHinted = (label: string) =>
    hint?.kind === "general" && hint.general === general?.name && hint.press === label;
  return (
    <div class="card-buttons">
      <Button
        kind={kindOf(reasons.start)}
        label={labels.start}
        isHinted={isHinted(labels.start)}
        reason={reasons.start}
        onPress={() => commands.start(index)}
      />
      <Button
        kind={kindOf(reasons.step)}
        label={labels.step}
        isHinted={isHinted(labels.step)}
        reason={reasons.step}
        onPress={() => commands.step(index)}
      />
      <Button
        label={labels.stepOver}
        isHinted={isHinted(labels.stepOver)}
        reason={reasons.step}
        onPress={() => commands.stepOver(index)}
      />
      <Button
        label={isRunning ? labels.stop : labels.run}
        isHinted={isHinted(labels.run)}
        reason={reasons.run}
        onPress={() => commands.run(index)}
      />
      <Button
        label={labels.toNextMessage}
        isHinted={isHinted(labels.toNextMessage)}
        reason={reasons.step}
        onPress={() => commands.toNextMessage(index)}
      />
      <Button
        label={labels.finishCall}
        title={labels.finishCallTitle}
        isHinted={isHinted(labels.finishCall)}
        reason={reasons.run}
        onPress={() => commands.finishCall(index)}
      />
      <Button
        label={labels.giveUp}
        isHinted={isHinted(labels.giveUp)}
        reason={reasons.giveUp}
        onPress={() => commands.giveUp(index)}
      />
      {general?.phase === "crashed" ? (
        <Button label={labels.restart} isHinted={isHinted(labels.restart)} onPress={() => commands.restart(index)} />
      ) : (
        <Button
          kind="danger"
          label={labels.crash}
          isHinted={isHinted(labels.crash)}
          onPress={() => commands.crash(index)}
        />
      )}
    </div>
  );
}

/** Highlights the buttons that are enabled. */
function kindOf(reason: string | undefined): "primary" | "plain" {
  return reason === undefined ? "primary" : "plain";
}
