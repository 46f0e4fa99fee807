import { describe, expect, it } from "vitest";
import { type Action, type World, apply, compileScenario } from "./index.ts";
import { keyOfHistory } from "./key.test-support.ts";
import { TestRun, compileWith } from "./stage.test-support.ts";

const helpers = `
function echo(disk, request) { return request; }
function change(disk, request) { acceptors.pop(); return {}; }
function keepFunction(disk) { disk.f = () => 1; return {}; }
function keepItself(disk) { disk.itself = disk; return {}; }
function answerFunction() { return () => 1; }
function sign(state, name) { return name; }
`;

const machineSource = (body: string): string => `${helpers}async function general(name) {\n${body}\n}\n`;

const startProgram = (body: string, engine?: string): TestRun =>
  new TestRun(compileWith({ machine: machineSource(body), ...(engine === undefined ? {} : { engine }) }, 1)).start(0);

/** A minimal engine with the given `execute` function. */
const engineSource = (execute: string): string => `const proposer = { counter: 0 };\n${execute}\n`;

describe("invalid user program", () => {
  it.each([
    ["await ask([acceptors[7]], echo, {}, () => true);", "unknown acceptor undefined"],
    ["await ask([{ toString: 1 }], echo, {}, () => true);", "unknown acceptor { toString: 1 }"],
    ["await ask(acceptors, echo, { f: () => 1 }, () => true);", "passed to `ask`: Cannot send or copy the function f"],
    ["const r = {}; r.r = r; await ask(acceptors, echo, r, () => true);", "is too deeply nested"],
    ["await ask(acceptors, (disk, r) => r, {}, () => true);", "must be a top-level function"],
    ["const o = { echo: () => 1 }; await ask(acceptors, o.echo, {}, () => true);", "must be a top-level function"],
    ["await ask(acceptors, Math.max, {}, () => true);", "must be a top-level function"],
    ["await ask(acceptors, echo, {}, () => { acceptors.pop(); });", "Cannot modify a top-level constant"],
    ["await execute('k', sign, () => 1);", "Cannot send or copy"],
    ["self.f = () => 1;", "`self`: Cannot send or copy"],
    ["self.itself = self;", "`self`: This value is too deeply nested"],
    ["for (let i = 0; i < 60; i++) self.x = [self.x, self.x];", "`self`: This value is too large"],
  ])("fails its client with a descriptive error: %s", (body, message) => {
    const play = startProgram(body);
    expect(play.world.generals[0]).toMatchObject({ phase: "failed" });
    expect(play.world.generals[0]?.failure?.message).toContain(message);
    // Leftover memory does not prevent it from starting again.
    expect(play.start(0).world.generals[0]?.phase).toBe("failed");
  });

  it.each([
    ["keepFunction", "`keepFunction` wrote an invalid value to disk: Cannot send or copy"],
    ["keepItself", "`keepItself` wrote an invalid value to disk: This value is too deeply nested"],
    ["answerFunction", "`answerFunction` returned an invalid response: Cannot send or copy"],
    ["change", "Cannot modify a top-level constant"],
  ])("fails the acceptor without changing its disk when the handler is %s", (handler, message) => {
    const play = startProgram(`await ask(acceptors, ${handler}, {}, (names) => names.length > 1);`);
    play.perform({ kind: "duplicate", message: 1 }, { kind: "deliver", message: 1 }, { kind: "deliver", message: 4 });
    expect(play.world.acceptors[0]?.failure?.message).toContain(message);
    expect(play.world.acceptors[0]?.disk).toStrictEqual({});
    expect(play.compiled.acceptors).toStrictEqual(["A0", "A1", "A2"]);
  });

  it("is rejected at compile time if the initial proposer state is not plain data", () => {
    const engine = "const proposer = { f: () => 1 };\nasync function execute() {}\n";
    const compileResult = compileScenario({ texts: { engine, machine: machineSource("") }, generals: 1, acceptors: 3 });
    expect(compileResult).toMatchObject({ kind: "problems", problems: [{ position: { source: "engine" } }] });
  });
});

describe("operation recording when a request is invalid", () => {
  const body = "for (const key of ['a', 'b']) { try { await execute(key, sign, name); } catch {} }";
  const recordOperations = (execute: string) => startProgram(body, engineSource(execute)).world.operations;

  it("records a return if `execute` catches the error", () => {
    expect(recordOperations("async function execute(key) { try { await ask(['A9']); } catch {} }")).toMatchObject([
      { key: "a", returned: expect.any(Number) },
      { key: "b", returned: expect.any(Number) },
    ]);
  });

  it("records no return if `execute` throws the error", () => {
    expect(recordOperations("async function execute(key) { await ask(['A9']); }")).toMatchObject([
      { key: "a", returned: undefined },
      { key: "b", returned: undefined },
    ]);
  });
});

describe("keyOfHistory", () => {
  it("distinguishes transition functions that differ only in their captured variables", () => {
    const body = "for (const n of [1, 2]) await execute('k', (state, m) => n, name);";
    const { operations } = startProgram(
      body,
      engineSource("async function execute(key, action) { return 'unknown'; }"),
    ).world;
    const [first = expect.unreachable(), second = expect.unreachable()] = operations;
    const { called, returned } = first;
    expect(keyOfHistory([first])).toBe(keyOfHistory([{ ...first }]));
    expect(keyOfHistory([first])).not.toBe(keyOfHistory([{ ...second, called, returned }]));
  });
});

describe("quorum predicate with side effects", () => {
  it("does not modify earlier states, so applying an action twice gives the same result", () => {
    const predicate = "(names) => { seen.push(names.pop()); self.seen = seen; return names.length > 1; }";
    const body = `let seen = []; await ask(acceptors, echo, {}, ${predicate});`;
    const compiled = compileWith({ machine: machineSource(body) }, 1);
    const play = new TestRun(compiled).start(0).deliver("echo · Lee → A0");
    const [answer] = play.world.network.filter(({ kind }) => kind === "answer");
    const action: Action = { kind: "deliver", message: answer?.id ?? 0 };
    const before: World = structuredClone(play.world);
    const first = apply(compiled, play.world, action);
    expect(play.world).toStrictEqual(before);
    expect(apply(compiled, play.world, action)).toStrictEqual(first);
  });
});
