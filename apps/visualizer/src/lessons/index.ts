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

/** The lesson with this id, or undefined. */
export function findLesson(id: string): Lesson | undefined {
  return lessons.find((lesson) => lesson.id === id);
}
