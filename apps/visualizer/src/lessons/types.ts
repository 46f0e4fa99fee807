import type { Verdict } from "../search/verdict.ts";
import type { WorldEvent, World } from "../world/index.ts";
import type { Instruction } from "./instructions.ts";

/** The state from which a lesson determines progress: the current simulation state and its history. */
export interface LessonView {
  readonly world: World;
  /** The events of all actions so far, in order. */
  readonly events: readonly WorldEvent[];
  readonly verdict: Verdict;
  /** Whether "Find a violation" succeeded and its counter-example is loaded. */
  readonly isFound: boolean;
}

/** One step of a lesson: its explanation, the buttons to press, and its completion condition. */
export interface LessonStep {
  readonly words: string;
  readonly instructions: readonly Instruction[];
  readonly isDone: (view: LessonView) => boolean;
}

/** A quiz question at the end of a lesson, with feedback for each answer. */
export interface Question {
  readonly prompt: string;
  readonly answers: readonly { readonly text: string; readonly isCorrect: boolean; readonly why: string }[];
}

/** A lesson: its initial source, steps and goal. */
export interface Lesson {
  readonly id: string;
  readonly title: string;
  /** The id of the preset that provides the source. */
  readonly preset: string;
  /** Overrides the preset's number of client processes (generals). */
  readonly generals?: number;
  readonly steps: readonly LessonStep[];
  readonly goal: { readonly words: string; readonly isReached: (view: LessonView) => boolean };
  /** The takeaway, shown once the goal is reached. */
  readonly takeaway: string;
  readonly questions?: readonly Question[];
}
