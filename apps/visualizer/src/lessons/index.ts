import { brokenLessons } from "./broken.ts";
import { clusterLessons } from "./cluster-lessons.ts";
import { memberLessons } from "./members.ts";
import { protocolLessons } from "./protocol.ts";
import { serviceLessons } from "./services.ts";
import type { Lesson } from "./types.ts";

export { instructionLabel, type Instruction } from "./instructions.ts";
export type { Lesson, LessonView, Question } from "./types.ts";

/** The lessons that run displayed source code, in the order in which they build on each other. */
export const lessons: readonly Lesson[] = [...protocolLessons, ...brokenLessons, ...memberLessons, ...serviceLessons];

/** All advanced lessons, in the order in which "Next lesson" proceeds. */
export const lessonOrder: readonly { readonly id: string; readonly title: string; readonly goal: string }[] = [
  ...lessons.map(({ id, title, goal }) => ({ id, title, goal: goal.words })),
  ...clusterLessons,
];

/** The lesson that follows the one with this id, or undefined. */
export function lessonAfter(id: string): Pick<Lesson, "id" | "title"> | undefined {
  return lessonOrder.find((_, index) => lessonOrder[index - 1]?.id === id);
}

/** The lesson with this id, or undefined. */
export function findLesson(id: string): Lesson | undefined {
  return lessons.find((lesson) => lesson.id === id);
}
