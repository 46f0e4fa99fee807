import type { AnyStateNode } from "xstate";
import type { Chart, Delay } from "./chart.ts";
import {
  type Reaction,
  type StateName,
  haveSameTargets,
  sharesKeyOrParent,
  findState,
  nameFromId,
  stateNameOf,
  matchByCriteria,
} from "./identity.ts";
import { unsupportedError } from "./unsupported.ts";

/** The timer of an `after` in an active state, described by the chart that last ran the instance. */
export interface StoredDelay extends StateName, Reaction {
  /** The key in `after`. */
  readonly delay: string;
  /** The name of the alarm, unless it is the type of XState's event for this state and delay. */
  readonly alarm?: string | undefined;
  readonly hasFired?: true | undefined;
  /**
   * Set if the stored snapshot did not record the delay, so that the alarm's name is a guess. The entry is kept after
   * the state is exited, because an alarm with another name could not be cancelled.
   */
  readonly inherited?: "active" | "exited" | undefined;
}

/**
 * The outcome of a fired alarm: the type of the event to deliver, or alarms to set. Both are absent if the alarm is
 * obsolete.
 */
export interface AlarmOutcome {
  readonly type?: string;
  readonly remaining?: readonly (readonly [alarm: string, afterMs: number])[];
}

interface Entry {
  stored: StoredDelay;
  /** The active state that the timer belongs to, if it is known. */
  readonly node: AnyStateNode | undefined;
  /** The matching delay in the current statechart; undefined if there is none. */
  readonly current: Delay | undefined;
}

const prefix = "xstate.after.";

/** Whether this is the type of the event of an `after`, which is also the id of its timer. */
export function isAfterEvent(type: string): boolean {
  return type.startsWith(prefix);
}

/**
 * Connects the `after` timers of one actor with their alarms. XState names a timer after its delay and its state, so an
 * edit of the chart changes the name while the alarm is pending (R30).
 */
export class Delays {
  readonly #chart: Chart;
  #entries: Entry[];
  /** The `after` delays of the active states that have no timer in the snapshot, such as those that an edit added. */
  readonly #unrecorded: readonly Delay[] = [];

  /** Restores an actor's stored timers. `active` lists the actor's active states. */
  constructor(chart: Chart, stored: readonly StoredDelay[] | undefined, active: readonly AnyStateNode[]) {
    this.#chart = chart;
    const delays = chart.delays.filter(({ node }) => active.includes(node));
    if (stored === undefined) {
      this.#entries = delays.map((current) => entryOf(current, { inherited: "active" }));
      return;
    }
    const olds = stored.map((each) => ({ ...each, node: findState(chart.nodes, each), stored: each }));
    const live = olds.filter(({ inherited }) => inherited !== "exited");
    const pairs = matchByCriteria(live, delays, criteria);
    this.#unrecorded = delays.filter((each) => ![...pairs.values()].includes(each));
    this.#entries = olds.flatMap((old) => {
      const [current, { hasFired, inherited }] = [pairs.get(old), old];
      if (current !== undefined) return entryOf(current, { alarm: alarmNameOf(old), hasFired, inherited });
      if (hasFired && inherited === undefined) return [];
      return { stored: old.stored, node: active.find((node) => node === old.node), current };
    });
  }

  /** The timer entries to store with the actor. */
  get stored(): readonly StoredDelay[] | undefined {
    return this.#entries.length === 0 ? undefined : this.#entries.map(({ stored }) => stored);
  }

  /** The alarms that the active states wait for, whether or not they were set. */
  get awaited(): readonly string[] {
    const open = this.#entries.filter(({ stored, current }) => current !== undefined && !stored.hasFired);
    return [...open.map(({ stored }) => alarmNameOf(stored)), ...this.#unrecorded.map(({ type }) => type)];
  }

  /** Records a new timer, and returns the name of its alarm. The caller has cancelled any previous one. */
  start(type: string, random: () => number): string {
    const current = this.#chart.delays.find((delay) => delay.type === type);
    if (current === undefined) return type;
    const isTaken = this.#liveEntries().some(({ stored }) => alarmNameOf(stored) === type);
    const alarm = isTaken ? `${type}.${random()}` : type;
    this.#entries.push(entryOf(current, { alarm }));
    return alarm;
  }

  /** Removes a timer, and returns the alarms to cancel. */
  cancel(type: string): string[] {
    const names = this.#endTimers(({ stored, current }) => (current?.type ?? eventTypeOf(stored)) === type);
    return names.length > 0 || this.#liveEntries().some(({ stored }) => alarmNameOf(stored) === type) ? names : [type];
  }

  /**
   * Removes the timers of states that were exited, including those that the chart no longer cancels. Returns the alarms
   * to cancel.
   */
  retainActive(active: readonly AnyStateNode[]): string[] {
    return this.#endTimers(({ node }) => node !== undefined && !active.includes(node));
  }

  /** Removes all timers of an actor that has stopped, and returns the alarms to cancel. */
  clear(): string[] {
    const names = this.#endTimers(() => true);
    this.#entries = [];
    return names;
  }

  /** Records that an alarm has fired. Throws a TypeError if the chart has no transition for it. */
  fire(alarm: string): AlarmOutcome {
    const named = this.#entries.filter(({ stored }) => alarmNameOf(stored) === alarm);
    const entry = named.find(({ stored }) => stored.inherited !== "exited");
    if (entry !== undefined) return this.#markFired(entry, alarm);
    if (named.length > 0) return {};
    // A failed alarm that no snapshot recorded is retried after its delay was restored.
    return this.#unrecorded.some(({ type }) => type === alarm) ? { type: alarm } : this.#fireUnrecordedAlarm(alarm);
  }

  /**
   * Handles an unrecorded alarm that was set for an earlier version of the chart. Only the alarm's name is known.
   */
  #fireUnrecordedAlarm(alarm: string): AlarmOutcome {
    const { delay, ...name } = parseDelayEventType(alarm, this.#chart.nodes);
    const { nodes } = this.#chart;
    const node = findState(nodes, name);
    const inherited = this.#entries.filter(({ stored }) => stored.inherited !== undefined);
    const sameState = inherited.filter(({ stored }) => node !== undefined && findState(nodes, stored) === node);
    const sameDelay = (node === undefined ? inherited : sameState).filter(({ stored }) => stored.delay === delay);
    const near = sameDelay.filter((each) => each.node !== undefined && sharesKeyOrParent(name, each.node));
    const candidates = [sameDelay, near].find(({ length }) => length === 1) ?? sameState;
    if (candidates.some(({ stored }) => stored.inherited === "exited")) return {};
    const open = candidates.filter(({ stored, current }) => !stored.hasFired && current !== undefined);
    const remaining = open.map(({ stored }) => [alarmNameOf(stored), Number(stored.delay) - Number(delay)] as const);
    // The fired delay was either lengthened or removed by an edit. In both cases, the longer delays must fire at their
    // own times.
    if (open.length > 0 && remaining.every(([, afterMs]) => afterMs > 0)) return { remaining };
    return this.#markFired(open.length === 1 ? open[0] : undefined, alarm);
  }

  #markFired(entry: Entry | undefined, alarm: string): AlarmOutcome {
    if (entry?.current === undefined) {
      throw unsupportedError(
        `the timer ${alarm} matches no delay in the active states of ${this.#chart.machine.id}; restore the delay and retry, or discard it if it is obsolete`,
      );
    }
    entry.stored = { ...entry.stored, hasFired: true };
    return { type: entry.current.type };
  }

  #liveEntries(): Entry[] {
    return this.#entries.filter(({ stored }) => stored.inherited !== "exited");
  }

  #endTimers(hasEnded: (entry: Entry) => boolean): string[] {
    const ended = this.#liveEntries().filter(hasEnded);
    this.#entries = this.#entries.flatMap((entry) => {
      if (!ended.includes(entry)) return entry;
      const { state, path, delay, alarm, inherited } = entry.stored;
      const stored = { state, path, delay, alarm, inherited: "exited" } as const;
      return inherited === undefined ? [] : { stored, node: undefined, current: undefined };
    });
    return ended.map(({ stored }) => alarmNameOf(stored));
  }
}

