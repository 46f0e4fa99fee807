import type { Alarm } from "@quorate/machine";
import type { AnyEventObject, AnyStateNode } from "xstate";
import { type Delays, type StoredDelay, isAfterEvent } from "./delays.ts";

/** Per id: how many delayed events are pending, and the name of the alarm that `cancel(id)` removes, if any. */
export type PendingTimers = Readonly<Record<string, Timer>>;

/** The pending delayed events that share an id. */
interface Timer {
  /** The number of pending events. */
  readonly count: number;
  /** The name of the alarm that `cancel(id)` removes, if any. */
  readonly latest?: string;
}

/** What is stored with an actor about its delayed events. */
export interface StoredTimers {
  /** Bookkeeping for pending delayed events that have an id; absent if there are none. */
  readonly timers?: PendingTimers | undefined;
  /** The `after` timers of the active states. */
  readonly delays?: readonly StoredDelay[] | undefined;
  /** The names of a child's alarms, which are cancelled when it stops. */
  readonly alarms?: readonly string[] | undefined;
}

/** The input of an alarm: a delayed event with routing properties that the machine never sees. */
export interface DelayedEvent extends AnyEventObject {
  /** The id that the machine gave the event. */
  readonly "quorate.timer"?: string;
  /** The child that scheduled the event, and the alarm's name. Absent for the root. */
  readonly "quorate.from"?: { readonly sessionId: string; readonly alarm: string };
  /** The session id of the receiver, unless that is the sender. */
  readonly "quorate.to"?: string;
  /** Set if the receiver had a transition for the event when it was scheduled. */
  readonly "quorate.handled"?: true;
}

/**
 * Maps XState's scheduler to alarms, for one actor and one transition. An alarm replaces another of the same name, but
 * XState delivers both of two events with the same id, and can cancel only the later one, until either is delivered.
 */
export class Timers {
  readonly #pending: Map<string, Timer>;
  readonly #names: Set<string>;
  readonly #changes: Map<string, Alarm | null>;
  readonly #random: () => number;
  readonly #child: string | undefined;
  readonly #delays: Delays | undefined;

  /**
   * `changes` collects the alarm changes of all actors. `child` is the actor's session id, unless it is the root. Only
   * a machine has `delays`.
   */
  constructor(
    stored: StoredTimers,
    changes: Map<string, Alarm | null>,
    random: () => number,
    { child, delays }: { readonly child: string | undefined; readonly delays: Delays | undefined },
  ) {
    this.#delays = delays;
    this.#pending = new Map(Object.entries(stored.timers ?? {}));
    this.#names = new Set(stored.alarms);
    this.#changes = changes;
    this.#random = random;
    this.#child = child;
  }

  /** The timer state to store with the actor. */
  get stored(): StoredTimers {
    return {
      timers: this.#pending.size === 0 ? undefined : Object.fromEntries(this.#pending),
      delays: this.#delays?.stored,
      alarms: this.#names.size === 0 ? undefined : [...this.#names],
    };
  }

  /** The alarms that the actor is known to wait for, by their names in the instance. */
  get awaited(): readonly string[] {
    const raised = [...this.#pending.values()].flatMap(({ latest }) => latest ?? []);
    return [...(this.#delays?.awaited ?? []), ...raised, ...this.#names].map((alarm) => this.#qualifiedName(alarm));
  }

  set(event: DelayedEvent, afterMs: number, id: string | undefined): void {
    if (id === undefined) return this.#setAlarm(`xstate.raise.${this.#random()}`, afterMs, event);
    if (this.#delays !== undefined && isAfterEvent(id)) {
      // XState may enter an active state again without exiting it.
      this.cancel(id);
      const type = this.#delays.start(id, this.#random);
      return this.#setAlarm(type, afterMs, type === id ? event : { type });
    }
    const { count = 0 } = this.#pending.get(id) ?? {};
    const latest = count === 0 ? id : `${id}.${this.#random()}`;
    this.#pending.set(id, { count: count + 1, latest });
    this.#setAlarm(latest, afterMs, { ...event, "quorate.timer": id });
  }

  cancel(id: string): void {
    if (this.#delays !== undefined && isAfterEvent(id)) {
      for (const alarm of this.#delays.cancel(id)) this.#cancelAlarm(alarm);
      return;
    }
    const { latest } = this.#pending.get(id) ?? { latest: id };
    if (latest === undefined) return;
    this.#cancelAlarm(latest);
    this.#decrementPending(id);
  }

  /** Cancels the `after` timers of all states that are not in `active`. */
  retainActive(active: readonly AnyStateNode[]): void {
    for (const alarm of this.#delays?.retainActive(active) ?? []) this.#cancelAlarm(alarm);
  }

  /** Cancels the timers of an actor that has stopped. The root has no list of its alarms; it ignores those that fire. */
  cancelAll(): void {
    for (const name of [...this.#names, ...(this.#delays?.clear() ?? [])]) this.#cancelAlarm(name);
    for (const { latest } of this.#pending.values()) if (latest !== undefined) this.#cancelAlarm(latest);
    this.#pending.clear();
  }

  /**
   * Records that an alarm has fired, and returns the event as the current chart would have raised it, if one is due.
   */
  onAlarmFired(delayed: DelayedEvent): AnyEventObject | undefined {
    const { "quorate.timer": id, "quorate.from": from, "quorate.to": to, "quorate.handled": _, ...event } = delayed;
    if (id !== undefined) this.#decrementPending(id);
    if (from !== undefined) this.#names.delete(from.alarm);
    if (this.#delays === undefined || !isAfterEvent(event.type) || (id ?? to) !== undefined) return event;
    const { type, remaining = [] } = this.#delays.fire(event.type);
    for (const [alarm, afterMs] of remaining) this.#setAlarm(alarm, afterMs, { type: alarm });
    return type === undefined ? undefined : { type };
  }

  #setAlarm(alarm: string, afterMs: number, event: DelayedEvent): void {
    const sessionId = this.#child;
    if (sessionId !== undefined) this.#names.add(alarm);
    const input = sessionId === undefined ? event : { ...event, "quorate.from": { sessionId, alarm } };
    // Keeps the alarms in the order in which they were last set.
    this.#changes.delete(this.#qualifiedName(alarm));
    this.#changes.set(this.#qualifiedName(alarm), { afterMs, transition: "delayed", input });
  }

  #cancelAlarm(alarm: string): void {
    this.#names.delete(alarm);
    this.#changes.set(this.#qualifiedName(alarm), null);
  }

  #qualifiedName(alarm: string): string {
    return this.#child === undefined ? alarm : `${this.#child}/${alarm}`;
  }

  #decrementPending(id: string): void {
    const { count = 0 } = this.#pending.get(id) ?? {};
    if (count > 1) this.#pending.set(id, { count: count - 1 });
    else this.#pending.delete(id);
  }
}
