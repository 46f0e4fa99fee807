import type { Builder, Exit } from "./builder.ts";
import { bindPattern } from "./patterns.ts";
import { compileDeclaration } from "./compile-declarations.ts";
import { compileForSideEffects } from "./compile-expressions.ts";
import { isMissing, containsFunction, type Node, type Of } from "./syntax.ts";

type Loop = Extract<Exit, { kind: "loop" | "switch" }>;

/** Compiles one statement. It is passed as a parameter because statements and loops are mutually recursive. */
export type CompileStatement = (builder: Builder, node: Node) => void;

/** Compiles `while` and `do … while`. Each evaluation of the condition is one debugger step. */
export function compileWhile(
  builder: Builder,
  node: Of<"WhileStatement" | "DoWhileStatement">,
  statement: CompileStatement,
): void {
  const loop = beginLoop(builder, "loop");
  const top = builder.nextAddress;
  const compileTest = (): number => {
    builder.beginStatement(node.type === "WhileStatement" ? node : node.test);
    builder.unit.compilers.expression(builder, node.test);
    return builder.emit(node.test, "jumpIfFalse");
  };
  const first = node.type === "WhileStatement" ? compileTest() : undefined;
  compileIteration(builder, loop, node.body, containsFunction(node.body), () => statement(builder, node.body));
  const last = node.type === "DoWhileStatement" ? compileTest() : undefined;
  builder.patchJumps([builder.emit(node, "jump")], top);
  builder.patchJumps([first ?? last ?? 0]);
  endLoop(builder, loop, node);
}

/**
 * Compiles `for (init; test; update)`. The initializer and the first test form one debugger step, as do each update and
 * the following test.
 */
export function compileFor(builder: Builder, node: Of<"ForStatement">, statement: CompileStatement): void {
  const loop = beginLoop(builder, "loop");
  const hasOwnScope = containsFunction(node);
  const compileLoop = (): void => {
    builder.beginStatement(node);
    if (node.init?.type === "VariableDeclaration") compileDeclaration(builder, node.init);
    else if (!isMissing(node.init)) compileForSideEffects(builder, node.init);
    const top = builder.nextAddress;
    if (!isMissing(node.test)) {
      builder.unit.compilers.expression(builder, node.test);
      loop.breaks.push(builder.emit(node.test, "jumpIfFalse"));
    }
    builder.inBlock(node, [], () => {
      statement(builder, node.body);
      builder.patchJumps(loop.continues);
    });
    if (hasOwnScope) builder.emit(node, "freshScope");
    builder.beginStatement(node);
    if (!isMissing(node.update)) compileForSideEffects(builder, node.update);
    builder.patchJumps([builder.emit(node, "jump")], top);
  };
  if (hasOwnScope) builder.inScope(node, () => builder.inBlock(node, [], compileLoop));
  else builder.inBlock(node, [], compileLoop);
  endLoop(builder, loop, node);
}

/**
 * Compiles `for (const element of list)`. Fetching each element, and detecting the end of the list, each count as one
 * debugger step.
 */
export function compileForOf(builder: Builder, node: Of<"ForOfStatement">, statement: CompileStatement): void {
  if (node.await) builder.reportUnsupported(node, "`for await` is", "write `await` inside the loop");
  const loop = beginLoop(builder, "loop");
  const state = builder.allocateSlots(2);
  builder.beginStatement(node);
  builder.unit.compilers.expression(builder, node.right);
  builder.emit(node.right, "iterate", state);
  const begin = builder.emit(node, "jump");
  const top = builder.nextAddress;
  builder.beginStatement(node);
  builder.patchJumps([begin]);
  const end = builder.emit(node, "forOf", 0, state);
  compileIteration(builder, loop, node, containsFunction([node.left, node.body]), () => {
    const { left } = node;
    if (left.type === "VariableDeclaration") {
      const [declared] = left.declarations;
      if (declared !== undefined) bindPattern(builder, declared.id, left.kind === "const" ? "const" : "let");
    } else {
      bindPattern(builder, left, "assign");
    }
    statement(builder, node.body);
  });
  builder.patchJumps([builder.emit(node, "jump")], top);
  builder.patchJumps([end]);
  endLoop(builder, loop, node);
}

/** Compiles `switch`. Evaluating the discriminant is one debugger step. */
export function compileSwitch(
  builder: Builder,
  node: Of<"SwitchStatement">,
  statements: (builder: Builder, nodes: readonly Node[]) => void,
): void {
  const exit = beginLoop(builder, "switch");
  const slot = builder.allocateSlots(1);
  builder.beginStatement(node);
  builder.unit.compilers.expression(builder, node.discriminant);
  builder.emit(node, "store", slot);
  const jumps = node.cases.map((part) => {
    if (isMissing(part.test)) return undefined;
    builder.emit(part, "load", slot);
    builder.unit.compilers.expression(builder, part.test);
    builder.emit(part, "!==");
    return builder.emit(part, "jumpIfFalse");
  });
  const otherwise = builder.emit(node, "jump");
  let hasDefault = false;
  builder.inBlock(node, [], () => {
    node.cases.forEach((part, index) => {
      const jump = jumps[index];
      hasDefault ||= jump === undefined;
      builder.patchJumps([jump ?? otherwise]);
      statements(builder, part.consequent);
    });
  });
  if (!hasDefault) builder.patchJumps([otherwise]);
  endLoop(builder, exit, node);
}

/** Compiles one loop iteration, in its own scope if closures created in it may outlive it. */
function compileIteration(builder: Builder, loop: Loop, part: Node, mayOutlive: boolean, body: () => void): void {
  const { level } = builder.scope;
  const compileBody = (): void => {
    builder.inBlock(part, [], () => {
      body();
      builder.patchJumps(loop.continues);
    });
  };
  if (!mayOutlive) return compileBody();
  builder.inScope(part, compileBody);
  builder.emit(part, "popScopes", level);
}

function beginLoop(builder: Builder, kind: Loop["kind"]): Loop & { readonly first: number } {
  const loop = { kind, breaks: [], continues: [], first: builder.scope.next };
  builder.exits.push(loop);
  return loop;
}

/** Compiles the common exit of a loop: ends its scopes, and frees and clears its slots. */
function endLoop(builder: Builder, loop: Loop & { readonly first: number }, node: Node): void {
  builder.exits.pop();
  builder.patchJumps(loop.breaks);
  builder.emit(node, "popScopes", builder.scope.level);
  // Closures created in a loop iteration keep that iteration's scope. Only closures in a switch use this scope's slots.
  if (loop.kind === "switch") return builder.releaseSlots(node, loop.first);
  builder.clearSlotsFrom(node, loop.first);
  builder.scope.next = loop.first;
}
