import { HoldQueue } from "@quorate/primitives";
import type { Clock, Intents } from "@quorate/replica";

/** The maximum number of waiting writes. Further ones start at once, after those that wait on their register. */
const waitingMax = 10_000;

/**
 * Delays single-key writes while a retried transaction has declared an intent on their register (R39). It does not share
 * the replica's queue, in which the services' own writes would wait behind these.
 */
export class DelayedWrites {
  readonly #clock: Clock;
  readonly #intents: () => Pick<Intents, "isEmpty" | "waitFor"> | undefined;
  readonly #queue: HoldQueue;

  constructor(clock: Clock, intents: () => Pick<Intents, "isEmpty" | "waitFor"> | undefined) {
    this.#clock = clock;
    this.#intents = intents;
    this.#queue = new HoldQueue({ clock, waitingMax, patience: 1 });
  }

  /** Whether it is certain that no write has to wait. */
  get isIdle(): boolean {
    return this.#queue.size === 0 && this.#intents()?.isEmpty !== false;
  }

  /** Starts a write within `delayMsMax`, and synchronously if its register has no intent. */
  run<Result>(register: string, delayMsMax: number, write: () => Promise<Result>): Promise<Result> {
    const [queue, deadline] = [this.#queue, this.#clock.now() + delayMsMax];
    // Only the first write of a register waits for the intents. The others start with it.
    if (queue.delays(register)) return queue.run([register], deadline, write);
    const ended = queue.size < waitingMax ? this.#intents()?.waitFor([register], delayMsMax) : undefined;
    if (ended === undefined) return write();
    const hold = { covers: (key: string) => key === register };
    void ended.then(() => queue.end(hold));
    return queue.run([register], deadline, write, [hold]);
  }
}
