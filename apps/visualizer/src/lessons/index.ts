import { brokenLessons } from "./broken.ts";
import { memberLessons } from "./members.ts";
import { protocolLessons } from "./protocol.ts";
import { serviceLessons } from "./services.ts";
import type { Lesson } from "./types.ts";

export { instructionLabel, type Instruction } from "./instructions.ts";
export type { Lesson, LessonView, Question } from "./types.ts";

/** All lessons, in the order in which they build on each other. */
export const lessons: readonly Lesson[] = [...protocolLessons, ...brokenLessons, ...memberLessons, ...serviceLessons];

/** The lessons that run the production replica instead of displayed source code. Their scripts are in `cluster/lesson`. */
export const clusterLessons = [
  {
    id: "tickets",
    title: "Tickets end the duel",
    goal: "Two competing proposers both finish, in the order of their tickets.",
  },
  {
    id: "witness",
    title: "Two voters and a witness",
    goal: "The cluster survives the loss of a voter, and no read returns stale data.",
  },
  {
    id: "transactions",
    title: "Transactions in one round",
    goal: "Each transfer changes both accounts or neither, even if its proposer crashes.",
  },
] as const;

/** An entry of {@link clusterLessons}. */
export type ClusterLessonEntry = (typeof clusterLessons)[number];

/** The order in which "Next lesson" proceeds. The lesson on tickets continues the duel. */
const course: readonly Pick<Lesson, "id" | "title">[] = lessons.flatMap((lesson) =>
  lesson.id === "duel" ? [lesson, ...clusterLessons.filter(({ id }) => id === "tickets")] : [lesson],
);

/** The lesson that follows the one with this id, or undefined. */
export function lessonAfter(id: string): Pick<Lesson, "id" | "title"> | undefined {
  return course.find((_, index) => course[index - 1]?.id === id);
}

/** The lesson with this id, or undefined. */
export function findLesson(id: string): Lesson | undefined {
  return lessons.find((lesson) => lesson.id === id);
}
