import { describe, expect, it } from "vitest";
import { cloneThread } from "./clone.ts";
import { depthOf, framesOf, positionOf } from "./inspect.ts";
import { threadKey } from "./keys.ts";
import { compileProgram } from "./language.test-support.ts";
import { getConstant, globalOf } from "./program.ts";
import { advance, callFunction, reject, resume, start, step } from "./threads.ts";
import type { Program, Thread, Value } from "./types.ts";

/** Steps a thread and returns the lines on which it pauses. Every host call returns `answer`. */
function stepThroughLines(program: Program, thread: Thread, answer?: Value): readonly string[] {
  const lines: string[] = [];
  for (let left = 100; left > 0; left -= 1) {
    const where = positionOf(program, thread)?.line ?? "end";
    lines.push(thread.state.kind === "waiting" ? `${where} waits` : `${where}`);
    if (thread.state.kind === "waiting") resume(program, thread, answer);
    if (thread.state.kind !== "paused") break;
    step(program, thread);
  }
  return lines;
}

const hostCallingProgram = compileProgram(`export async function general(count) {
  let sum = 0;
  for (let i = 0; i < count; i++) {
    const answer = await ask("promise", { ballot: i });
    sum += double(answer);
  }
  if (sum > 1)
    sum += [1, 2].map((x) => {
      return x;
    }).length;
  return sum;
}
const double = (x) => x * 2;`);

describe("interpreter stepping", () => {
  it("pauses before every statement, inside called functions and at each loop test", () => {
    expect(stepThroughLines(hostCallingProgram, start(hostCallingProgram, "general", [1], {}), 4)).toStrictEqual([
      "2",
      "3",
      "4",
      "4 waits",
      "5",
      "13",
      "3",
      "7",
      "8",
      "11",
      "end",
    ]);
  });

  it("pauses on the lines of while, for-of, do, switch, throw, break and continue", () => {
    const program = compileProgram(`function run() {
      for (const x of [1, 2]) {
        switch (x) {
          case 1:
            continue;
          default:
            break;
        }
      }
      let n = 0;
      while (n < 1)
        n++;
      do {
        n++;
      } while (n < 3);
      try {
        throw 1;
      } catch (e) {
        n = e;
      } finally {
        n = 2;
      }
      function inner() {}
      inner();
      return n;
    }`);
    expect(stepThroughLines(program, start(program, "run", [], {})).join(" ")).toBe(
      "2 3 5 2 3 7 2 10 11 12 11 14 15 14 15 17 19 21 23 24 25 end",
    );
  });

  it("exposes the pending host call while waiting, and resumes the statement with its result", () => {
    const thread = start(hostCallingProgram, "general", [1], {});
    expect(advance(hostCallingProgram, thread, 100)).toStrictEqual({
      kind: "waiting",
      host: "ask",
      args: ["promise", { ballot: 0 }],
    });
    expect(step(hostCallingProgram, thread)).toStrictEqual(thread.state);
    resume(hostCallingProgram, thread, 21);
    expect(thread.state.kind).toBe("paused");
    expect(positionOf(hostCallingProgram, thread)?.line).toBe(4);
    step(hostCallingProgram, thread);
    expect(positionOf(hostCallingProgram, thread)?.line).toBe(5);
    expect(advance(hostCallingProgram, thread, 100)).toStrictEqual({ kind: "returned", value: 44 });
  });

  it("executes exactly the requested number of statements", () => {
    const thread = start(hostCallingProgram, "general", [2], {});
    advance(hostCallingProgram, thread, 2);
    expect(positionOf(hostCallingProgram, thread)?.line).toBe(4);
    advance(hostCallingProgram, thread, 1);
    resume(hostCallingProgram, thread, 1);
    advance(hostCallingProgram, thread, 2);
    expect(positionOf(hostCallingProgram, thread)?.line).toBe(13);
  });

  it("throws a rejected host call into the program, and fails the thread if it is not caught", () => {
    const program = compileProgram(`async function run(careful) {
      if (!careful) await ask(1);
      try {
        await ask(2);
      } catch (error) {
        return error.message;
      }
    }`);
    const catching = start(program, "run", [true], {});
    advance(program, catching, 100);
    expect(reject(program, catching, "no acceptor 9")).toStrictEqual({ kind: "paused" });
    expect(positionOf(program, catching)?.line).toBe(6);
    expect(step(program, catching)).toStrictEqual({ kind: "returned", value: "no acceptor 9" });
    const notCatching = start(program, "run", [false], {});
    advance(program, notCatching, 100);
    expect(reject(program, notCatching, "no acceptor 9")).toMatchObject({
      kind: "failed",
      message: "no acceptor 9",
      position: { line: 2 },
    });
  });

  it("throws when resuming a thread that is not waiting, or starting an undefined function", () => {
    const thread = start(hostCallingProgram, "general", [1], {});
    expect(() => resume(hostCallingProgram, thread, 1)).toThrow("must be waiting, but is paused");
    expect(() => reject(hostCallingProgram, thread, "x")).toThrow("must be waiting, but is paused");
    expect(() => start(hostCallingProgram, "colonel", [], {})).toThrow("`colonel` is not defined");
  });
});

