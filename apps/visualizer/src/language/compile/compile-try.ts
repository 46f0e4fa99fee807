import type { Builder, Exit, Guard } from "./builder.ts";
import type { CompileStatement } from "./compile-loops.ts";
import { scopeDistanceTo } from "./names.ts";
import { bindPattern } from "./patterns.ts";
import { isMissing, containsFunction, type Node } from "./syntax.ts";

type Try = Extract<Node, { type: "TryStatement" }>;

/** Compiles `try`, `catch` and `finally`. Limit errors cannot be caught and end the run. */
export function compileTry(builder: Builder, node: Try, statement: CompileStatement): void {
  const { next } = builder.scope;
  const { finalizer } = node;
  const outer = isMissing(finalizer) ? undefined : beginTryRegion(builder, finalizer);
  compileTryCatch(builder, node, statement);
  if (outer !== undefined && !isMissing(finalizer)) {
    endTryRegion(builder, outer);
    statement(builder, finalizer);
    const end = builder.emit(finalizer, "jump");
    registerHandler(builder, outer);
    const slot = builder.allocateSlots(1);
    builder.emit(finalizer, "store", slot);
    statement(builder, finalizer);
    builder.emit(finalizer, "load", slot);
    builder.emit(finalizer, "throw");
    builder.patchJumps([end]);
  }
  builder.releaseSlots(node, next);
}

/** Compiles the `finally` blocks between the current position and the target of a `break` or `continue`. */
export function compileFinalizersForJump(builder: Builder, node: Node, exit: Exit, statement: CompileStatement): void {
  compileFinalizers(builder, node, builder.exits.indexOf(exit) + 1, statement);
}

/** Compiles all `finally` blocks that enclose a `return`. The return value is on the stack before and after them. */
export function compileFinalizersForReturn(builder: Builder, node: Node, statement: CompileStatement): void {
  const finalizes = builder.exits.some((exit) => exit.kind === "guard" && exit.guard.finalizer !== undefined);
  if (!finalizes) return;
  // The stack does not survive a `catch` inside `finally`; a slot of the function's own scope does.
  const slot = builder.allocateSlots(1, builder.root);
  builder.emit(node, "storeAbove", slot, scopeDistanceTo(builder, builder.root));
  compileFinalizers(builder, node, 0, statement);
  builder.emit(node, "popScopes", 0);
  builder.emit(node, "load", slot);
  builder.root.next -= 1;
}

function compileTryCatch(builder: Builder, node: Try, statement: CompileStatement): void {
  const { handler } = node;
  if (isMissing(handler)) return statement(builder, node.block);
  const { next } = builder.scope;
  const guard = beginTryRegion(builder, undefined);
  statement(builder, node.block);
  endTryRegion(builder, guard);
  const end = builder.emit(node, "jump");
  registerHandler(builder, guard);
  // Clean up the state that the block left when it threw.
  if (!containsFunction(node.block)) builder.clearSlotsFrom(handler, next);
  builder.inBlock(handler, [], () => {
    if (isMissing(handler.param)) builder.emit(handler, "pop");
    else bindPattern(builder, handler.param, "let");
    statement(builder, handler.body);
  });
  builder.patchJumps([end]);
}

function beginTryRegion(builder: Builder, finalizer: Node | undefined): Guard {
  const { nextAddress, block, scope } = builder;
  const guard: Guard = { ranges: [], openedAt: nextAddress, finalizer, block, scope };
  builder.exits.push({ kind: "guard", guard });
  return guard;
}

function endTryRegion(builder: Builder, guard: Guard): void {
  builder.exits.pop();
  guard.ranges.push({ from: guard.openedAt, to: builder.nextAddress });
}

/** Points the guarded ranges to this handler, which starts with the thrown value on the stack. */
function registerHandler(builder: Builder, guard: Guard): void {
  for (const piece of guard.ranges) {
    builder.handlers.push({ ...piece, target: builder.nextAddress, level: guard.scope.level });
  }
}

/**
 * Compiles the `finally` blocks of the exits from `first` on, innermost first. Each is guarded by the enclosing exits,
 * not by its own `try`. After the following jump or return, all guards apply again.
 */
function compileFinalizers(builder: Builder, node: Node, first: number, statement: CompileStatement): void {
  const left = builder.exits.slice(first);
  const { block, scope } = builder;
  for (const exit of left.toReversed()) {
    builder.exits.pop();
    if (exit.kind !== "guard") continue;
    const { guard } = exit;
    guard.ranges.push({ from: guard.openedAt, to: builder.nextAddress });
    if (guard.finalizer === undefined) continue;
    builder.emit(node, "popScopes", guard.scope.level);
    builder.block = guard.block;
    builder.scope = guard.scope;
    statement(builder, guard.finalizer);
  }
  builder.exits.push(...left);
  for (const exit of left) if (exit.kind === "guard") exit.guard.openedAt = builder.nextAddress;
  builder.block = block;
  builder.scope = scope;
}
