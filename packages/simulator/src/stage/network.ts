import type { Frame } from "@quorate/replica";
import type { Flight } from "../world/network.ts";
import type { VirtualTime } from "../world/virtual-time.ts";
import type { NetworkMode } from "./command.ts";

interface SentFrame {
  readonly id: number;
  readonly frame: Frame;
  readonly from: string;
  readonly to: string;
  /** Whether the frame was created by a `duplicate` command. */
  readonly isCopy: boolean;
}

/** A frame that has not arrived yet. */
export interface FrameInFlight extends SentFrame {
  readonly sentAtMs: number;
  readonly dueAtMs: number;
  /** Whether a `deliver` command released the frame. It stays in flight while the receiver is paused. */
  readonly isArriving: boolean;
}

/** The outcome of a frame, and the steps in which it was sent and ended. */
export interface FrameOutcome extends SentFrame {
  readonly sentAt: number;
  readonly endedAt: number | undefined;
  readonly state: "flying" | "arrived" | "lost" | "stopped by a wall" | "its process died";
}

/** A network partition. It blocks frames from `from` to `to`, and in the other direction unless `isOneWay` is set. */
export interface Wall {
  readonly id: number;
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly isOneWay: boolean;
}

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

interface Entry {
  readonly flight: Flight;
  readonly view: Mutable<FrameInFlight>;
  readonly outcome: Mutable<FrameOutcome>;
  cancel: (() => void) | undefined;
}

/** The network of an interactive simulation: frames in flight, partitions and the delivery mode. */
export class StageNetwork {
  readonly #time: VirtualTime;
  readonly #step: () => number;
  readonly #entries = new Map<number, Entry>();
  readonly #outcomes: Mutable<FrameOutcome>[] = [];
  #walls: readonly Wall[] = [];
  #mode: NetworkMode = "flow";
  #ids = 0;
  #wallIds = 0;
  #arrivals = 0;

  /** `step` returns the current step, which is recorded in each {@link FrameOutcome}. */
  constructor(time: VirtualTime, step: () => number) {
    this.#time = time;
    this.#step = step;
  }

  get mode(): NetworkMode {
    return this.#mode;
  }

  get walls(): readonly Wall[] {
    return this.#walls;
  }

  /** How many frames arrived so far. */
  get arrivals(): number {
    return this.#arrivals;
  }

  get count(): number {
    return this.#entries.size;
  }

  /** The frames in flight, oldest first. */
  get list(): readonly FrameInFlight[] {
    return Array.from(this.#entries.values(), ({ view }) => ({ ...view }));
  }

  /** The outcomes of all frames since {@link clearOutcomes}, in the order they were sent. */
  get outcomes(): readonly FrameOutcome[] {
    return this.#outcomes.map((outcome) => ({ ...outcome }));
  }

  /** Discards the outcomes of frames that are no longer in flight. */
  clearOutcomes(): void {
    this.#outcomes.splice(0);
    for (const { outcome } of this.#entries.values()) this.#outcomes.push(outcome);
  }

  /** Sets the delivery mode. Held frames keep their due time. */
  setMode(mode: NetworkMode): void {
    this.#mode = mode;
    for (const entry of this.#entries.values()) {
      if (entry.view.isArriving) continue;
      entry.cancel?.();
      entry.cancel = undefined;
      if (mode === "flow") this.#scheduleDelivery(entry);
    }
  }

  /** Delivers a frame now, before all others, drops it or sends a duplicate. Returns the reason if it cannot. */
  applyToFrame(action: "deliver" | "lose" | "duplicate", id: number): string | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return `frame ${id} is not in flight`;
    if (action === "lose") this.#recordOutcome(entry, "lost");
    else if (action === "duplicate") this.sendFrame(entry.flight, true);
    else {
      if (entry.view.isArriving) return `frame ${id} is already being delivered`;
      entry.cancel?.();
      entry.view.dueAtMs = this.#time.nowMs;
      this.#scheduleDelivery(entry);
      entry.view.isArriving = true;
    }
    return undefined;
  }

  addPartition(from: readonly string[], to: readonly string[], isOneWay: boolean): void {
    this.#walls = [...this.#walls, { id: ++this.#wallIds, from: [...from], to: [...to], isOneWay }];
  }

  /** Removes a partition, or all partitions if `id` is 0. */
  removePartition(id: number): string | undefined {
    const remaining = id === 0 ? [] : this.#walls.filter((wall) => wall.id !== id);
    if (remaining.length === this.#walls.length)
      return id === 0 ? "there are no partitions" : `partition ${id} does not exist`;
    this.#walls = remaining;
    return undefined;
  }

  /** Drops frames addressed to crashed processes. */
  dropFramesToCrashed(): void {
    for (const entry of this.#entries.values()) {
      if (!entry.flight.to.owner.alive) this.#recordOutcome(entry, "its process died");
    }
  }

  /** Puts a frame in flight. */
  sendFrame(flight: Flight, isCopy: boolean = false): void {
    const sent = { id: ++this.#ids, frame: flight.frame, from: flight.from.node, to: flight.to.node, isCopy };
    const { nowMs } = this.#time;
    const entry: Entry = {
      flight,
      view: { ...sent, sentAtMs: nowMs, dueAtMs: nowMs + flight.delayMs, isArriving: false },
      outcome: { ...sent, sentAt: this.#step(), endedAt: undefined, state: "flying" },
      cancel: undefined,
    };
    this.#outcomes.push(entry.outcome);
    this.#entries.set(sent.id, entry);
    if (this.#isBlocked(sent.from, sent.to)) this.#recordOutcome(entry, "stopped by a wall");
    else if (this.#mode === "flow") this.#scheduleDelivery(entry);
  }

  #scheduleDelivery(entry: Entry): void {
    const delayMs = entry.view.dueAtMs - this.#time.nowMs;
    entry.cancel = this.#time.after(delayMs, () => this.#completeDelivery(entry), entry.flight.to.owner);
  }

  #completeDelivery(entry: Entry): void {
    const { from, to } = entry.view;
    // A partition created while the frame was in flight also blocks it.
    if (this.#isBlocked(from, to)) return this.#recordOutcome(entry, "stopped by a wall");
    this.#recordOutcome(entry, "arrived");
    this.#arrivals++;
    entry.flight.arrive();
  }

  #recordOutcome(entry: Entry, state: FrameOutcome["state"]): void {
    entry.cancel?.();
    this.#entries.delete(entry.view.id);
    entry.outcome.state = state;
    entry.outcome.endedAt = this.#step();
  }

  #isBlocked(from: string, to: string): boolean {
    return this.#walls.some(
      (wall) =>
        (wall.from.includes(from) && wall.to.includes(to)) ||
        (!wall.isOneWay && wall.to.includes(from) && wall.from.includes(to)),
    );
  }
}