type RestoredDelay = StoredDelay & { readonly node: AnyStateNode | undefined };

/**
 * The criteria that match a stored timer to a current delay, strongest first. A timer's transitions identify it better
 * than its delay: after `{ 1: a, 4: b }` becomes `{ 4: a, 8: b }`, the delay 4 is a different timer. If the timer's
 * state still exists but is inactive, `migrate` has left it, so only an identical timer in another state matches.
 */
const criteria: readonly ((old: RestoredDelay, current: Delay) => boolean)[] = [
  (old, current) => old.node === current.node && old.hash === current.hash && old.delay === current.delay,
  (old, current) => old.node === current.node && old.hash === current.hash,
  (old, current) => old.node === current.node && haveSameTargets(old, current) && old.delay === current.delay,
  (old, current) => old.node === current.node && haveSameTargets(old, current),
  (old, current) => old.node === current.node && old.delay === current.delay,
  (old, current) => old.node === current.node,
  (old, current) => old.hash === current.hash && old.delay === current.delay && sharesKeyOrParent(old, current.node),
  (old, current) => old.hash === current.hash && old.delay === current.delay,
  (old, current) => old.node === undefined && old.hash === current.hash,
  (old, current) => old.node === undefined && haveSameTargets(old, current),
  (old, current) => old.node === undefined && old.delay === current.delay && sharesKeyOrParent(old, current.node),
  (old, current) => old.node === undefined && old.delay === current.delay,
];

function entryOf(current: Delay, progress: Pick<StoredDelay, "alarm" | "hasFired" | "inherited">): Entry {
  const { node, type, delay, targets, hash } = current;
  const alarm = progress.alarm === type ? undefined : progress.alarm;
  return { stored: { ...stateNameOf(node), delay, targets, hash, ...progress, alarm }, node, current };
}

function eventTypeOf({ delay, state }: StoredDelay): string {
  return `${prefix}${delay}.${state}`;
}

function alarmNameOf(stored: StoredDelay): string {
  return stored.alarm ?? eventTypeOf(stored);
}

/** Splits the event type of an `after` into its delay and state. Both may contain dots. */
function parseDelayEventType(type: string, nodes: readonly AnyStateNode[]): StateName & { readonly delay: string } {
  const rest = type.slice(prefix.length);
  const [, delay = "", state = ""] = /^(\d+\.\d+|[^.]*)\.(.*)$/s.exec(rest) ?? [];
  const known = /^\d/.test(rest) ? undefined : nodes.find(({ id }) => id.includes(".") && rest.endsWith(`.${id}`));
  return known === undefined
    ? { ...nameFromId(state), delay }
    : { ...stateNameOf(known), delay: rest.slice(0, -known.id.length - 1) };
}
