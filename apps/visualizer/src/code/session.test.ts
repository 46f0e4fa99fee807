import { describe, expect, it } from "vitest";
import { appendAction, newRun } from "../run/index.ts";
import { presets } from "../texts/presets.ts";
import { scenarioOf } from "./page.ts";
import { Session } from "./session.ts";

function newSession(): Session {
  const [preset] = presets;
  if (preset === undefined) throw new Error("no preset");
  return new Session(scenarioOf(preset));
}

describe("code page Session", () => {
  it("keeps the old branch when the user steps back and takes a different action", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    session.perform({ kind: "step", general: 0 });
    session.moveCursor(-1);
    session.perform({ kind: "start", general: 1 });
    expect(session.run.value.moments).toHaveLength(4);
    expect(session.branch.value).toEqual([0, 1, 3]);
    session.jumpToStep(2);
    expect(session.branch.value).toEqual([0, 1, 2]);
    expect(session.world.value.generals[1]?.phase).toBe("idle");
  });

  it("returns false and leaves the run unchanged if an action is not possible", () => {
    const session = newSession();
    expect(session.perform({ kind: "step", general: 0 })).toBe(false);
    expect(session.run.value.moments).toHaveLength(1);
  });

  it("keeps running the previous source while the edited source has errors", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    session.drafts.value = { ...session.drafts.value, engine: "function (" };
    session.applyDrafts();
    expect(session.problems.value.map(({ position }) => position.source)).toEqual(["engine"]);
    expect(session.perform({ kind: "step", general: 0 })).toBe(true);
    session.drafts.value = session.run.value.scenario.texts;
    session.applyDrafts();
    expect(session.problems.value).toEqual([]);
    expect(session.run.value.moments).toHaveLength(3);
  });

  it("restarts the run when a valid edit is applied, and restores the previous run on Undo", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    const earlier = session.run.value;
    const edited = session.drafts.value.machine.replace(">= 2", ">= 1");
    session.drafts.value = { ...session.drafts.value, machine: edited };
    session.applyDrafts();
    expect(session.run.value.scenario.texts.machine).toBe(edited);
    expect(session.run.value.moments).toHaveLength(1);
    session.undoEdit();
    expect(session.run.value).toBe(earlier);
    expect(session.drafts.value).toEqual(earlier.scenario.texts);
  });

  it("preserves invalid edits across a restart, and restores them on Undo after switching presets", () => {
    const session = newSession();
    const { scenario } = session.run.value;
    const typed = { ...scenario.texts, engine: "function (" };
    session.drafts.value = typed;
    session.applyDrafts();
    session.startRun({ ...scenario, acceptors: 5 });
    expect(session.run.value.scenario.acceptors).toBe(5);
    expect(session.drafts.value).toEqual(typed);
    expect(session.problems.value).toHaveLength(1);
    const [, other] = presets;
    if (other === undefined) throw new Error("no other preset");
    session.startRun(scenarioOf(other));
    expect(session.drafts.value.engine).toBe(other.engine);
    expect(session.problems.value).toEqual([]);
    session.undoEdit();
    expect(session.run.value.scenario).toEqual({ ...scenario, acceptors: 5 });
    expect(session.drafts.value).toEqual(typed);
    expect(session.problems.value).toHaveLength(1);
  });

  it("keeps the current run for Undo when a run from a link replaces it", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    const earlier = session.run.value;
    const linked = appendAction(newRun(session.run.value.scenario), { kind: "start", general: 1 });
    session.replaceRun(linked);
    expect(session.run.value).toEqual(linked);
    session.undoEdit();
    expect(session.run.value).toBe(earlier);
  });

  it("opens a run that contains an impossible action at the step before that action", () => {
    const session = newSession();
    const start = newRun(session.run.value.scenario);
    const broken = appendAction(appendAction(start, { kind: "start", general: 0 }), { kind: "deliver", message: 99 });
    expect(session.openRun(broken)).toEqual([]);
    expect(session.run.value.cursor).toBe(1);
    expect(session.world.value.generals[0]?.phase).toBe("ready");
    expect(session.moveCursor(1)).toBe(false);
  });

  it("maps the new proposer id of a restarted client to that client", () => {
    const session = newSession();
    session.perform({ kind: "crash-general", general: 1 });
    session.perform({ kind: "restart-general", general: 1 });
    expect(session.world.value.generals[1]?.proposer).toBe(2);
    expect(session.owners.value).toEqual([0, 1, 1]);
  });
});
