import type { Kept, Replica } from "@quorate/replica";
import { type Lock, encoded, lockIn, lockPrefix, timePrefix } from "./content.ts";

// The old cluster may have given numbers that no backup has, of new names too. So a restored one begins above all of them: they
// began at 1, or at the time of an earlier restore, and nobody takes a lock a million times a second (R24). A clock that is not
// past what was given before is behind, and then a gap takes its place.

/** Every number that is given is above the one in this register. Written at the birth of a restored cluster, and never again. */
const register = `${timePrefix}fence`;

/** More numbers than one lock ever gives: a thousand a second for months. Small enough for the time to catch up within hours. */
const gap = 1e10;

const known = new WeakMap<Replica, number>();

/** The number that all others are above; 0 in a cluster that was not restored. */
export async function leastFence(replica: Replica, deadline: number): Promise<number> {
  const found = known.get(replica);
  if (found !== undefined) return found;
  const current = await replica.read(register, deadline);
  const least = current === undefined ? 0 : leastIn(current);
  known.set(replica, least);
  return least;
}

/** Gives the locks of a restored cluster new numbers. Registers come in the order of their keys. */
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

  /** Whoever has a lock, or waits for it, keeps the place as long as the lease is renewed, and gets a new number. */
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

  /** A number above all that were given since this one. */
  #above(given: number): number {
    return given < this.#least ? this.#least : given + gap;
  }

  /** What else the cluster needs, at the end. */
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
