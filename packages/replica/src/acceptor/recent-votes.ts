import { MultiMap, waitForCallback } from "@quorate/primitives";
import { type Ballot, type Register, compareBallots, sameBallot } from "@quorate/synod";
import type { Clock } from "../api/ports.ts";
import type { RegisterCache } from "../cache/register-cache.ts";

/** Together, these limit the overwritten values in memory to 4 MiB. */
const overwrittenMax = 1_024;
const valueBytesMax = 4_096;

/** Finds out whether the local store has durably accepted a ballot, even if it has overwritten the value since (R49). */
export class RecentVotes {
  readonly #clock: Clock;
  readonly #cache: Pick<RegisterCache, "get">;
  /** Two rings with the same order. */
  readonly #overwrittenKeys: string[] = [];
  readonly #overwritten: Register[] = [];
  readonly #waiters = new MultiMap<string, (register: Register | undefined) => void>();
  #next = 0;

  constructor(clock: Clock, cache: Pick<RegisterCache, "get">) {
    this.#clock = clock;
    this.#cache = cache;
  }

  /** Must be called when a register has been durably written or removed. */
  onWritten(key: string, register: Register | undefined, previous: Register | undefined): void {
    if (previous?.value !== undefined && previous.value !== register?.value && previous.value.length <= valueBytesMax) {
      this.#overwrittenKeys[this.#next] = key;
      this.#overwritten[this.#next] = previous;
      this.#next = (this.#next + 1) % overwrittenMax;
    }
    if (this.#waiters.size > 0) for (const waiter of this.#waiters.get(key)) waiter(register);
  }

  /** Resolves with the value of a ballot that the store is known to have accepted, or accepts within `waitMs`. */
  async valueOf(key: string, ballot: Ballot, waitMs: number): Promise<Uint8Array | undefined> {
    const current = this.#cache.get(key);
    const isDecided = (register: Register | undefined): boolean =>
      register !== undefined &&
      (sameBallot(register.accepted, ballot) || compareBallots(register.promised, ballot) > 0);
    const decided =
      isDecided(current) || waitMs <= 0
        ? current
        : await waitForCallback<Register | undefined>(this.#clock, waitMs, (wake) => {
            const waiter = (register: Register | undefined): void => void (isDecided(register) && wake(register));
            this.#waiters.add(key, waiter);
            return () => void this.#waiters.delete(key, waiter);
          });
    if (decided === undefined) return undefined;
    if (sameBallot(decided.accepted, ballot)) return decided.value;
    return this.#overwritten.find(
      ({ accepted }, at) => sameBallot(accepted, ballot) && this.#overwrittenKeys[at] === key,
    )?.value;
  }
}
