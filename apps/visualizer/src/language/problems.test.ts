import { describe, expect, it } from "vitest";
import { compile } from "./compile/compile.ts";
import { compileErrorsOf, compileProgram } from "./language.test-support.ts";
import { getConstant, hasFunction } from "./program.ts";

const errorsInFunctionBody = (body: string): readonly string[] =>
  compileErrorsOf(`async function run(given) {\n${body}\n}`);

describe("compile errors", () => {
  it("report the position of the syntax error in each source text", () => {
    expect(compileErrorsOf("const a = ;", "function f( {", "const fine = missing;")).toStrictEqual([
      "text0.ts:1:11 Unexpected token.",
      "text1.ts:1:14 Unexpected token.",
    ]);
  });

  it("report all undefined names and invalid assignments together, with spelling suggestions", () => {
    expect(
      compileErrorsOf(
        `function run(answers) {
  const total = isQuorm(answers);
  total = 1;
  limit = 2;
  run = 3;
  self = 4;
  return answer.length + Math.maxx(1) + completelyElse;
}`,
        "const limit = 3; function isQuorum() {}",
      ),
    ).toStrictEqual([
      "text0.ts:2:17 `isQuorm` is not defined; did you mean `isQuorum`?",
      "text0.ts:3:3 Cannot assign to `total`: it is a constant. Declare it with `let`.",
      "text0.ts:4:3 Cannot assign to `limit`: top-level declarations are immutable.",
      "text0.ts:5:3 Cannot assign to `run`: it is a function.",
      "text0.ts:6:3 Cannot assign to `self`: it is provided by the runtime. Modify its fields instead.",
      "text0.ts:7:10 `answer` is not defined; did you mean `answers`?",
      "text0.ts:7:26 `Math.maxx` is not supported.",
      "text0.ts:7:41 `completelyElse` is not defined.",
    ]);
  });

  it("report a name that is declared twice or collides with a host name", () => {
    expect(compileErrorsOf("function a() {}\nconst b = 1;", "\nconst b = 2;\nfunction ask() {}")).toStrictEqual([
      "text1.ts:2:7 `b` is already declared in text0.ts, line 2. Rename one of the declarations.",
      "text1.ts:3:10 `ask` is already declared in the runtime. Rename one of the declarations.",
    ]);
    expect(compileErrorsOf("const a = 1; const a = 2;")).toStrictEqual([
      "text0.ts:1:20 Identifier 'a' has already been declared.",
    ]);
  });

  it("report use before declaration, even if an outer variable has the same name", () => {
    expect(
      errorsInFunctionBody("given();\n{ given(); let given = 1; }\nconst x = x;\nconst again = () => again();"),
    ).toStrictEqual([
      "text0.ts:3:3 `given` is used before its declaration. Move the declaration up.",
      "text0.ts:4:11 `x` is used before its declaration. Move the declaration up.",
    ]);
  });

  it("report an asynchronous call without await, and await outside an async function", () => {
    expect(errorsInFunctionBody("ask(1);\nconst f = ask;\nawait ask(2);\nreturn ask(3);")).toStrictEqual([
      "text0.ts:2:1 `ask` is asynchronous: write `await ask(…)`.",
      "text0.ts:3:11 `ask` is asynchronous: write `await ask(…)`.",
      "text0.ts:5:8 `ask` is asynchronous: write `await ask(…)`.",
    ]);
    expect(errorsInFunctionBody("run(1);\nawait run(2);\nreturn run(3);")).toStrictEqual([
      "text0.ts:2:1 `run` is asynchronous: write `await run(…)`.",
    ]);
    expect(compileErrorsOf("const x = await ask(1);")).toStrictEqual([
      "text0.ts:1:11 `await` is allowed only inside an `async` function.",
    ]);
  });

  it.each([
    ["class A {}", "Classes are not supported; use functions and plain objects."],
    ["var a = 1;", "`var` is not supported; use `const` or `let`."],
    ["return this;", "`this` is not supported; pass the object as an argument."],
    ["return /a/;", "Regular expressions are not supported; use string methods."],
    ["return 1n;", "BigInt values are not supported; use numbers."],
    ["return new Map();", "`new` is not supported; use plain objects and arrays; only `new Error(…)` works."],
    ["const g = function* () {};", "Generators are not supported; return an array."],
    ["for (const k in given) given();", "`for … in` is not supported; write `for (const key of Object.keys(object))`."],
    ["a: for (;;) break a;", "Labels are not supported; use a function with `return`."],
    ["return (1, 2);", "The comma operator is not supported; write two statements."],
    ["return given == 1;", "Compare with `===` and `!==`; `==` and `!=` are allowed only with `null`."],
    ["return given.__proto__;", "The field name `__proto__` is not allowed."],
    ["return { constructor: 1 };", "The field name `constructor` is not allowed."],
    ["enum E { A }", "Enums are not supported; use strings."],
    ["return import('x');", "Imports are not supported; the engine and the machine share one scope."],
    ["return window;", "`window` is not defined."],
    ["return globalThis.fetch;", "`globalThis` is not defined."],
    ["return Date.now() + Math.random();", "`Date` is not defined."],
    [
      "const { [given]: a, ...rest } = given;",
      "A rest element next to a computed key is not supported; copy the object and `delete` the field.",
    ],
    ["return [1, , 2];", "Arrays with holes are not supported; write `undefined`."],
    ["return { get a() { return 1; } };", "`get` and `set` are not supported; use a function."],
    ["return given instanceof given;", "`instanceof` is not supported; check a field such as `kind`."],
  ])("report unsupported syntax: %s", (body, message) => {
    expect(errorsInFunctionBody(body)[0]).toContain(message);
  });

  it("report imports, mutable variables and statements at the top level", () => {
    expect(compileErrorsOf('import { a } from "./a.ts";\nlet n = 1;\nfor (;;) {}\nexport default 4;')).toStrictEqual([
      "text0.ts:1:1 Imports are not supported; the engine and the machine share one scope.",
      "text0.ts:2:1 Top-level variables must be declared with `const`.",
      "text0.ts:3:1 Only functions, constants and types are allowed at the top level.",
      "text0.ts:4:1 Default exports are not supported; declare a named function.",
    ]);
  });

  it("report a top-level constant whose initializer fails", () => {
    expect(
      compileErrorsOf("const a = 1;\nconst b = first();\nfunction first() {\n  return c.x;\n}\nconst c = {};"),
    ).toStrictEqual(["text0.ts:4:10 Error in a top-level constant: `c` is used before it is initialized."]);
    expect(compileErrorsOf("const a = [1].map(3);")[0]).toContain("`map` requires a function, got 3.");
    expect(compileErrorsOf("const a = self.x;")[0]).toContain("`self` is not available");
    expect(compileErrorsOf("const f = () => f();\nconst x = f();")[0]).toContain("exceeds 200 frames");
  });

  it("report source that is too large or too deeply nested", () => {
    const finals = `${"try {} finally { ".repeat(40)}${"}".repeat(40)}`;
    for (const body of [`return given${".b".repeat(50_000)};`, finals, "given();".repeat(60_000)]) {
      expect(errorsInFunctionBody(body)).toStrictEqual(["text0.ts:1:1 The code is too large or too deeply nested."]);
    }
  });

  it("are returned instead of thrown for malformed source", () => {
    for (const text of [
      "",
      "\u0000",
      "(".repeat(3000),
      "`${",
      "'",
      "@",
      "let",
      "function",
      "export",
      "}",
      "=>",
      "#x in y",
    ]) {
      expect(["program", "problems"]).toContain(compile([{ name: "t", text }], { awaitable: [], globals: [] }).kind);
    }
  });
});

describe("compiled program", () => {
  it("shares top-level functions and constants between all source texts", () => {
    const program = compileProgram(
      "export const limit = two() + 1;\nconst { a, b: [c] } = { a: 1, b: [2] };",
      "function two() { return 2; }\nconst three = () => limit;",
    );
    expect(program.functionNames).toStrictEqual(["two", "three"]);
    expect([hasFunction(program, "three"), hasFunction(program, "limit")]).toStrictEqual([true, false]);
    expect(["limit", "a", "c", "none"].map((name) => getConstant(program, name))).toStrictEqual([3, 1, 2, undefined]);
  });
});
