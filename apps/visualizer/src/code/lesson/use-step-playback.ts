import { useLayoutEffect, useState } from "preact/hooks";
import { prefersReducedMotion } from "../../ui/motion.ts";
import type { Page } from "../page.ts";

/** The pause between two actions. The diagram takes 450 ms to move a message. */
const actionMs = 500;

/** The animation of a lesson's current step. */
export interface StepPlayback {
  readonly isPlaying: boolean;
  /** Performs the step's remaining actions one by one. If it is already playing, performs them at once. */
  readonly play: () => void;
}

/** Plays a step until it ends. Any other change to the run stops the playback. */
export function useStepPlayback(page: Page): StepPlayback {
  const { session, lessonProgress } = page;
  const world = session.world.value;
  const [continuesFrom, setContinuesFrom] = useState<typeof world | undefined>(undefined);
  const isPlaying = continuesFrom === world;
  const advance = (): void => {
    const [step, before] = [lessonProgress.done.peek(), session.world.peek()];
    page.performNextAction();
    const after = session.world.peek();
    setContinuesFrom(lessonProgress.done.peek() === step && after !== before ? after : undefined);
  };
  useLayoutEffect(() => {
    if (!isPlaying) return undefined;
    const timer = setTimeout(advance, actionMs);
    return () => clearTimeout(timer);
  }, [isPlaying, world]);
  return { isPlaying, play: () => (isPlaying || prefersReducedMotion() ? page.performStep() : advance()) };
}
