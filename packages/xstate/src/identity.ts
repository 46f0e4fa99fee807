import { fnv1a } from "@quorate/primitives";
import type { AnyStateNode, AnyTransitionDefinition } from "xstate";

// Pure functions that recognize a state, a transition or a function after its chart was edited.

/** A state, as it was named when work was started in it. */
export interface StateName {
  readonly state: string;
  /** The keys from the root to the state. They stay the same when the id of the state or of the machine changes. */
  readonly path?: string | undefined;
}

/** A fingerprint of the transitions that are taken when a timer fires or an actor ends. */
export interface Reaction {
  /** The keys of the target states. */
  readonly targets?: string | undefined;
  /** A hash of the targets, guards and actions. */
  readonly hash?: string | undefined;
}

/** The stored name of a state. */
export function stateNameOf({ id, path }: AnyStateNode): StateName {
  return { state: id, path: path.join(".") };
}

/** The name of a state of which only the id is known. A default id is the machine's id and the path. */
export function nameFromId(state: string): StateName {
  return { state, path: /\.(.*)/s.exec(state)?.[1] };
}

/** Finds a state by its id, or else by its path. */
export function findState(nodes: readonly AnyStateNode[], { state, path }: StateName): AnyStateNode | undefined {
  return nodes.find(({ id }) => id === state) ?? nodes.find((node) => node.path.join(".") === path);
}

/** Whether a state has the same key or the same parent as the named one, as it does after a move or a rename. */
export function sharesKeyOrParent({ path }: StateName, node: AnyStateNode): boolean {
  const keys = path?.split(".") ?? [];
  return keys.at(-1) === node.key || keys.slice(0, -1).join(".") === node.path.slice(0, -1).join(".");
}

/** Describes transitions. `other` is anything else that distinguishes them, such as the input of their actor. */
export function fingerprintTransitions(transitions: readonly AnyTransitionDefinition[], other?: unknown): Reaction {
  const targets = transitions.flatMap(({ target = [] }) => target.map(({ key }) => key)).join();
  const code = transitions.map(({ guard, actions }) => fingerprintOf([guard, actions]));
  return { targets: targets || undefined, hash: hash([targets, ...code, fingerprintOf(other)].join("\n")) };
}

/** Whether two transition fingerprints have the same, non-empty targets. */
export function haveSameTargets(one: Reaction, other: Reaction): boolean {
  return one.targets !== undefined && one.targets === other.targets;
}

/**
 * Pairs stored items with those of the current chart, by each criterion in turn. A criterion pairs two remaining items
 * only if neither of them also matches another item.
 */
export function matchByCriteria<Old, New>(
  olds: readonly Old[],
  news: readonly New[],
  criteria: readonly ((old: Old, current: New) => boolean)[],
): Map<Old, New> {
  const pairs = new Map<Old, New>();
  for (const matches of criteria) {
    const taken = new Set(pairs.values());
    const [open, free] = [olds.filter((old) => !pairs.has(old)), news.filter((each) => !taken.has(each))];
    if (open.length === 0 || free.length === 0) break;
    for (const old of open) {
      const [found, ...others] = free.filter((each) => matches(old, each));
      if (found === undefined || others.length > 0) continue;
      if (!open.some((rival) => rival !== old && matches(rival, found))) pairs.set(old, found);
    }
  }
  return pairs;
}

const depthMax = 6;

function fingerprintOf(value: unknown, depth = 0): string {
  if (depth > depthMax) return "";
  if (typeof value === "function") {
    // The source of a built-in action is the same for all its uses.
    const { resolve, type, assignment, event } = value as unknown as Readonly<Record<string, unknown>>;
    return resolve === undefined ? normalizeSource(value) : fingerprintOf([type, assignment, event], depth + 1);
  }
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .map(([key, field]) => `${key}:${fingerprintOf(field, depth + 1)}`)
    .join();
}

const stringOrComment = /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\[^]|[^`\\])*`)|\/\/.*|\/\*[^]*?\*\//g;
/** How TypeScript, esbuild, Vite and webpack refer to an import: `(0, mail_1.send)(…)`. */
const importPrefix = /(?:\(\s*0\s*,\s*)?\b(?:\w+_\d+|import_\w+|_\w+_\d+__)\.(?=[\p{L}_$])/gu;
const syntax = /=>|\b(?:async|await|const|function|let|return|undefined|var|void(?: 0)?)\b/g;
const word = /(\.?\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?)(?![\p{L}\p{N}])|[\p{L}\p{N}_$]+|[-+*/%<>!&|?]/gu;

/** Reduces a function's source to its names, literals and operators, omitting what formatters and compilers change. */
export function normalizeSource(code: unknown): string {
  const text = String(code).replace(stringOrComment, "$1 ").replace(importPrefix, " ").replace(syntax, " ");
  const words = [...text.matchAll(word)].map(([all, digits]) => (digits ? Number(digits.replaceAll("_", "")) : all));
  // A compiler may expand `{ send }` to `{ send: mail_1.send }`.
  return words.filter((each, index) => each !== words[index - 1]).join(" ");
}

/** FNV-1a, as eight hexadecimal digits. */
export function hash(text: string): string {
  return fnv1a(text).toString(16).padStart(8, "0");
}
