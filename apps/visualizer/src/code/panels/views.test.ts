import { describe, expect, it } from "vitest";
import { presets } from "../../texts/presets.ts";
import { Session } from "../session.ts";
import { scenarioOf } from "../page.ts";
import { buildAcceptorViews, diffLines, lineHighlightsOf, buildProposerViews, buildCallStackRows } from "./views.ts";
import { actionsUntilNextMessage } from "../next-actions.ts";

function newSession(): Session {
  const [preset] = presets;
  if (preset === undefined) throw new Error("no preset");
  return new Session(scenarioOf(preset));
}

/** A session in which the proposer Lee waits for promises, and acceptor A0 has just received the prepare. */
function sessionAfterPrepare(): Session {
  const session = newSession();
  session.perform({ kind: "start", general: 0 });
  session.performAll(actionsUntilNextMessage(session.compiled.value, session.world.value, 0));
  session.perform({ kind: "deliver", message: session.world.value.network[0]?.id ?? -1 });
  return session;
}

describe("buildAcceptorViews", () => {
  it("marks only the cells that the last step wrote", () => {
    const session = sessionAfterPrepare();
    const [first, second] = buildAcceptorViews(session.world.value, session.before.value);
    expect(first?.slots).toEqual([
      {
        kind: "slot",
        key: "launch",
        promised: { text: "100", isChanged: true, ballot: 100 },
        accepted: { text: "–", isChanged: false, ballot: undefined },
        value: { text: "–", isChanged: false, ballot: undefined },
        stored: { promised: 100, accepted: 0 },
      },
    ]);
    expect(second?.slots).toEqual([]);
    session.perform({ kind: "lose", message: session.world.value.network[0]?.id ?? -1 });
    const [later] = buildAcceptorViews(session.world.value, session.before.value);
    expect(later?.slots[0]).toMatchObject({ promised: { isChanged: false } });
  });
});

describe("buildProposerViews", () => {
  it("shows the fields in each proposer's memory", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    expect(buildProposerViews(session.world.value, session.before.value)[0]?.fields).toContainEqual({
      name: "counter",
      text: "0",
      isChanged: false,
    });
    while (session.world.value.generals[0]?.phase === "ready") session.perform({ kind: "step", general: 0 });
    const [lee, ross] = buildProposerViews(session.world.value, session.world.value);
    expect(lee?.fields).toContainEqual({ name: "counter", text: "1", isChanged: false });
    expect(ross?.fields).toContainEqual({ name: "counter", text: "0", isChanged: false });
  });
});

describe("debugger watch list", () => {
  it("shows a variable with a circular reference", () => {
    const [preset] = presets;
    if (preset === undefined) throw new Error("no preset");
    const machine = "async function general(name) {\n  const ring = [];\n  ring.push(ring);\n  return 1;\n}\n";
    const session = new Session({ ...scenarioOf(preset), texts: { engine: preset.engine, machine } });
    session.perform({ kind: "start", general: 0 });
    for (let left = 2; left > 0; left -= 1) session.perform({ kind: "step", general: 0 });
    const [general] = session.world.value.generals;
    if (general === undefined) throw new Error("no general");
    const [frame] = buildCallStackRows(session.compiled.value, general, session.before.value.generals[0]);
    expect(frame?.variables.map(({ name, isChanged }) => [name, isChanged])).toEqual([
      ["name", false],
      ["ring", true],
    ]);
  });

  it("lists the call frames with their variables, innermost first", () => {
    const session = newSession();
    const { compiled } = session;
    session.perform({ kind: "start", general: 0 });
    const readCallStack = () => {
      const [world, before] = [session.world.value, session.before.value];
      const [general] = world.generals;
      return general === undefined ? [] : buildCallStackRows(compiled.value, general, before.generals[0]);
    };
    expect(readCallStack().map(({ functionName }) => functionName)).toEqual(["general"]);
    session.performAll(actionsUntilNextMessage(compiled.value, session.world.value, 0));
    expect(readCallStack().map(({ functionName }) => functionName)).toEqual(["prepare", "execute", "general"]);
    expect(readCallStack()[0]?.variables).toContainEqual({ name: "key", text: '"launch"', isChanged: false });
    expect(readCallStack()[2]?.variables).toContainEqual({ name: "name", text: '"Lee"', isChanged: false });
  });
});

describe("lineHighlightsOf", () => {
  it("marks each client's current statement and the lines that the last acceptor executed", () => {
    const session = sessionAfterPrepare();
    const marks = lineHighlightsOf(session.compiled.value, session.world.value, session.before.value, "engine", 0);
    const lines = session.run.value.scenario.texts.engine.split("\n");
    expect(marks.stands.map(({ line, letter }) => [lines[line - 1]?.includes("ask("), letter])).toEqual([[true, "L"]]);
    // Two statements on one line are distinguished by their start column.
    const [stand] = marks.stands;
    expect(lines[(stand?.line ?? 0) - 1]?.slice((stand?.column ?? 0) - 1)).toMatch(/^const \{ won/);
    expect(marks.ran.map((line) => lines[line - 1]?.trim())).toContain("disk[key] = { ...slot, promised: ballot };");
  });
});

describe("diff against the correct source", () => {
  it("marks lines that are not in the correct source as changed", () => {
    expect(diffLines("a\nb\nc", "a\nb\nc")).toEqual({ changed: [], gaps: [] });
    expect(diffLines("a\nx\nc", "a\nb\nc")).toEqual({ changed: [2], gaps: [] });
    expect(diffLines("a\nb\nx\nc\ny", "a\nb\nc")).toEqual({ changed: [3, 5], gaps: [] });
  });

  it("marks a gap where lines were deleted", () => {
    expect(diffLines("a\nc", "a\nb\nc")).toEqual({ changed: [], gaps: [2] });
    expect(diffLines("a\nb", "a\nb\nc")).toEqual({ changed: [], gaps: [2] });
  });

  it("finds exactly one difference in each deliberately broken example program, and none in the others", () => {
    for (const { id, engine, rightEngine } of presets) {
      const { changed, gaps } = diffLines(engine, rightEngine);
      expect([id, changed.length + gaps.length]).toEqual([id, engine === rightEngine ? 0 : 1]);
    }
  });
});
