import type { AnyMachineSnapshot, AnyStateNode } from "xstate";
import type { ActorRecord } from "./snapshots.ts";
import type { StoredSystem, System } from "./system.ts";

// A replaced state is stored without being entered, so nothing starts what XState starts on entry (R41).

/** The state that is replaced, as JSON, and the names of the work that stays pending. */
export interface Replaced {
  readonly state: string;
  readonly alarms: readonly string[];
  readonly effects: readonly string[];
}

/** Restores the actors of a state for `act`, and discards the result. */
type Restore = (state: StoredSystem, act: (system: System) => void) => void;

/**
 * Throws if a state would wait for something that never happens. What the previous state waited for is accepted, so that
 * an administrator can correct the context before retrying a failed timer or promise.
 */
export function requireProgress(state: StoredSystem, replaced: Replaced, restore: Restore): void {
  const previous = JSON.parse(replaced.state) as StoredSystem;
  const known = previous.isStarted ? findStalls(previous, replaced, restore) : [];
  const stall = findStalls(state, replaced, restore).find((each) => !known.includes(each));
  if (stall !== undefined) throw new Error(`${stall}; store a state before it, and send the event that enters it`);
}

function findStalls(state: StoredSystem, pending: Replaced, restore: Restore): readonly string[] {
  const stalls: string[] = [];
  try {
    restore({ ...state, status: "active" }, (system) => {
      if (state.status !== "active") return void stalls.push(...findIgnoredStates(state, system));
      for (const record of system.running) stalls.push(...findMissingWork(record, pending));
      for (const record of system.running) stalls.push(...findTransientStates(record, system));
    });
  } catch {
    // The previous state may be unusable, and a guard may need the event that enters its state.
  }
  return stalls;
}

function activeStatesOf(record: ActorRecord | undefined): readonly AnyStateNode[] {
  return record?.source.kind === "machine" ? (record.actor.getSnapshot() as AnyMachineSnapshot)._nodes : [];
}

function findIgnoredStates({ status }: StoredSystem, { running: [root] }: System): readonly string[] {
  const active = activeStatesOf(root);
  if (status === "stopped" || active.some((node) => node.parent === undefined && isDone(node, active))) return [];
  const leaves = active.filter(({ type }) => type === "atomic");
  return leaves.map(
    ({ id }) => `the state ${id} cannot run, because "status" is ${JSON.stringify(status)} instead of "active"`,
  );
}

function* findMissingWork(record: ActorRecord, { alarms, effects }: Replaced): Generator<string> {
  const { actor, source, children, timers } = record;
  if (source.kind === "promise" && !effects.includes(actor.sessionId))
    yield `nothing would start the promise actor ${JSON.stringify(actor.id)}`;
  for (const alarm of timers.awaited) if (!alarms.includes(alarm)) yield `nothing would start the timer ${alarm}`;
  if (source.kind !== "machine") return;
  for (const { id, node } of source.chart.invokesOfStates(activeStatesOf(record)).values()) {
    if (!children.some((child) => child.actor.id === id))
      yield `nothing would start the actor that the state ${node.id} invokes`;
  }
}

/** The states that XState would have left in the step that entered them. */
function* findTransientStates(record: ActorRecord, system: System): Generator<string> {
  const active = activeStatesOf(record);
  if (active.length === 0) return;
  for (const node of active) {
    const isAwaited = node.parent === undefined || node.transitions.has(`xstate.done.state.${node.id}`);
    if (isAwaited && isDone(node, active)) yield `nothing would complete ${node.id}, which is in a final state`;
  }
  // For this event, XState takes only the eventless transitions.
  system.sendTo({ sessionId: record.actor.sessionId }, { type: "xstate.init" });
  const left = active.findLast((node) => !activeStatesOf(record).includes(node));
  if (left !== undefined) yield `nothing would take the eventless transition from the state ${left.id}`;
}

function isDone(node: AnyStateNode, active: readonly AnyStateNode[]): boolean {
  const children = active.filter(({ parent }) => parent === node);
  if (node.type === "parallel") return children.every((child) => child.type === "final" || isDone(child, active));
  return children.some(({ type }) => type === "final");
}
