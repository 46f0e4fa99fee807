import { distance as editDistance } from "fastest-levenshtein";
import { nativeIndex } from "../library/natives-global.ts";
import { forbiddenNames } from "../library/properties.ts";
import { errorMessages } from "../error-messages.ts";
import type { Block, Builder, Local, SlotScope, TopName } from "./builder.ts";
import type { Node } from "./syntax.ts";

/** What a name resolves to at a position in the source. */
export type Resolution =
  | { readonly kind: "local"; readonly local: Local }
  | { readonly kind: "top"; readonly top: TopName }
  | { readonly kind: "global" | "host" | "native"; readonly index: number }
  | { readonly kind: "early" | "unknown" };

/** The namespaces of built-in functions, as in `Math.max`. */
export const namespaces: ReadonlySet<string> = new Set(
  [...nativeIndex.keys()].filter((name) => name.includes(".")).map((name) => name.slice(0, name.indexOf("."))),
);

/**
 * Resolves a name: variables from the innermost scope outwards, then top-level names, host names and built-in
 * functions.
 */
export function resolveName(builder: Builder, name: string): Resolution {
  for (let block: Block | null = builder.block; block !== null; block = block.up) {
    const local = block.names.get(name);
    if (local !== undefined) {
      for (let inner: Builder | null = builder; inner !== block.builder && inner !== null; inner = inner.parent) {
        inner.usesOuter = true;
      }
      return { kind: "local", local };
    }
    if (block.undeclared.has(name)) return { kind: "early" };
  }
  const top = builder.unit.top.get(name);
  if (top !== undefined) return { kind: "top", top };
  const { globals, awaitable } = builder.unit.hostNames;
  if (globals.includes(name)) return { kind: "global", index: globals.indexOf(name) };
  if (awaitable.includes(name)) return { kind: "host", index: awaitable.indexOf(name) };
  const native = nativeIndex.get(name);
  return native === undefined ? { kind: "unknown" } : { kind: "native", index: native };
}

/** Puts the value of a name on the stack. */
export function loadName(builder: Builder, node: Node, name: string): void {
  const resolution = resolveName(builder, name);
  switch (resolution.kind) {
    case "local": {
      const hops = scopeDistanceTo(builder, resolution.local.scope);
      if (hops === 0) builder.emit(node, "load", resolution.local.slot);
      else builder.emit(node, "loadAbove", resolution.local.slot, hops);
      return;
    }
    case "top":
      builder.emit(node, "loadTop", resolution.top.index);
      return;
    case "global":
      builder.emit(node, "loadGlobal", resolution.index);
      return;
    case "native":
      builder.emit(node, "native", resolution.index);
      return;
    case "host":
      builder.reportProblem(node, errorMessages.notAwaited(name));
      return builder.emitLiteral(node, undefined);
    case "early":
    case "unknown":
      reportUnusableName(builder, node, name, resolution.kind);
      return builder.emitLiteral(node, undefined);
  }
}

/** Compiles an assignment of the top of the stack to a named variable. */
export function storeName(builder: Builder, node: Node, name: string): void {
  const resolution = resolveName(builder, name);
  if (resolution.kind === "local") {
    if (resolution.local.isFunction) builder.reportProblem(node, errorMessages.assignedFunction(name));
    else if (resolution.local.constant) builder.reportProblem(node, errorMessages.assignedConstant(name));
    return storeLocal(builder, node, resolution.local);
  }
  if (resolution.kind === "early" || resolution.kind === "unknown")
    reportUnusableName(builder, node, name, resolution.kind);
  else if (resolution.kind === "top" && resolution.top.code === undefined)
    builder.reportProblem(node, errorMessages.assignedTop(name));
  else if (resolution.kind === "global") builder.reportProblem(node, errorMessages.assignedGlobal(name));
  else builder.reportProblem(node, errorMessages.assignedFunction(name));
  builder.emit(node, "pop");
}

/** Pops the top of the stack into a variable. */
export function storeLocal(builder: Builder, node: Node, local: Local): void {
  const hops = scopeDistanceTo(builder, local.scope);
  if (hops === 0) builder.emit(node, "store", local.slot);
  else builder.emit(node, "storeAbove", local.slot, hops);
}

/** Reports a compile error for a field name, such as `__proto__`, that would expose JavaScript internals. */
export function checkFieldName(builder: Builder, node: Node, name: string): void {
  if (forbiddenNames.has(name)) builder.reportProblem(node, errorMessages.refusedName(name));
}

/** The number of scopes between the current scope and `wanted`. */
export function scopeDistanceTo(builder: Builder, wanted: SlotScope): number {
  let hops = 0;
  for (let scope: SlotScope | null = builder.scope; scope !== wanted && scope !== null; scope = scope.up) hops += 1;
  return hops;
}

function reportUnusableName(builder: Builder, node: Node, name: string, kind: "early" | "unknown"): void {
  builder.reportProblem(
    node,
    kind === "early" ? errorMessages.usedEarly(name) : errorMessages.unknown(name, findSimilarName(builder, name)),
  );
}

/** The most similar name in scope, if any is close. */
function findSimilarName(builder: Builder, name: string): string | undefined {
  const { top, hostNames } = builder.unit;
  const reachable = [...top.keys(), ...hostNames.globals, ...hostNames.awaitable, ...nativeIndex.keys(), ...namespaces];
  for (let block: Block | null = builder.block; block !== null; block = block.up) reachable.push(...block.names.keys());
  let best: string | undefined;
  let shortest = Math.min(3, Math.ceil(name.length / 2));
  for (const other of reachable) {
    const distance = editDistance(name, other);
    if (distance < shortest) [best, shortest] = [other, distance];
  }
  return best;
}
