import { describe, expect, it } from "vitest";
import { findLesson, lessons } from "../lessons/index.ts";
import { performInstruction } from "./perform-instruction.ts";
import { Page } from "./page.ts";

function startFirstLesson(): Page {
  const page = new Page(() => {});
  const [lesson] = lessons;
  if (lesson === undefined) throw new Error("no lessons");
  const { history } = globalThis as { history?: unknown };
  if (history === undefined) Object.assign(globalThis, { history: { replaceState: () => {} } });
  page.beginLesson(lesson);
  return page;
}

describe("LessonProgress", () => {
  it("reaches the goal when each hinted instruction is followed in order", () => {
    const page = startFirstLesson();
    const { lessonProgress } = page;
    for (let count = 0; count < 100 && lessonProgress.hint.value !== undefined; count++)
      performInstruction(page, lessonProgress.hint.value);
    expect(lessonProgress.isReached.value).toBe(true);
    expect(lessonProgress.done.value).toBe(lessonProgress.lesson.value?.steps.length);
  });

  it("reaches the goal when each step is performed with a single button press", () => {
    const page = startFirstLesson();
    for (const id of ["one-proposer", "lost-accept", "swaps"]) {
      page.beginLesson(findLesson(id) ?? expect.unreachable());
      for (const step of page.lessonProgress.lesson.value?.steps ?? []) {
        expect(page.lessonProgress.isReached.value, step.words).toBe(false);
        page.performStep();
      }
      expect(page.lessonProgress.isReached.value, id).toBe(true);
    }
  });

  it("rewinds by exactly one action from the end of every step", () => {
    const page = startFirstLesson();
    const { lessonProgress, session } = page;
    // The no-comparison lesson runs a search, which needs a worker.
    for (const { id, steps } of lessons.filter((lesson) => lesson.id !== "no-comparison")) {
      page.beginLesson(findLesson(id) ?? expect.unreachable());
      for (const { instructions } of steps) {
        page.performStep();
        const [position, world] = [lessonProgress.position.value, session.world.value];
        page.rewindLesson(position - 1);
        expect(lessonProgress.hint.value, id).toEqual(instructions.at(-1));
        page.performNextAction();
        expect([lessonProgress.position.value, session.world.value.moment], id).toEqual([position, world.moment]);
      }
      expect(lessonProgress.isReached.value, id).toBe(true);
    }
  });

  it("rewinds to the start of the current step, and then to that of the previous one", () => {
    const page = startFirstLesson();
    const { done, followed } = page.lessonProgress;
    page.performStep();
    page.performStep();
    page.performStep();
    page.performNextAction();
    page.performNextAction();
    for (const step of [3, 2, 1, 0]) {
      page.rewindStep();
      expect([done.value, followed.value]).toEqual([step, 0]);
    }
  });

  it("keeps a step completed after the user steps back", () => {
    const page = startFirstLesson();
    const { lessonProgress } = page;
    while (lessonProgress.done.value === 0 && lessonProgress.hint.value !== undefined)
      performInstruction(page, lessonProgress.hint.value);
    page.commands.moveCursor(-Infinity);
    expect(page.session.world.value.generals[0]?.phase).toBe("idle");
    expect(lessonProgress.done.value).toBe(1);
  });

  it("advances only on a command that matches the next instruction", () => {
    const page = startFirstLesson();
    page.commands.crash(0);
    expect(page.lessonProgress.followed.value).toBe(0);
    page.beginLesson(page.lessonProgress.lesson.value ?? expect.unreachable());
    page.commands.start(0);
    expect(page.lessonProgress.followed.value).toBe(1);
  });

  it("does not report the goal as reached in a run with a different number of proposers", () => {
    const page = startFirstLesson();
    page.startRun({ ...page.session.run.value.scenario, generals: 3 });
    expect(page.lessonProgress.isReached.value).toBe(false);
  });

  it("restores the previous run and edits on leaving a lesson, and keeps the lesson's run for Undo", () => {
    const page = new Page(() => {});
    const { session } = page;
    session.perform({ kind: "start", general: 1 });
    const { run } = session.loaded.value;
    const typed = { ...session.drafts.value, engine: "function (" };
    session.drafts.value = typed;
    const [first, second] = lessons;
    if (first === undefined || second === undefined) throw new Error("no lessons");
    page.beginLesson(first);
    session.perform({ kind: "start", general: 0 });
    page.beginLesson(second);
    session.perform({ kind: "start", general: 0 });
    const taken = session.run.value;
    page.leaveLesson();
    expect(page.lessonProgress.lesson.value).toBeUndefined();
    expect(session.run.value).toBe(run);
    expect(session.drafts.value).toEqual(typed);
    expect(session.problems.value).toHaveLength(1);
    page.undo();
    expect(session.run.value).toBe(taken);
  });

  it("keeps the lesson's run on leaving if there is no previous run to restore", () => {
    const page = startFirstLesson();
    page.commands.start(0);
    const taken = page.session.run.value;
    page.leaveLesson();
    expect(page.session.run.value).toBe(taken);
  });
});
