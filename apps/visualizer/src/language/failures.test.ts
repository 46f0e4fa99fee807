import { describe, expect, it } from "vitest";
import { cloneThread } from "./clone.ts";
import { interpret, compileProgram } from "./language.test-support.ts";
import { limits } from "./limits.ts";
import { advance, start } from "./threads.ts";

describe("interpreter runtime errors", () => {
  it.each([
    ["const x = 1; return x.y.z;", "Cannot read `z` of undefined.", "1:47"],
    ["const x = null; x.y = 1;", "Cannot set `y` of null.", undefined],
    ["return given.go();", "`go` is not a function: it is undefined.", "1:36"],
    ["const f = 5; return f(1);", "The called value is not a function: it is 5.", undefined],
    ["return [1].fly();", "Cannot call `fly` on an array", undefined],
    ["return 'a'.match('b');", "Cannot call `match` on a string", undefined],
    ["for (const x of 5) run(x);", "Only arrays and strings are iterable, got 5.", undefined],
    ["const [a] = given;", "Only arrays and strings are iterable, got {}.", undefined],
    ["throw { code: 7 };", "Uncaught exception: { code: 7 }", undefined],
    ["throw new Error('bad ballot');", "bad ballot", undefined],
    ["limit.list.push(1);", "Cannot modify a top-level constant", undefined],
    ["limit.list[0] = 1;", "Cannot modify a top-level constant", undefined],
    ["limit.list.sort((a, b) => a - b);", "Cannot modify a top-level constant", undefined],
    ["delete limit.list;", "Cannot modify a top-level constant", undefined],
    ["Object.assign(limit, { a: 1 });", "Cannot modify a top-level constant", undefined],
    ["next();", "Cannot modify a top-level constant", undefined],
    ["const l = [1]; l[5] = 2;", "Index 5 is out of range", undefined],
    ["const l = [1]; l.length = 5;", "array length to 5", undefined],
    ["const l = [1]; delete l[0];", "`delete` works only on fields of objects", undefined],
    ["return [2, 1].sort();", "`sort` requires a comparison function", undefined],
    ["return given['__pro' + 'to__'];", "The field name `__proto__` is not allowed.", undefined],
    ["given['con' + 'structor'] = 1;", "The field name `constructor` is not allowed.", undefined],
    ["return { ['__pro' + 'to__']: 1 };", "The field name `__proto__` is not allowed.", undefined],
    ["return Object.fromEntries([['__proto__', 1]]);", "The field name `__proto__` is not allowed.", undefined],
    ["return given[{}];", "A field name must be a string or a number, got {}.", undefined],
    ["return { a: 1 } * 2;", "must be numbers or strings, got { a: 1 }.", undefined],
    ["return later();", "later is `async`: write `await` before the call.", undefined],
    ["const go = later; return [1].map(go);", "`map` must not be `async`", undefined],
    ["return `${() => 1}`;", "Cannot send or copy", undefined],
    ["const fake = { kind: 'function', code: 0 }; return fake();", "The called value is not a function", undefined],
    ["let n = 0; const { name, ...rest } = () => n; return rest;", "Only objects can be spread", undefined],
    ["return (7).toString(40);", "`toString` requires a radix from 2 to 36, got 40.", undefined],
    ["return structuredClone({ f: () => 1 });", "Cannot send or copy the function f", undefined],
  ])("report the cause and the source position: %s", (body, message, place) => {
    const before = body.includes("later()") ? "const alias = later; " : "";
    const code = body.replace("later()", "alias()");
    const outcome = interpret(
      `function run(given) { ${before}${code} }
       const limit = { list: [2, 1] };
       const next = (() => { let n = 0; return () => (n += 1); })();
       async function later() {}`,
      [{}],
    );
    expect(outcome).toContain(`failed: `);
    expect(outcome).toContain(message);
    if (place !== undefined) expect(outcome).toContain(`(${place})`);
  });

  it("can be caught by the program as objects with a name and a message", () => {
    expect(interpret("function run() { try { return run.x.y; } catch (e) { return e; } }")).toStrictEqual({
      name: "Error",
      message: "Cannot read `y` of undefined.",
    });
  });

  it("do not expose members inherited from JavaScript prototypes", () => {
    expect(
      interpret(
        `function run(given) {
        const names = ["toString", "valueOf", "hasOwnProperty", "__defineGetter__"];
        return [names.map((n) => given[n]), names.map((n) => [][n]), names.map((n) => run[n]), names.map((n) => "a"[n]),
          given.toString, run.scope, run.code, "toString" in given];
      }`,
        [{}],
      ),
    ).toStrictEqual([
      ...Array.from({ length: 4 }, () => Array.from({ length: 4 })),
      undefined,
      undefined,
      undefined,
      false,
    ]);
  });
});

