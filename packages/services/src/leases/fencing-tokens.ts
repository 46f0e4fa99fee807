import type { Kept, Replica } from "@quorate/replica";
import { type Lock, encoded, lockIn, lockPrefix, timePrefix } from "./content.ts";

// The original cluster may have issued fencing tokens after the backup, also for new locks. A restored cluster
// therefore starts at the wall-clock time in microseconds. That is above all earlier tokens, which started at 1 or at
// an earlier restore, because no lock is acquired a million times a second (R24). If the clock is behind the stored
// tokens, a fixed gap is added to them instead.

/** Every fencing token is above the value of this register. It is written once, when a cluster is restored. */
const register = `${timePrefix}fence`;

/** More tokens than one lock issues in months at 1,000 per second, yet the clock catches up with it within hours. */
const gap = 1e10;

const known = new WeakMap<Replica, number>();

/** The lower bound of all fencing tokens; 0 in a cluster that was not restored. */
export async function leastFence(replica: Replica, deadline: number): Promise<number> {
  const found = known.get(replica);
  if (found !== undefined) return found;
  const current = await replica.read(register, deadline);
  const least = current === undefined ? 0 : leastIn(current);
  known.set(replica, least);
  return least;
}

/** Assigns new fencing tokens to the locks of a restored cluster. Registers must be passed in key order. */
export class RestoredFences {
  #least: number;
  #isWritten = false;
  #isClockBehind = false;

  constructor(wallMs: number) {
    this.#least = Math.max(gap, Math.floor(wallMs) * 1_000);
  }

  /** Whether the clock was behind that of an earlier restore. */
  get isClockBehind(): boolean {
    return this.#isClockBehind;
  }

  /** Holders and waiters keep their position while their leases are renewed, and get new tokens. */
  restored(kept: Kept): Kept {
    if (kept.key === register) {
      const least = this.#above(leastIn(kept));
      this.#isClockBehind = least !== this.#least;
      this.#least = least;
      this.#isWritten = true;
      return { ...kept, payload: payloadOf(this.#least) };
    }
    if (!kept.key.startsWith(lockPrefix)) return kept;
    const { fence, places } = lockIn(kept);
    const least = this.#above(fence);
    const lock: Lock = {
      fence: least + places.length,
      places: places.map((place, index) => ({ ...place, fence: least + index + 1 })),
    };
    return { ...kept, payload: encoded(lock) };
  }

  /** A token above all that may have been issued after this one. */
  #above(given: number): number {
    return given < this.#least ? this.#least : given + gap;
  }

  /** The registers to add after the last restored one. */
  rest(): readonly Kept[] {
    return this.#isWritten ? [] : [{ key: register, payload: payloadOf(this.#least), version: 1 }];
  }
}

function payloadOf(least: number): Uint8Array {
  return Buffer.from(JSON.stringify({ least }));
}

function leastIn({ payload }: Pick<Kept, "payload">): number {
  return (JSON.parse(Buffer.from(payload).toString()) as { readonly least: number }).least;
}
