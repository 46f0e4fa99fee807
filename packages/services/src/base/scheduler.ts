import type { Clock } from "@quorate/replica";

/** What has to be done for a register at some time, by one of the members. */
export interface SchedulerOptions {
  /** How many members are to do it before this one; undefined while this node is no member. */
  readonly rankOf: (register: string) => number | undefined;
  /** If it rejects, it is tried again. */
  readonly act: (register: string) => Promise<void>;
}

/** A member does what is due so much later than the one before it, and later still where those before it are behind. */
const rankMs = 400;
const lagFactor = 3;
/** How much of a new sample goes into the time that others are behind, if they are less so than before. */
const lagWeight = 0.05;
/** Without samples it halves in this time: they were behind because of an outage, and are not any more. */
const lagHalfLifeMs = 2_000;
/** Whoever waits for others looks so often whether they are still as late. */
const lagLookMs = 1_000;

/** After a failure, such as a lost quorum, it is tried again. */
const againMs = 1_000;

/** So much is done at a time: very much may be due at once, when the nodes were away. */
const atOnce = 128;

/** What is due within the same so many milliseconds is done together: so many rounds share frames and syncs. */
const tickMs = 200;

/** The longest that a timer of Node waits. */
const timerMsMax = 2 ** 31 - 1;

interface ScheduledTask {
  readonly register: string;
  /** What is due first is done first. */
  readonly order: number;
  readonly dueMs: number;
  /** How many members were to do it first when it was due; undefined before, and from when on this node does it. */
  turn: number | undefined;
  cancel: () => void;
}

/** Does what is due for registers: the member that comes first at once, the others if that one did not. */
export class Scheduler {
  readonly #clock: Clock;
  readonly #duties = new Map<string, ScheduledTask>();
  readonly #due = new Heap();
  #options: SchedulerOptions | undefined;
  #acting = 0;
  /** How late others did of late what was due. Were they taken for dead, all members would do everything, and be later still. */
  #lagMs = 0;
  #lagAtMs = 0;
  #heldUntil = 0;
  #isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#duties.size;
  }

  begin(options: SchedulerOptions): void {
    this.#options = options;
    this.#actOnSome();
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancel } of this.#duties.values()) cancel();
  }

  /** Nothing is done for so long: more may be found that comes first. */
  hold(ms: number): void {
    this.#heldUntil = this.#clock.now() + ms;
    this.#clock.after(ms, () => this.#actOnSome());
  }

  /** There is something to do for a register in so many milliseconds, in place of what there was. */
  set(register: string, inMs: number, order: number): void {
    this.clear(register);
    if (this.#isStopped) return;
    const now = this.#clock.now();
    const dueMs = tickMs * Math.ceil((now + Math.max(0, inMs)) / tickMs);
    const duty: ScheduledTask = { register, order, dueMs, turn: undefined, cancel: () => {} };
    this.#duties.set(register, duty);
    this.#wait(duty, dueMs - now, () => this.#isDue(duty));
  }

  /** There is nothing to do any more. */
  clear(register: string): void {
    const duty = this.#duties.get(register);
    if (duty === undefined) return;
    duty.cancel();
    this.#duties.delete(register);
    const now = this.#clock.now();
    const lateMs = now - duty.dueMs;
    // Done by the one member before this one, so no patience is in it: each wait would make the next one longer, as long as
    // somebody is dead.
    if (lateMs < 0 || duty.turn !== 1) return;
    const lagMs = this.#lagNow();
    this.#lagMs = lateMs > lagMs ? lateMs : lagMs + lagWeight * (lateMs - lagMs);
    this.#lagAtMs = now;
  }

  #lagNow(): number {
    return this.#lagMs * 0.5 ** ((this.#clock.now() - this.#lagAtMs) / lagHalfLifeMs);
  }

  #wait(duty: ScheduledTask, ms: number, then: () => void): void {
    const rest = ms - timerMsMax;
    duty.cancel = this.#clock.after(Math.min(Math.max(0, ms), timerMsMax), () => {
      if (rest > 0) this.#wait(duty, rest, then);
      else then();
    });
  }

  #isDue(duty: ScheduledTask): void {
    const rank = this.#options?.rankOf(duty.register);
    if (rank === undefined) return this.#wait(duty, againMs, () => this.#isDue(duty));
    duty.turn = rank;
    this.#giveWay(duty, rank, this.#clock.now());
  }

  /** Lets as many members as `rank` do it first. */
  #giveWay(duty: ScheduledTask, rank: number, sinceMs: number): void {
    const leftMs = sinceMs + rank * (rankMs + lagFactor * this.#lagNow()) - this.#clock.now();
    if (rank > 0 && leftMs > 0) {
      return this.#wait(duty, Math.min(leftMs, lagLookMs), () => this.#giveWay(duty, rank, sinceMs));
    }
    this.#due.add(duty);
    this.#actOnSome();
  }

  #actOnSome(): void {
    const options = this.#options;
    while (options !== undefined && !this.#isStopped && this.#acting < atOnce && this.#clock.now() >= this.#heldUntil) {
      const duty = this.#due.take();
      if (duty === undefined) return;
      // Somebody else has done it, or it is due at another time by now.
      if (this.#duties.get(duty.register) !== duty) continue;
      this.#acting++;
      void this.#act(duty, options).finally(() => {
        this.#acting--;
        this.#actOnSome();
      });
    }
  }

  async #act(duty: ScheduledTask, { act }: SchedulerOptions): Promise<void> {
    const isSame = (): boolean => this.#duties.get(duty.register) === duty;
    duty.turn = undefined;
    try {
      await act(duty.register);
      if (isSame()) this.#duties.delete(duty.register);
    } catch {
      if (isSame() && !this.#isStopped) this.#wait(duty, againMs, () => this.#isDue(duty));
    }
  }
}

/** What is due, the first on top. */
class Heap {
  readonly #all: ScheduledTask[] = [];

  add(duty: ScheduledTask): void {
    const all = this.#all;
    let at = all.length;
    for (; at > 0; ) {
      const parent = (at - 1) >> 1;
      const above = all[parent] as ScheduledTask;
      if (above.order <= duty.order) break;
      all[at] = above;
      at = parent;
    }
    all[at] = duty;
  }

  take(): ScheduledTask | undefined {
    const all = this.#all;
    const [first] = all;
    const last = all.pop();
    if (first === undefined || last === undefined || all.length === 0) return first;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const right = left + 1;
      const child =
        right < all.length && (all[right] as ScheduledTask).order < (all[left] as ScheduledTask).order ? right : left;
      const below = all[child];
      if (below === undefined || below.order >= last.order) break;
      all[at] = below;
      at = child;
    }
    all[at] = last;
    return first;
  }
}
