import { describe, expect, it } from "vitest";
import { type Instruction, findLesson, lessonAfter, lessons } from "./index.ts";
import { pressAcceptorButton } from "./instructions.ts";
import { LessonRunner } from "./perform.test-support.ts";

describe("lessons", () => {
  // The results of "Find a violation" are tested in a real browser.
  it.each(lessons.filter(({ steps }) => steps.every((step) => step.instructions.every(({ kind }) => kind !== "page"))))(
    "$id reaches its goal when its instructions are followed step by step",
    (lesson) => {
      const learner = new LessonRunner(lesson);
      expect(lesson.goal.isReached(learner.view)).toBe(false);
      for (const step of lesson.steps) {
        expect(step.isDone(learner.view), step.words).toBe(false);
        for (const instruction of step.instructions) learner.perform(instruction);
        expect(step.isDone(learner.view), step.words).toBe(true);
      }
      expect(lesson.goal.isReached(learner.view)).toBe(true);
    },
  );

  it("continue to the lessons with the production replica, and end with tickets", () => {
    const following = ["duel", "log", "witness", "transactions", "tickets"].map((id) => lessonAfter(id)?.id);
    expect(following).toEqual(["one-round-trip", "witness", "transactions", "tickets", undefined]);
  });

  it.each(["conflict", "lost-accept", "duel"])("%s gives Lee and Ross different quorums", (id) => {
    const lesson = findLesson(id) ?? expect.unreachable();
    const learner = new LessonRunner(lesson);
    for (const instruction of lesson.steps.flatMap(({ instructions }) => instructions)) learner.perform(instruction);
    const quorums = learner.view.events.flatMap((event) =>
      event.kind === "decided" && event.as === "quorum" ? [`${event.general}: ${event.names.join(" ")}`] : [],
    );
    expect([...new Set(quorums)]).toEqual(["0: A0 A1", "1: A1 A2"]);
  });

  it("are listed in the expected order with unique ids", () => {
    expect(lessons.map(({ id }) => id)).toStrictEqual([
      "one-proposer",
      "conflict",
      "lost-accept",
      "duel",
      "one-round-trip",
      "minority",
      "quorum-of-one",
      "no-comparison",
      "ballot-reused",
      "joint",
      "flat-ballots",
      "learner",
      "swaps",
      "fence",
      "log",
    ]);
  });
});

describe("lesson goal", () => {
  const followLesson = (id: string, change: (instructions: readonly Instruction[]) => readonly Instruction[]) => {
    const lesson = findLesson(id) ?? expect.unreachable();
    const learner = new LessonRunner(lesson);
    for (const instruction of change(lesson.steps.flatMap(({ instructions }) => instructions))) {
      learner.perform(instruction);
    }
    const { view } = learner;
    return { isReached: lesson.goal.isReached(view), done: lesson.steps.map(({ isDone }) => isDone(view)) };
  };
  const replaceInTitles = (instructions: readonly Instruction[], from: RegExp, to: string): readonly Instruction[] =>
    instructions.map((each) => (each.kind === "message" ? { ...each, title: each.title.replace(from, to) } : each));

  it("is not reached if the crashed proposer or acceptor was restarted", () => {
    const restart: Instruction = { kind: "general", general: "Lee", press: "Restart" };
    expect(followLesson("lost-accept", (all) => all).isReached).toBe(true);
    expect(followLesson("lost-accept", (all) => [...all, restart]).isReached).toBe(false);
    const again = [...pressAcceptorButton("A2", "Restart with its disk"), ...pressAcceptorButton("A2", "Crash")];
    expect(followLesson("minority", (all) => [...all.slice(0, 3), ...again, ...all.slice(3)]).isReached).toBe(false);
  });

  it("is also reached with a quorum of other acceptors than those in the instructions", () => {
    const others = followLesson("joint", (all) =>
      replaceInTitles(
        all,
        /(?<=^(?:answer to )?(?:install|adopt epoch 3|prepare 30101|promise 30101|accept 30101|accepted 30101) · .*)A4/,
        "A1",
      ),
    );
    expect(others).toStrictEqual({ isReached: true, done: others.done.map(() => true) });
  });
});
