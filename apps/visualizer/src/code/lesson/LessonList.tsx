import type { JSX } from "preact";
import { lessons } from "../../lessons/index.ts";
import { words } from "../words.ts";

/** The index of all lessons. */
export function LessonList(): JSX.Element {
  return (
    <main class="lesson-list">
      <h1>{words.lessons}</h1>
      <p class="muted">{words.lessonsIntroduction}</p>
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
    </main>
  );
}
