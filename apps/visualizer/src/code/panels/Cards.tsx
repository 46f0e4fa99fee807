import type { JSX } from "preact";
import { positionOfGeneral } from "../../world/index.ts";
import { Button } from "../../ui/controls.tsx";
import type { Page } from "../page.ts";
import { describePhase, lastCallOrDecision } from "../describe.ts";
import { initialLetterOf } from "./views.ts";
import { disabledReasonsOf, type DisabledReasons } from "../disabled-reasons.ts";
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
          {initialLetterOf(general.name)}
        </span>
        <h2>{general.name}</h2>
        <span class="card-proposer">{labels.proposer(general.proposer)}</span>
      </header>
      <p class="card-phase" title={line}>
        {describePhase(compiled, world, general, lastCallOrDecision(session.history.value, index))}
      </p>
      <CardButtons page={page} index={index} />
    </section>
  );
}

/** The commands that act on one client process (general). Each has the same name as its label. */
type GeneralCommand = keyof DisabledReasons | "stepOver" | "toNextMessage" | "finishCall" | "crash" | "restart";

/** The buttons of one client process, the most used first. */
function CardButtons({ page, index }: { readonly page: Page; readonly index: number }): JSX.Element {
  const { commands, player } = page;
  const general = page.session.world.value.generals[index];
  const reasons = disabledReasonsOf(general);
  const playing = player.playing.value;
  const isRunning = playing.kind === "general" && playing.general === index;
  const hint = page.lessonProgress.hint.value;
  const buttonProps = (command: GeneralCommand, reason?: string) => ({
    label: labels[command],
    isHinted: hint?.kind === "general" && hint.general === general?.name && hint.press === labels[command],
    reason,
    onPress: () => commands[command](index),
  });
  return (
    <div class="card-buttons">
      <Button {...buttonProps("start", reasons.start)} kind={buttonKindOf(reasons.start)} />
      <Button {...buttonProps("step", reasons.step)} repeats kind={buttonKindOf(reasons.step)} />
      <Button {...buttonProps("stepOver", reasons.step)} repeats />
      <Button {...buttonProps("run", reasons.run)} label={isRunning ? labels.stop : labels.run} />
      <Button {...buttonProps("toNextMessage", reasons.step)} repeats />
      <Button {...buttonProps("finishCall", reasons.run)} title={labels.finishCallTitle} />
      <Button {...buttonProps("giveUp", reasons.giveUp)} />
      {general?.phase === "crashed" ? (
        <Button {...buttonProps("restart")} />
      ) : (
        <Button {...buttonProps("crash")} kind="danger" />
      )}
    </div>
  );
}

/** Highlights the buttons that are enabled. */
function buttonKindOf(reason: string | undefined): "primary" | "plain" {
  return reason === undefined ? "primary" : "plain";
}
