import type { JSX } from "preact";
import { clusterLessons, lessons } from "../../lessons/index.ts";
import { labels } from "../labels.ts";

/** The index of all lessons. */
export function LessonList(): JSX.Element {
  return (
    <main class="lesson-list">
      <h1>{labels.lessons}</h1>
      <p class="muted">{labels.lessonsIntroduction}</p>
      <ol>
        {lessons.map(({ id, title, goal }) => (
          <li key={id}>
            <a href={`#lesson=${id}`}>
              <strong>{title}</strong>
              <span>{goal.words}</span>
            </a>
          </li>
        ))}
      </ol>
      <h2>{labels.productionLessons}</h2>
      <ul>
        {clusterLessons.map(({ id, title, goal }) => (
          <li key={id}>
            <a href={`#lesson=${id}`}>
              <strong>{title}</strong>
              <span>{goal}</span>
            </a>
          </li>
        ))}
      </ul>
    </main>
  );
}
