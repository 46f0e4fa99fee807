import type { JSX } from "preact";
import { chapters } from "../../course/script.ts";
import { lessonOrder } from "../../lessons/index.ts";
import { type Route, hashOf } from "../../ui/routes.ts";
import { labels } from "../labels.ts";

/** The index of the first course and the advanced lessons. */
export function LessonList(): JSX.Element {
  return (
    <main class="lesson-list">
      <h1>{labels.lessons}</h1>
      <h2>{labels.course}</h2>
      <p class="muted">{labels.courseIntroduction}</p>
      <ol aria-label={labels.course}>
        {chapters.map(({ id, title, summary }) => (
          <Entry key={id} to={{ kind: "course", step: id }} title={title} summary={summary} />
        ))}
      </ol>
      <h2>{labels.advancedLessons}</h2>
      <p class="muted">{labels.lessonsIntroduction}</p>
      <ol aria-label={labels.advancedLessons}>
        {lessonOrder.map(({ id, title, goal }) => (
          <Entry key={id} to={{ kind: "lesson", id }} title={title} summary={goal} />
        ))}
      </ol>
    </main>
  );
}

interface EntryProps {
  readonly to: Route;
  readonly title: string;
  readonly summary: string;
}

function Entry({ to, title, summary }: EntryProps): JSX.Element {
  return (
    <li>
      <a href={hashOf(to)}>
        <strong>{title}</strong>
        <span>{summary}</span>
      </a>
    </li>
  );
}
