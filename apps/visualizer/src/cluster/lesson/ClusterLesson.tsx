import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { messageOf } from "@quorate/primitives";
import { prefersReducedMotion } from "../../ui/motion.ts";
import type { ClusterLessonEntry } from "../../lessons/cluster-lessons.ts";
import { lessonAfter } from "../../lessons/index.ts";
import { Button } from "../../ui/controls.tsx";
import { type LessonRoute, hashOf, replaceHash } from "../../ui/routes.ts";
import { type StepKeys, useStepKeys } from "../../ui/use-step-keys.ts";
import type { Controller } from "../controller.ts";
import { Operations } from "../panels/ClientPanel.tsx";
import { FrameLegend, RingLegend, Stage } from "../panels/Stage.tsx";
import { newPageState } from "../state.ts";
import { labels } from "../labels.ts";
import { playStep } from "./play.ts";
import type { Script, Step } from "./script.ts";
import { type DisksProps, CounterDisks, TransactionDisks, WitnessDisks } from "./tables.tsx";
import { ticketsScript } from "./tickets.ts";
import { transactionsScript } from "./transactions.ts";
import { witnessScript } from "./witness.ts";
import "../../code/lesson/lesson.css";
import "../parts.css";
import "./cluster-lesson.css";

const text = labels.lesson;

interface LessonContent {
  readonly script: Script;
  /** Shows what each node has on its disk. */
  readonly Disks: (props: DisksProps) => JSX.Element;
}

const contents: Readonly<Record<ClusterLessonEntry["id"], LessonContent>> = {
  tickets: { script: ticketsScript, Disks: CounterDisks },
  witness: { script: witnessScript, Disks: WitnessDisks },
  transactions: { script: transactionsScript, Disks: TransactionDisks },
};

interface ClusterLessonProps {
  readonly lesson: ClusterLessonEntry;
  readonly route: LessonRoute;
  readonly onHelp: () => void;
}

/** A lesson whose script drives the production replica in the simulator. */
export function ClusterLesson({ lesson, route, onHelp }: ClusterLessonProps): JSX.Element {
  const { script, Disks } = contents[lesson.id];
  const { steps, summary } = script;
  const state = useMemo(newPageState, []);
  const { controller } = state;
  const progress = useLessonProgress(controller, script, route);
  useStepKeys({ ...progress.keys, help: onHelp });
  const view = controller.view.value;
  if (view === undefined) return <p class="notice">{labels.loading}</p>;
  const { done, isPlaying } = progress;
  const step = steps[done];
  const openClusterPage = async () =>
    (location.hash = hashOf({ kind: "cluster", state: await controller.createLink() }));
  return (
    <main class="lesson-page cluster-lesson">
      <section class="panel cluster-stage" aria-label={labels.stage}>
        <RingLegend view={view} />
        <Stage state={state} isScripted />
        <FrameLegend />
      </section>
      <section class={`panel lesson ${step === undefined ? "is-reached" : ""}`} aria-label={text.panel}>
        <header class="lesson-head">
          <p class="lesson-number">{text.production}</p>
          <h1>{lesson.title}</h1>
          <ol class="lesson-progress" aria-label={text.progress(done, steps.length)}>
            {steps.map((_, index) => (
              <li key={index} class={index < done ? "is-done" : index === done ? "is-now" : ""} />
            ))}
          </ol>
        </header>
        <div key={done} class="lesson-body" tabIndex={0}>
          {step === undefined && (
            <p class="lesson-reached">
              <strong>{text.reached}</strong> {lesson.goal}
            </p>
          )}
          <p class="lesson-words">{step?.text ?? summary}</p>
          <Disks view={view} controller={controller} />
          <Operations operations={view.operations} />
        </div>
        <div class="lesson-actions">
          <p class="lesson-detail is-bad" role="alert">
            {view.violation?.detail ?? controller.message.value}
          </p>
          <div class="lesson-main">
            <Button kind="primary" repeats {...mainActionOf(lesson, step, progress)} />
          </div>
          <div class="lesson-others">
            <Button
              label={labels.stepBack}
              repeats
              reason={isPlaying ? text.playing : done === 0 ? text.atStart : undefined}
              onPress={() => progress.goTo(done - 1)}
            />
            <Button
              label={text.explore}
              reason={isPlaying ? text.playing : undefined}
              onPress={() => void openClusterPage()}
            />
          </div>
        </div>
      </section>
    </main>
  );
}

function mainActionOf(
  lesson: ClusterLessonEntry,
  step: Step | undefined,
  progress: LessonProgress,
): { readonly label: string; readonly onPress: () => void } {
  if (progress.isPlaying) return { label: text.skip, onPress: progress.skip };
  if (step !== undefined) return { label: step.action, onPress: progress.next };
  const following = lessonAfter(lesson.id);
  if (following === undefined) return { label: text.again, onPress: () => progress.goTo(0) };
  return { label: text.next, onPress: () => void (location.hash = hashOf({ kind: "lesson", id: following.id })) };
}

/** The position in the lesson, and the actions that change it. */
interface LessonProgress {
  /** The number of completed steps. */
  readonly done: number;
  readonly isPlaying: boolean;
  readonly next: () => void;
  /** Finishes the running step without animation. */
  readonly skip: () => void;
  /** Restarts the cluster and replays this many steps. */
  readonly goTo: (done: number) => void;
  readonly keys: Omit<StepKeys, "help">;
}

function useLessonProgress(controller: Controller, { options, steps }: Script, route: LessonRoute): LessonProgress {
  const done = useSignal(0);
  const isPlaying = useSignal(false);
  const isAnimated = useRef(false);
  const isMounted = useRef(true);
  const drawAt = async (ms: number): Promise<void> => {
    if (!isAnimated.current) return;
    controller.refreshDisplay();
    controller.drawnMs.value = ms;
    await new Promise((resolve) => requestAnimationFrame(resolve));
  };
  const playSteps = async (from: number, to: number): Promise<void> => {
    isPlaying.value = true;
    try {
      if (from === 0) await controller.startRun(options);
      for (const step of steps.slice(from, to)) await playStep(controller, step, drawAt);
      done.value = to;
      if (isMounted.current) replaceHash(hashOf({ kind: "lesson", id: route.id, position: to }));
    } catch (error) {
      controller.message.value = labels.cannot(messageOf(error));
    } finally {
      isPlaying.value = false;
    }
  };
  const skip = (): void => void (isAnimated.current = false);
  /** The step at which the last move ends. A move that is made during another one follows it. */
  const target = useRef(0);
  const playMoves = async (from: number): Promise<void> => {
    const to = target.current;
    await playSteps(from, to);
    if (target.current !== to) await playMoves(target.current > to && done.peek() === to ? to : 0);
  };
  const goTo = (to: number): void => {
    skip();
    target.current = Math.max(0, Math.min(to, steps.length));
    if (!isPlaying.peek()) void playMoves(0);
  };
  const next = (): void => {
    if (isPlaying.peek()) return goTo(target.current + 1);
    if (done.peek() === steps.length) return;
    isAnimated.current = !prefersReducedMotion();
    target.current = done.peek() + 1;
    void playMoves(done.peek());
  };
  useEffect(() => {
    isMounted.current = true;
    goTo(route.position ?? 0);
    return () => {
      isMounted.current = false;
      skip();
    };
  }, [route]);
  const keys = {
    step: next,
    back: () => goTo(target.current - 1),
    toStart: () => goTo(0),
    toEnd: () => goTo(Infinity),
  };
  return { done: done.value, isPlaying: isPlaying.value, next, skip, goTo, keys };
}
