import type { AnyStateNode } from "xstate";
import type { Chart, Invoke } from "./chart.ts";
import { haveSameTargets, sharesKeyOrParent, findState, nameFromId, matchByCriteria } from "./identity.ts";
import type { StoredChild, StoredInvoke } from "./snapshots.ts";

// Matches stored children to the `invoke` entries of the current chart (R30). XState names an invoked actor after its
// state and its index, so after an edit its result would reach no transition, or that of another actor. These functions
// are pure.

type Children = Readonly<Record<string, StoredChild>>;

/** The children to restore, and those that match no invoke of the current chart. */
export interface Rebound {
  readonly children: Children;
  /**
   * Detached children stay in the state but do not run, so their results and timers become failures that can be
   * retried.
   */
  readonly detached: Children;
}

/** Gives each invoked child the id and the logic of its counterpart in the active states. */
export function rebindChildren(chart: Chart, stored: Children, active: readonly AnyStateNode[]): Rebound {
  const olds = Object.entries(stored).flatMap(([key, child]) => toRestoredChild(chart, key, child, stored) ?? []);
  const [children, detached] = [new Map(Object.entries(stored)), new Map<string, StoredChild>()];
  for (const { key } of olds) children.delete(key);
  const pairs = new Map<RestoredChild, Invoke>();
  // A detached child may return to its invoke only if no other has been started for it since.
  for (const isDetached of [undefined, true]) {
    const free = [...chart.invokesOfStates(active).values()].filter(({ id }) => !children.has(id));
    const group = olds.filter(({ child }) => child.isDetached === isDetached);
    for (const [old, invoke] of matchByCriteria(group, free, criteria)) {
      const { id, source, systemId, syncSnapshot } = invoke;
      pairs.set(old, invoke);
      children.set(id, { ...old.child, id, src: source.name, systemId, syncSnapshot });
    }
  }
  for (const { key, id, child, isInvoked, isDefined } of olds.filter((old) => !pairs.has(old))) {
    const isStateful = "value" in child.snapshot || "context" in child.snapshot;
    // Restoring a machine or a reducer without its logic fails with an explanatory error, instead of losing its state.
    if (!child.isDetached && (isDefined ? !isInvoked : isStateful) && !children.has(key)) children.set(key, child);
    else if (child.snapshot.status === "active")
      detached.set(String(child.sessionId), { ...child, id, isDetached: true });
  }
  // The order of the children determines the order of their events.
  const order = new Map(Object.values(stored).map(({ sessionId }, index) => [sessionId, index]));
  const storedPositionOf = ([, { sessionId }]: readonly [string, StoredChild]): number => order.get(sessionId) ?? 0;
  return {
    children: Object.fromEntries(
      [...children].toSorted((one, other) => storedPositionOf(one) - storedPositionOf(other)),
    ),
    detached: Object.fromEntries(detached),
  };
}

/** A stored child that an invoke may have started. */
interface RestoredChild extends Partial<StoredInvoke> {
  readonly key: string;
  readonly id: string;
  readonly child: StoredChild;
  readonly node: AnyStateNode | undefined;
  /** False if it may have been spawned, which a stored snapshot may not record. */
  readonly isInvoked: boolean;
  /** Whether the chart has logic with the stored name. */
  readonly isDefined: boolean;
  /** For inline logic without a `code`: its id, or its index and the number of its kind in the state. */
  readonly position?: string | undefined;
}

const inlineName = /^(.*):invoke:(.*)$/s;
const defaultId = /^\d+\.(.*)$/s;

function toRestoredChild(chart: Chart, key: string, child: StoredChild, all: Children): RestoredChild | undefined {
  const { id = key, invoke, src, isDetached } = child;
  const isSpawned = invoke === false || (id !== key && !isDetached) || /^x:\d+$/.test(id);
  if (child.sessionId === undefined || isSpawned) return undefined;
  const common = { key, id, child, isDefined: chart.sources.some(({ name }) => name === src) };
  if (invoke !== undefined) return { ...common, ...invoke, node: findState(chart.nodes, invoke), isInvoked: true };
  const inline = inlineName.exec(src)?.[1];
  const state = inline ?? defaultId.exec(id)?.[1];
  const name = state === undefined ? undefined : nameFromId(state);
  const node = name && findState(chart.nodes, name);
  const isInvoked = (inline ?? node) !== undefined || state?.startsWith(`${chart.machine.id}.`) === true;
  const names = Object.values(all).map((each) => each.src);
  return { ...common, ...name, node, isInvoked, position: positionOf(src, names) };
}

function positionOf(name: string, names: readonly string[]): string | undefined {
  const [, state, last] = inlineName.exec(name) ?? [];
  if (last === undefined || !/^\d+$/.test(last)) return last;
  return `${last}/${names.filter((each) => /^(.*):invoke:\d+$/s.exec(each)?.[1] === state).length}`;
}

function hasSameLogic(old: RestoredChild, current: Invoke): boolean {
  if (old.code !== undefined) return old.code === current.code;
  if (old.position === undefined) return old.child.src === current.source.name;
  return old.position === positionOf(current.source.name, current.siblings) && canRestoreSnapshot(old, current);
}

/** Whether other logic can take over the child's snapshot. */
function canRestoreSnapshot({ child: { snapshot } }: RestoredChild, { source }: Invoke): boolean {
  if (source.kind !== "machine") return !("value" in snapshot) && "context" in snapshot === (source.kind !== "promise");
  try {
    return "value" in snapshot && source.chart.activeStatesOf(snapshot).length > 0;
  } catch {
    return false;
  }
}

type Criterion = (old: RestoredChild, current: Invoke) => boolean;

const hasSameKeyOrParent: Criterion = (old, current) =>
  old.path !== undefined && sharesKeyOrParent({ state: "", path: old.path }, current.node);

const sameLogic: readonly Criterion[] = [
  (old, current) => old.id === current.id && old.hash === current.hash,
  (old, current) => old.node === current.node && old.hash === current.hash,
  (old, current) => old.node === current.node && haveSameTargets(old, current),
  (old, current) => old.id === current.id,
  (old, current) => old.node === current.node && Number.parseInt(old.id, 10) === Number.parseInt(current.id, 10),
  (old, current) => old.node === current.node,
  (old, current) => old.hash === current.hash && hasSameKeyOrParent(old, current),
  (old, current) => old.hash === current.hash,
  hasSameKeyOrParent,
  () => true,
];

/**
 * Criteria for a child whose logic was edited or renamed, or to which `migrate` has given the names of its new
 * location.
 */
const otherLogic: readonly Criterion[] = [
  (old, current) => old.id === current.id && !defaultId.test(current.id),
  (old, current) => old.node === current.node && old.hash === current.hash && old.id === current.id,
  (old, current) => old.node === current.node && old.hash === current.hash,
  (old, current) => old.node === current.node && old.code !== undefined && haveSameTargets(old, current),
  (old, current) => old.node === undefined && old.hash === current.hash,
  (old, current) => old.id === current.id && old.node !== current.node && old.child.src === current.source.name,
  (old, current) => old.id === current.id && old.hash === undefined && !old.isDefined,
];

function combineCriteria(one: Criterion, other: Criterion): Criterion {
  return (old, current) => one(old, current) && other(old, current);
}

const criteria: readonly Criterion[] = [
  ...sameLogic.map((matches) => combineCriteria(matches, hasSameLogic)),
  ...otherLogic.map((matches) => combineCriteria(matches, canRestoreSnapshot)),
];
