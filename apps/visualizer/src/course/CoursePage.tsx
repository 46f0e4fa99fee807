import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { lessonOrder } from "../lessons/index.ts";
import { appendActions, encodeRun, newRun } from "../run/index.ts";
import { Button } from "../ui/controls.tsx";
import { prefersReducedMotion } from "../ui/motion.ts";
import { type Route, hashOf, replaceHash } from "../ui/routes.ts";
import { useStepKeys } from "../ui/use-step-keys.ts";
import { Diagram } from "./Diagram.tsx";
import { labels } from "./labels.ts";
import { type Step, chapters } from "./script.ts";
import { type Slide, buildSlides, indexOfStep } from "./slides.ts";
import "./course.css";

const slides = buildSlides();

interface Position {
  readonly index: number;
  readonly frame: number;
  /** Set when the learner has answered the step's question. */
  readonly isRight?: boolean;
}

/** The result of the step that a link names. */
function positionOf(id: string): Position {
  return { index: indexOfStep(slides, id), frame: Infinity };
}

interface CoursePageProps {
  readonly route: Extract<Route, { kind: "course" }>;
  readonly onHelp: () => void;
}

/** The first course. Each click shows one caption and animates its messages. */
export function CoursePage({ route, onHelp }: CoursePageProps): JSX.Element {
  const [{ index, frame, isRight }, setPosition] = useState(() => positionOf(route.step));
  useLayoutEffect(() => setPosition(positionOf(route.step)), [route]);
  const goTo = (target: number): void => {
    const step = slides[target]?.id;
    if (step === undefined) return;
    // A message that is still moving keeps its element, so rendering does not restart it.
    for (const animation of document.getAnimations()) animation.currentTime = 0;
    setPosition({ index: target, frame: target < index || prefersReducedMotion() ? Infinity : 0 });
    replaceHash(hashOf({ kind: "course", step }));
  };
  useStepKeys({
    step: () => goTo(index + 1),
    back: () => goTo(index - 1),
    toStart: () => goTo(0),
    toEnd: () => goTo(slides.length - 1),
    help: onHelp,
  });
  const [slide, next] = [slides[index] as Slide, slides[index + 1]];
  return (
    <main class="course">
      <Progress index={index} />
      <header class="course-head">
        <h1>{slide.chapter.title}</h1>
        <p>{labels.chapterOf(chapters.indexOf(slide.chapter) + 1, chapters.length)}</p>
        <Button kind="quiet" label={labels.openCode} onPress={() => void openInCodeView(slide)} />
      </header>
      <Caption step={slide.step} isRight={isRight} />
      <Diagram
        slide={slide}
        frame={frame}
        onArrival={() => setPosition({ index, frame: frame + 1 })}
        isRight={isRight}
        onChoice={(choice) => setPosition({ index, frame, isRight: choice.isRight })}
      />
      <div class="course-actions">
        <Button
          label={labels.back}
          repeats
          reason={index === 0 ? labels.atStart : undefined}
          onPress={() => goTo(index - 1)}
        />
        {prefersReducedMotion() || (
          <Button
            label={labels.replay}
            reason={slide.transitions.length === 0 ? labels.noMessages : undefined}
            onPress={() => goTo(index)}
          />
        )}
        <Button
          kind="primary"
          repeats
          label={
            next === undefined ? labels.advanced : next.chapter === slide.chapter ? labels.next : labels.nextChapter
          }
          onPress={next === undefined ? openAdvancedLessons : () => goTo(index + 1)}
        />
      </div>
    </main>
  );
}

/** A progress bar with one link per chapter. */
function Progress({ index }: { readonly index: number }): JSX.Element {
  const seen = slides.slice(0, index + 1);
  return (
    <nav class="course-progress" aria-label={labels.chapters}>
      {chapters.map(({ id, title, steps }) => (
        <a
          key={id}
          href={hashOf({ kind: "course", step: id })}
          title={title}
          aria-label={title}
          aria-current={seen.at(-1)?.chapter.id === id ? "step" : undefined}
          style={{
            flexGrow: steps.length,
            "--done": `${(100 * seen.filter(({ chapter }) => chapter.id === id).length) / steps.length}%`,
          }}
        />
      ))}
    </nav>
  );
}

function Caption({ step, isRight }: { readonly step: Step; readonly isRight: boolean | undefined }): JSX.Element {
  const { term, question } = step;
  const response = isRight === undefined ? undefined : question?.[isRight ? "ifRight" : "ifWrong"];
  const caption = response ?? step.caption;
  const [before, ...after] = term === undefined ? [caption] : caption.split(term);
  return (
    <p class="course-caption" aria-live="polite" aria-atomic="true">
      {before}
      {term !== undefined && <dfn>{term}</dfn>}
      {after.join(term)}
    </p>
  );
}

function openAdvancedLessons(): void {
  location.hash = hashOf({ kind: "lesson", id: lessonOrder[0]?.id ?? "" });
}

async function openInCodeView({ result: { compiled, actions } }: Slide): Promise<void> {
  location.hash = hashOf({ kind: "run", text: await encodeRun(appendActions(newRun(compiled.scenario), actions)) });
}
