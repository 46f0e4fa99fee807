import type { Alarm, Alarms } from "@quorate/machine";
import type { AnyEventObject } from "xstate";

/** Per id: how many delayed events are pending, and the name of the alarm that `cancel(id)` removes, if any. */
export type PendingTimers = Readonly<Record<string, Timer>>;

/** The pending delayed events that share an id. */
interface Timer {
  /** The number of pending events. */
  readonly count: number;
  /** The name of the alarm that `cancel(id)` removes, if any. */
  readonly latest?: string;
}

/** Carries the id of a delayed event through its alarm. The machine never sees this property. */
const idKey = "quorate.timer";

/**
 * Maps XState's scheduler to alarms, for one transition. An alarm replaces another of the same name, but XState
 * delivers both of two events with the same id, and can cancel only the later one, until either is delivered.
 */
export class Timers {
  readonly #pending: Map<string, Timer>;
  readonly #alarms = new Map<string, Alarm | null>();
  readonly #random: () => number;

  constructor(pending: PendingTimers | undefined, random: () => number) {
    this.#pending = new Map(Object.entries(pending ?? {}));
    this.#random = random;
  }

  /** To be stored with the state. */
  get pending(): PendingTimers | undefined {
    return this.#pending.size === 0 ? undefined : Object.fromEntries(this.#pending);
  }

  /** The alarm changes of this transition. */
  get alarms(): Alarms | undefined {
    return this.#alarms.size === 0 ? undefined : Object.fromEntries(this.#alarms);
  }

  set(event: AnyEventObject, afterMs: number, id: string | undefined): void {
    // The state that sets an `after` timer cancels it on exit, so there is never a second one to keep track of.
    if (id === undefined || id.startsWith("xstate.after.")) {
      return this.#add(id ?? `xstate.raise.${this.#random()}`, afterMs, event);
    }
    const { count = 0 } = this.#pending.get(id) ?? {};
    const latest = count === 0 ? id : `${id}.${this.#random()}`;
    this.#pending.set(id, { count: count + 1, latest });
    this.#add(latest, afterMs, { ...event, [idKey]: id });
  }

  cancel(id: string): void {
    const { latest } = this.#pending.get(id) ?? { latest: id };
    if (latest === undefined) return;
    this.#alarms.set(latest, null);
    this.#release(id);
  }

  /** Notes the delivery of an event, and returns the event as the machine raised it. */
  received({ [idKey]: id, ...event }: AnyEventObject): AnyEventObject {
    if (typeof id === "string") this.#release(id);
    return event;
  }

  #add(name: string, afterMs: number, input: AnyEventObject): void {
    // Keeps the alarms in the order in which they were last set.
    this.#alarms.delete(name);
    this.#alarms.set(name, { afterMs, transition: "delayed", input });
  }

  #release(id: string): void {
    const { count = 0 } = this.#pending.get(id) ?? {};
    if (count > 1) this.#pending.set(id, { count: count - 1 });
    else this.#pending.delete(id);
  }
}
