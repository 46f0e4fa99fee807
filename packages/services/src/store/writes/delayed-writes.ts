import { Timer } from "@quorate/primitives";
import type { Clock, Intents } from "@quorate/replica";

/** The writes that wait on one register, in order of arrival. */
interface Queue {
  readonly starts: (() => void)[];
  readonly timer: Timer;
}

/** The maximum number of waiting writes. Further ones start at once, after those that wait on their register. */
const waitingMax = 10_000;

/**
 * Delays single-key writes while a retried transaction has declared an intent on their register (R39). The writes of a
 * register start together and in order of arrival, so that the delay never reorders them.
 */
export class DelayedWrites {
  readonly #clock: Clock;
  readonly #intents: () => Pick<Intents, "isEmpty" | "waitFor"> | undefined;
  readonly #queues = new Map<string, Queue>();
  #waiting = 0;

  constructor(clock: Clock, intents: () => Pick<Intents, "isEmpty" | "waitFor"> | undefined) {
    this.#clock = clock;
    this.#intents = intents;
  }

  /** Whether it is certain that no write has to wait. */
  get isIdle(): boolean {
    return this.#waiting === 0 && this.#intents()?.isEmpty !== false;
  }

  /** Starts a write within `delayMsMax`, and synchronously if its register has no intent. */
  run<Result>(register: string, delayMsMax: number, write: () => Promise<Result>): Promise<Result> {
    const queue = this.#queues.get(register) ?? this.#openQueue(register, delayMsMax);
    if (queue === undefined) return write();
    // A write that throws must not keep the later ones from starting.
    const start = async () => await write();
    return new Promise((resolve) => {
      queue.starts.push(() => resolve(start()));
      if (++this.#waiting > waitingMax) return this.#startAll(register, queue);
      queue.timer.fireBy(this.#clock.now() + delayMsMax);
    });
  }

  #openQueue(register: string, delayMsMax: number): Queue | undefined {
    const ended = this.#waiting < waitingMax ? this.#intents()?.waitFor([register], delayMsMax) : undefined;
    if (ended === undefined) return undefined;
    const queue: Queue = { starts: [], timer: new Timer(this.#clock, () => this.#startAll(register, queue)) };
    this.#queues.set(register, queue);
    void ended.then(() => this.#startAll(register, queue));
    return queue;
  }

  #startAll(register: string, queue: Queue): void {
    if (this.#queues.get(register) !== queue) return;
    this.#queues.delete(register);
    this.#waiting -= queue.starts.length;
    queue.timer.stop();
    for (const start of queue.starts) start();
  }
}