describe("interpreter thread inspection", () => {
  it("notifies an observer of each call of the watched function, and of each return or exception", () => {
    const program = compileProgram(`function run() {
      const first = work(1);
      try {
        work(2);
      } catch {}
      return [3].map((x) => work(x));
    }
    function work(n) {
      if (n === 2) throw "no";
      return n * 10;
    }`);
    const seen: Value[] = [];
    const watch = {
      functionName: "work",
      onCall: (args: readonly Value[]) => void seen.push(args),
      onEnd: (end: { readonly value: Value } | undefined) => void seen.push(end?.value),
    };
    advance(program, start(program, "run", [], {}), 100, watch);
    expect(seen).toStrictEqual([[1], 10, [2], undefined, [3], 30]);
  });

  it("lists frames innermost first, with the variables that are in scope", () => {
    const program = compileProgram(`function run(a, { b }) {
      { const gone = 1; }
      const c = [a];
      for (const each of c) {
        const f = () => each + b;
        inner(each);
      }
    }
    function inner(given) {
      const seen = given;
      return seen;
    }`);
    const thread = start(program, "run", [1, { b: 2 }], {});
    while (depthOf(thread) < 2) step(program, thread);
    step(program, thread);
    const [top, bottom] = framesOf(program, thread);
    expect(top).toMatchObject({
      functionName: "inner",
      position: { line: 11 },
      variables: [
        ["given", 1],
        ["seen", 1],
      ],
    });
    expect(bottom?.position.line).toBe(6);
    expect(bottom?.variables.map(([name]) => name)).toStrictEqual(["a", "b", "c", "each", "f"]);
    expect(bottom?.variables.slice(0, 4).map(([, value]) => value)).toStrictEqual([1, 2, [1], 1]);
  });

  it("keeps the frames of a failed thread and reports the exact error position", () => {
    const program = compileProgram(`function run() {
      const state = {};
      return first(state);
    }
    function first(state) {
      return 1 + state.register.ballot;
    }`);
    const thread = start(program, "run", [], {});
    expect(advance(program, thread, 100)).toStrictEqual({
      kind: "failed",
      message: "Cannot read `ballot` of undefined.",
      position: { source: "text0.ts", line: 6, column: 33 },
    });
    expect(framesOf(program, thread).map((frame) => [frame.functionName, frame.position.line])).toStrictEqual([
      ["first", 6],
      ["run", 3],
    ]);
  });
});

const aliasingProgram = compileProgram(`async function run() {
  const list = self.list;
  let calls = 0;
  const add = (x) => {
    calls += 1;
    list.push(x);
    return calls;
  };
  add(1);
  const own = { self, again: self };
  while (true) {
    add(await ask(add));
    self.last = own.again === self && list === self.list && limits.list;
  }
}
const limits = { list: [1] };`);

