import { findPreset } from "../texts/presets.ts";
import { type Flight, type RunState, type Transition, startRun } from "./moves.ts";
import { type Chapter, type Step, type Term, chapters } from "./script.ts";

/** A step of the script, with the result of running it. */
export interface Slide {
  /** The position in a link, such as `promises/3`. A chapter's first step has the id of the chapter. */
  readonly id: string;
  readonly chapter: Chapter;
  readonly step: Step;
  /** The terms introduced up to and including this step. */
  readonly terms: readonly Term[];
  /** The groups of messages to animate, in order. */
  readonly transitions: readonly Transition[];
  readonly result: RunState;
  /** The messages that stay visible afterwards. A step without moves keeps those that it comments on. */
  readonly flights: readonly Flight[];
}

/** Runs the whole script. Throws if the engine does not allow one of its moves. */
export function buildSlides(): readonly Slide[] {
  const slides: Slide[] = [];
  let terms: readonly Term[] = [];
  let flights: readonly Flight[] = [];
  for (const chapter of chapters) {
    let result = initialStateOf(chapter, slides.at(-1));
    if (chapter.run !== undefined) flights = [];
    for (const [index, step] of chapter.steps.entries()) {
      const transitions: Transition[] = [];
      for (const move of step.moves ?? []) {
        const transition = move(result);
        if (transition.flights.length > 0) transitions.push(transition);
        result = transition.after;
      }
      if (step.moves !== undefined) flights = transitions.flatMap((transition) => transition.flights);
      terms = terms.concat(step.term ?? []);
      const id = index === 0 ? chapter.id : `${chapter.id}/${index + 1}`;
      slides.push({ id, chapter, step, terms, transitions, result, flights });
    }
  }
  return slides;
}

/** The index of the step that a link names. An unknown step selects the start of its chapter, or of the course. */
export function indexOfStep(slides: readonly Slide[], link: string): number {
  const [chapter, step = "1"] = link.split(/\/|%2F/i);
  return Math.max(
    0,
    slides.findLastIndex(({ id }) => id === chapter || id === `${chapter}/${step}`),
  );
}

function initialStateOf({ id, run }: Chapter, previous: Slide | undefined): RunState {
  if (run === undefined && previous !== undefined) return previous.result;
  const preset = run && findPreset(run.preset);
  if (preset === undefined) throw new Error(`the chapter ${id} has no example to run`);
  return (run?.setup ?? []).reduce((state, move) => move(state).after, startRun(preset));
}
