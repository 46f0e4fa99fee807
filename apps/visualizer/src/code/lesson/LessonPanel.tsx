import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import {
  type Instruction,
  type Lesson,
  lessonAfter,
  lessonOrder,
  lessons,
  instructionLabel,
} from "../../lessons/index.ts";
import { type ButtonProps, Button } from "../../ui/controls.tsx";
import { useStepKeys } from "../../ui/use-step-keys.ts";
import { messageTitle } from "../../world/index.ts";
import { hasTarget } from "../perform-instruction.ts";
import type { Page } from "../page.ts";
import { Findings } from "../panels/VerdictPanel.tsx";
import { describeMessage } from "../sentences.ts";
import { labels } from "../labels.ts";
import { Questions } from "./Questions.tsx";
import { useStepPlayback } from "./use-step-playback.ts";

interface Props {
  readonly page: Page;
  readonly lesson: Lesson;
}

/** The explanation of the current step, and the buttons that advance the lesson. */
export function LessonPanel({ page, lesson }: Props): JSX.Element {
  const { done, isReached } = page.lessonProgress;
  const at = Math.min(done.value, lesson.steps.length - 1);
  return (
    <section class={`panel lesson ${isReached.value ? "is-reached" : ""}`} aria-label={labels.lesson}>
      <header class="lesson-head">
        <p class="lesson-number">{labels.lessonOf(lessons.indexOf(lesson) + 1, lessonOrder.length)}</p>
        <h1>{lesson.title}</h1>
        <ol class="lesson-progress" aria-label={labels.stepOf(at + 1, lesson.steps.length)}>
          {lesson.steps.map((step, index) => (
            <li
              key={step.words}
              class={index < done.value ? "is-done" : index === at ? "is-now" : ""}
              aria-label={
                index < done.value ? labels.stepDone(index + 1) : labels.stepOf(index + 1, lesson.steps.length)
              }
            />
          ))}
        </ol>
      </header>
      {/* The key resets the scroll position at each step. The tab stop lets the keyboard scroll a long text. */}
      <div key={`${lesson.id} ${done.value}`} class="lesson-body" tabIndex={0}>
        {isReached.value ? <Summary lesson={lesson} /> : <Step page={page} lesson={lesson} />}
        <Findings page={page} isBrief />
      </div>
      <Actions page={page} lesson={lesson} />
    </section>
  );
}

/** How many actions of a step are listed at a time. */
const listedMax = 5;

function Step({ page, lesson }: Props): JSX.Element {
  const step = lesson.steps[page.lessonProgress.done.value];
  if (step === undefined) return <p class="lesson-words">{labels.goalMissed}</p>;
  const followed = page.lessonProgress.followed.value;
  const first = Math.max(0, Math.min(followed - 1, step.instructions.length - listedMax));
  const hidden = step.instructions.length - first - listedMax;
  return (
    <>
      <p class="lesson-words">{step.words}</p>
      <ol class="lesson-instructions" aria-label={labels.actionsOfStep}>
        {step.instructions.slice(first, first + listedMax).map((instruction, index) => (
          <li
            key={first + index}
            class={first + index < followed ? "is-done" : first + index === followed ? "is-next" : ""}
            aria-current={first + index === followed ? "step" : undefined}
          >
            {instructionLabel(instruction)}
          </li>
        ))}
        {hidden > 0 && <li class="is-more">{labels.moreActions(hidden)}</li>}
      </ol>
    </>
  );
}

function Summary({ lesson }: { readonly lesson: Lesson }): JSX.Element {
  const heading = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    // The focused button has been removed. Move the focus here, unless the user is working in another panel.
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true });
  }, []);
  return (
    <>
      <p ref={heading} class="lesson-reached" tabIndex={-1}>
        <strong>{labels.goalReached}</strong> {lesson.goal.words}
      </p>
      <p class="lesson-words">{lesson.takeaway}</p>
      {lesson.questions !== undefined && <Questions questions={lesson.questions} />}
    </>
  );
}

/** The main button keeps its place and the focus from one step to the next, so Enter alone plays a lesson. */
function Actions({ page, lesson }: Props): JSX.Element {
  const { isReached, position } = page.lessonProgress;
  const { isSearching, obstacle, main } = useMainAction(page);
  const following = lessonAfter(lesson.id);
  useStepKeys({
    step: () => void (isReached.value || isSearching || main.onPress()),
    back: () => page.rewindStep(),
    toStart: () => page.rewindLesson(0),
    toEnd: () => page.rewindLesson(Infinity),
    help: page.showHelp,
  });
  return (
    <div class="lesson-actions">
      {!isReached.value && (
        <>
          <p class={obstacle === undefined ? "lesson-detail" : "lesson-lost"}>
            {obstacle ?? detailOf(page, page.lessonProgress.hint.value)}
          </p>
          <div class="lesson-main">
            <Button {...main} />
          </div>
        </>
      )}
      <div class="lesson-others">
        <Button
          label={labels.back}
          repeats
          reason={position.value === 0 ? labels.reasons.atStart : undefined}
          onPress={() => page.rewindStep()}
        />
        {isReached.value ? (
          <>
            <Button label={labels.lessonAgain} onPress={() => page.rewindLesson(0)} />
            <Button
              key="next"
              kind="primary"
              label={following === undefined ? labels.opening.lessons : labels.nextLesson}
              title={following?.title ?? labels.opening.lessons}
              onPress={() =>
                page.navigate(following === undefined ? { kind: "lessons" } : { kind: "lesson", id: following.id })
              }
            />
          </>
        ) : (
          <Button
            key="step"
            label={labels.nextAction}
            repeats
            reason={isSearching ? labels.reasons.isSearching : obstacle}
            onPress={() => page.performNextAction()}
          />
        )}
      </div>
    </div>
  );
}

/** The button that advances the lesson. `obstacle` says why the script cannot continue from the current run. */
function useMainAction(page: Page): { isSearching: boolean; obstacle?: string; main: ButtonProps } {
  const { hint, position, isEdited } = page.lessonProgress;
  const { isPlaying, play } = useStepPlayback(page);
  const rewindBy = (actions: number) => () => page.rewindLesson(Math.max(0, position.peek() - actions));
  if (page.violationSearch.state.value.kind === "running")
    return { isSearching: true, main: { label: labels.cancelSearch, onPress: rewindBy(1) } };
  const instruction = hint.value;
  const isRestarted = page.canUndo && position.value > 0 && page.session.run.value.moments.length === 1;
  if (!isRestarted && instruction !== undefined && hasTarget(page.session.world.value, instruction)) {
    const label = isPlaying ? labels.skipAnimation : labels.playStep;
    return { isSearching: false, main: { kind: "primary", label, repeats: true, onPress: play } };
  }
  return {
    isSearching: false,
    obstacle: isRestarted ? labels.editRestarted : isEdited.value ? labels.editDiverges : labels.stepLeft,
    main: { kind: "primary", label: labels.resumeLesson, onPress: rewindBy(instruction === undefined ? 1 : 0) },
  };
}

/** The content of the message that the next action delivers or drops. */
function detailOf({ session }: Page, instruction: Instruction | undefined): string {
  if (instruction?.kind !== "message") return "";
  const message = session.world.value.network.find((each) => messageTitle(each) === instruction.title);
  return message === undefined ? "" : describeMessage(message);
}
