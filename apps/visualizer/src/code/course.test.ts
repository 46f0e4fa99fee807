import { describe, expect, it } from "vitest";
import { lessons } from "../lessons/index.ts";
import { follow } from "./follow.ts";
import { Page } from "./page.ts";

function takeFirst(): Page {
  const page = new Page(() => {});
  const [lesson] = lessons;
  if (lesson === undefined) throw new Error("no lessons");
  const { history } = globalThis as { history?: unknown };
  if (history === undefined) Object.assign(globalThis, { history: { replaceState: () => {} } });
  page.beginLesson(lesson.id);
  return page;
}

describe("LessonProgress", () => {
  it("reaches the goal when each hinted instruction is followed in order", () => {
    const page = takeFirst();
    const { course } = page;
    for (let count = 0; count < 100 && course.hint.value !== undefined; count++) follow(page, course.hint.value);
    expect(course.isReached.value).toBe(true);
    expect(course.done.value).toBe(course.lesson.value?.steps.length);
    expect(course.next.value).toBe(lessons[1]);
  });

  it("reaches the goal when each step is performed with a single button press", () => {
    const page = takeFirst();
    for (const id of ["one-proposer", "lost-accept", "swaps"]) {
      page.beginLesson(id);
      for (const step of page.course.lesson.value?.steps ?? []) {
        expect(page.course.isReached.value, step.words).toBe(false);
        page.doStep();
      }
      expect(page.course.isReached.value, id).toBe(true);
    }
  });

  it("rewinds by exactly one action from the end of every step", () => {
    const page = takeFirst();
    const { course, session } = page;
    // The no-comparison lesson runs a search, which needs a worker.
    for (const { id, steps } of lessons.filter((lesson) => lesson.id !== "no-comparison")) {
      page.beginLesson(id);
      for (const { instructions } of steps) {
        page.doStep();
        const [position, world] = [course.position.value, session.world.value];
        page.rewindLesson(position - 1);
        expect(course.hint.value, id).toEqual(instructions.at(-1));
        page.doAction();
        expect([course.position.value, session.world.value.moment], id).toEqual([position, world.moment]);
      }
      expect(course.isReached.value, id).toBe(true);
    }
  });

  it("keeps a step completed after the user steps back", () => {
    const page = takeFirst();
    const { course } = page;
    while (course.done.value === 0 && course.hint.value !== undefined) follow(page, course.hint.value);
    page.commands.go(-Infinity);
    expect(page.session.world.value.generals[0]?.phase).toBe("idle");
    expect(course.done.value).toBe(1);
  });

  it("advances only on a command that matches the next instruction", () => {
    const page = takeFirst();
    page.commands.crash(0);
    expect(page.course.followed.value).toBe(0);
    page.beginLesson(page.course.lesson.value?.id ?? "");
    page.commands.start(0);
    expect(page.course.followed.value).toBe(1);
  });

  it("does not report the goal as reached in a run with a different number of proposers", () => {
    const page = takeFirst();
    page.begin({ ...page.session.run.value.scenario, generals: 3 });
    expect(page.course.isReached.value).toBe(false);
  });

  it("restores the previous run and edits on leaving a lesson, and keeps the lesson's run for Undo", () => {
    const page = new Page(() => {});
    const { session } = page;
    session.act({ kind: "start", general: 1 });
    const { run } = session.loaded.value;
    const typed = { ...session.drafts.value, engine: "function (" };
    session.drafts.value = typed;
    const [first, second] = lessons;
    if (first === undefined || second === undefined) throw new Error("no lessons");
    page.beginLesson(first.id);
    session.act({ kind: "start", general: 0 });
    page.beginLesson(second.id);
    session.act({ kind: "start", general: 0 });
    const taken = session.run.value;
    page.leaveLesson();
    expect(page.course.lesson.value).toBeUndefined();
    expect(session.run.value).toBe(run);
    expect(session.drafts.value).toEqual(typed);
    expect(session.problems.value).toHaveLength(1);
    page.undo();
    expect(session.run.value).toBe(taken);
  });

  it("keeps the lesson's run on leaving if there is no previous run to restore", () => {
    const page = takeFirst();
    page.commands.start(0);
    const taken = page.session.run.value;
    page.leaveLesson();
    expect(page.session.run.value).toBe(taken);
  });
});