const tenThousand = "const l = Array.from({ length: 10000 }, () => 1);";

describe("interpreter resource limits", () => {
  it.each([
    ["[1].map(() => { while (true) { } });", "This statement runs too long."],
    ["run();", "exceeds 200 frames"],
    ["[1].forEach(() => run());", "exceeds 200 frames"],
    ["let l = [1]; for (;;) l = l.concat(l);", "An array must have at most 10000 elements."],
    ["Array.from({ length: 1e9 });", "An array must have at most 10000 elements."],
    ["const l = []; for (;;) l.push(1);", "An array must have at most 10000 elements."],
    ["let l = [1]; for (;;) l = [...l, ...l];", "An array must have at most 10000 elements."],
    ["let s = 'x'; for (;;) s += s;", "A string must have at most 100000 characters."],
    ["let s = 'x'; for (;;) s = `${s}${s}`;", "A string must have at most 100000 characters."],
    ["'x'.repeat(1e9);", "A string must have at most 100000 characters."],
    ["'x'.padStart(1e9);", "A string must have at most 100000 characters."],
    ["const l = []; l.push(l); return `${l}`;", "This value is too deeply nested"],
    ["const l = []; l.push(l); return JSON.stringify(l);", "This value is too deeply nested"],
    ["let l = [1]; for (let i = 0; i < 60; i++) l = [l, l]; return JSON.stringify(l);", "runs too long"],
    ["let l = [1]; for (let i = 0; i < 60; i++) l = [l, l]; return l.flat(99).length;", "."],
    ["const l = []; l.push(l); return l.flat(Infinity);", "."],
    ["[1].map(() => { Array.from({ length: 'many' }); for (;;) { } });", "This statement runs too long."],
    ["[1].map(() => { Array.from({ length: -1e300 }); for (;;) { } });", "This statement runs too long."],
    [`${tenThousand} l.map(() => structuredClone(l));`, "This statement runs too long."],
    [`${tenThousand} const s = 'x'.repeat(9999); l.map(() => l.map(() => s.indexOf('xxy')));`, "runs too long"],
    [
      `${tenThousand} const s = 'x'.repeat(90000); const o = {}; l.map((_, i) => (o[s.slice(i)] = i));`,
      "runs too long",
    ],
    [`${tenThousand} JSON.stringify(l.map(() => l));`, "This statement runs too long."],
    [`${tenThousand} [].concat(...l.map(() => l));`, "An array must have at most 10000 elements."],
    [`${tenThousand} l.map(() => ({ ...l }));`, "This statement runs too long."],
    [`${tenThousand} l.map(() => { const [, ...rest] = l; return rest; });`, "This statement runs too long."],
    [`${tenThousand} l.map(() => { const { a, ...rest } = l; return rest; });`, "This statement runs too long."],
    [`${tenThousand} const s = 'x'.repeat(99999); l.map(() => s.toUpperCase());`, "This statement runs too long."],
    [`${tenThousand} const s = 'x'.repeat(9999); l.map(() => { const [a] = s; });`, "This statement runs too long."],
    ["let o = {}; for (;;) o = { o };", "limit of 50000 values"],
    ["let o = {}; for (let i = 0; ; i++) o['k' + i] = [i];", "limit of 50000 values"],
  ])("fail a program that exceeds a limit: %s", (body, message) => {
    const program = compileProgram(
      `function run() { try { ${body} } catch (e) { if (!e.message.includes("nested")) return "caught"; throw e; } }`,
    );
    const thread = start(program, "run", [], {});
    const result = advance(program, thread, 1_000_000);
    expect(result).toMatchObject({ kind: "failed" });
    expect(result.kind === "failed" && result.message).toContain(message);
  });

  it("allow cloning a thread that holds a long chain of objects", () => {
    const program = compileProgram(
      "function run() { let o = {}; for (let i = 0; i < 12000; i++) o = { o }; return o; }",
    );
    const thread = start(program, "run", [], {});
    expect(advance(program, thread, limits.threadSize).kind).toBe("returned");
    expect(cloneThread(thread).state.kind).toBe("returned");
  });
});
