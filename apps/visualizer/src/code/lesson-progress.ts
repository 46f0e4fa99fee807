import { type ReadonlySignal, type Signal, batch, computed, effect, signal } from "@preact/signals";
import type { Instruction, Lesson, LessonView } from "../lessons/index.ts";
import { instructionLabel } from "../lessons/instructions.ts";
import { announce } from "../ui/announce.ts";
import type { Verdict } from "../search/index.ts";
import { findPreset } from "../texts/presets.ts";
import type { Scenario } from "../world/index.ts";
import type { ViolationSearch } from "./violation-search.ts";
import { type Session, areSourcesEqual } from "./session.ts";
import { labels } from "./labels.ts";

/** The initial scenario of a lesson. */
export function initialScenarioOf({ preset: id, generals }: Lesson): Scenario {
  const preset = findPreset(id);
  if (preset === undefined) throw new RangeError(`unknown example ${id}`);
  const { engine, machine, acceptors } = preset;
  return { texts: { engine, machine }, generals: generals ?? preset.generals, acceptors };
}

/** How far the user has come in a lesson. */
export interface LessonPlace {
  readonly done: number;
  readonly followed: number;
  readonly isReached: boolean;
}

/** The active lesson and the user's progress in it. */
export class LessonProgress {
  readonly lesson: Signal<Lesson | undefined> = signal(undefined);
  /** The number of completed steps. Stepping back does not reduce it. */
  readonly done: Signal<number> = signal(0);
  /** The number of instructions of the current step that were followed in order. */
  readonly followed: Signal<number> = signal(0);
  readonly isReached: Signal<boolean> = signal(false);
  /** The next instruction; undefined if there is none. */
  readonly hint: ReadonlySignal<Instruction | undefined> = computed(() =>
    this.isReached.value ? undefined : this.lesson.value?.steps[this.done.value]?.instructions[this.followed.value],
  );
  /** The number of completed actions, counted over the whole lesson. */
  readonly position: ReadonlySignal<number> = computed(() => {
    const steps = this.lesson.value?.steps.slice(0, this.done.value) ?? [];
    return steps.reduce((sum, { instructions }) => sum + instructions.length, this.followed.value);
  });
  /** Whether the running code differs from that of the lesson. */
  readonly isEdited: ReadonlySignal<boolean>;

  constructor(session: Session, violationSearch: ViolationSearch, verdict: ReadonlySignal<Verdict>) {
    this.isEdited = computed(() => {
      const lesson = this.lesson.value;
      return (
        lesson !== undefined && !areSourcesEqual(session.run.value.scenario.texts, initialScenarioOf(lesson).texts)
      );
    });
    effect(() => {
      const lesson = this.lesson.value;
      if (lesson === undefined) return;
      const { run } = session.loaded.value;
      // Instructions refer to the processes of the lesson's initial scenario.
      const { generals } = initialScenarioOf(lesson);
      if (run.scenario.generals !== generals) return;
      const searchState = violationSearch.state.value;
      this.#checkProgress(lesson, {
        world: session.world.value,
        events: session.history.value,
        verdict: verdict.value,
        isFound: searchState.kind === "ended" && searchState.isViolation,
      });
    });
  }

  /** Starts a lesson whose run has already been loaded. */
  begin(lesson: Lesson): void {
    batch(() => {
      this.returnTo({ done: 0, followed: 0, isReached: false });
      this.lesson.value = lesson;
    });
  }

  place(): LessonPlace {
    return { done: this.done.peek(), followed: this.followed.peek(), isReached: this.isReached.peek() };
  }

  /** Restores a place. Call it in the batch that restores the run. */
  returnTo({ done, followed, isReached }: LessonPlace): void {
    this.done.value = done;
    this.followed.value = followed;
    this.isReached.value = isReached;
  }

  /** Records a command, and advances if it matches the next instruction. */
  recordPress(pressed: Instruction): void {
    const hint = this.hint.peek();
    if (hint !== undefined && instructionLabel(hint) === instructionLabel(pressed)) this.followed.value += 1;
  }

  leave(): void {
    this.lesson.value = undefined;
  }

  #checkProgress({ steps, goal }: Lesson, view: LessonView): void {
    let done = this.done.peek();
    while (steps[done]?.isDone(view) === true) done++;
    if (done > this.done.peek()) {
      batch(() => {
        this.done.value = done;
        this.followed.value = 0;
      });
      announce(steps[done]?.words ?? labels.lessonDone);
    }
    if (done >= steps.length && !this.isReached.peek() && goal.isReached(view)) {
      this.isReached.value = true;
      announce(`${labels.goalReached} ${goal.words}`);
    }
  }
}