describe("cloned interpreter threads", () => {
  const startThread = (): Thread => start(aliasingProgram, "run", [], { self: { list: [] } });
  const runWithResults = (thread: Thread, answers: readonly Value[]): Value => {
    for (const answer of answers) {
      advance(aliasingProgram, thread, 100);
      resume(aliasingProgram, thread, answer);
    }
    advance(aliasingProgram, thread, 100);
    return globalOf(aliasingProgram, thread, "self");
  };

  it("run independently of the original and preserve internal aliasing", () => {
    const original = startThread();
    runWithResults(original, [2]);
    const copy = cloneThread(original);
    resume(aliasingProgram, original, 3);
    resume(aliasingProgram, copy, 4);
    expect(runWithResults(original, [])).toStrictEqual({ list: [1, 2, 3], last: [1] });
    expect(runWithResults(copy, [5])).toStrictEqual({ list: [1, 2, 4, 5], last: [1] });
    expect(runWithResults(original, [])).toStrictEqual({ list: [1, 2, 3], last: [1] });
  });

  it("share frozen constants with the original", () => {
    const copy = cloneThread(startThread());
    const self = runWithResults(copy, [1]) as { readonly last: Value };
    expect(self.last).toBe((getConstant(aliasingProgram, "limits") as { readonly list: Value }).list);
  });

  it("survive structuredClone while waiting in a host call with a function argument", () => {
    const original = startThread();
    runWithResults(original, []);
    const sent = structuredClone(original);
    expect(sent).toStrictEqual(original);
    expect(threadKey(sent)).toBe(threadKey(original));
    resume(aliasingProgram, sent, 9);
    expect(runWithResults(sent, [])).toMatchObject({ list: [1, 9] });
  });

  it("have different state fingerprints if one holds a top-level constant and the other an equal copy", () => {
    const program = compileProgram(
      `const nobody = { signed: [] };
       const next = make(); function make() { let n = 0; return () => (n += 1); }
       function run(given) { const state = given ? nobody : { signed: [] }; const f = given ? next : make(); given = 0; return [state, f]; }`,
    );
    const keyBeforeReturn = (given: boolean, steps: number): string => {
      const thread = start(program, "run", [given], {});
      expect(advance(program, thread, steps)).toStrictEqual({ kind: "paused" });
      return threadKey(thread).replace(/[tf]|true|false/g, "");
    };
    expect(keyBeforeReturn(true, 1)).not.toBe(keyBeforeReturn(false, 1));
    expect(keyBeforeReturn(true, 1)).toBe(keyBeforeReturn(true, 1));
    const thread = start(program, "run", [true], {});
    advance(program, thread, 3);
    expect(threadKey(cloneThread(thread))).toBe(threadKey(thread));
  });

  it("have the same state fingerprint as the original at each step, and a new one after each step", () => {
    const thread = startThread();
    const keys = new Set<string>();
    for (let count = 0; count < 40; count += 1) {
      expect(threadKey(cloneThread(thread))).toBe(threadKey(thread));
      keys.add(threadKey(thread));
      if (thread.state.kind === "waiting") resume(aliasingProgram, thread, 1);
      step(aliasingProgram, thread);
    }
    expect(keys.size).toBe(40);
  });

  it("have equal state fingerprints if only out-of-scope variables differ", () => {
    const program = compileProgram(
      "function run(given) { { const gone = given; } for (const x of [given]) x; given = 0; return 1; }",
    );
    const keyBeforeReturn = (given: number): string => {
      const thread = start(program, "run", [given], {});
      advance(program, thread, 5);
      return `${String(positionOf(program, thread)?.column)} ${threadKey(thread)}`;
    };
    expect(keyBeforeReturn(1)).toBe(keyBeforeReturn(2));
    expect(keyBeforeReturn(1)).toMatch(/^86 /);
  });

  it("hold closures that modify the clone's variables, not the original's", () => {
    const thread = startThread();
    advance(aliasingProgram, thread, 100);
    const copy = cloneThread(thread);
    const [add] = copy.state.kind === "waiting" ? copy.state.args : [];
    expect(callFunction(aliasingProgram, add as never, ["from outside"])).toMatchObject({ kind: "returned", value: 2 });
    expect(globalOf(aliasingProgram, copy, "self")).toStrictEqual({ list: [1, "from outside"] });
    expect(globalOf(aliasingProgram, thread, "self")).toStrictEqual({ list: [1] });
  });
});

describe("callFunction", () => {
  const program = compileProgram(`function promise(acceptor, { ballot }) {
    if (ballot <= acceptor.promised)
      return { ok: false };
    acceptor.promised = ballot;
    return { ok: [ballot].map((x) => x > 0)[0] };
  }
  async function waits() { return await ask(1); }`);

  it("mutates its arguments in place and reports the executed lines", () => {
    const acceptor = { promised: 0 };
    expect(callFunction(program, "promise", [acceptor, { ballot: 5 }])).toStrictEqual({
      kind: "returned",
      value: { ok: true },
      lines: [2, 4, 5].map((line) => ({ source: "text0.ts", line })),
    });
    expect(acceptor).toStrictEqual({ promised: 5 });
    expect(callFunction(program, "promise", [acceptor, { ballot: 5 }])).toMatchObject({
      value: { ok: false },
      lines: [{ line: 2 }, { line: 3 }],
    });
  });

  it("fails if the function awaits a host call", () => {
    expect(callFunction(program, "waits", [])).toMatchObject({
      kind: "failed",
      message: "`ask` is asynchronous and cannot be called from synchronous code.",
      position: { line: 7 },
    });
  });
});
