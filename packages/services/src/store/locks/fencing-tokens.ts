import type { Change, Replica } from "@quorate/replica";
import type { BackupEntry } from "@quorate/replica/internal";
import { decodeJson, encodeJson } from "../base/commands.ts";
import { type Lock, encodeContent, parseLock, lockPrefix, timePrefix } from "../leases/content.ts";

// A new lock issues tokens above the token floor. The floor is raised to the last token of a lock before that lock is
// deleted, so the tokens of a name keep increasing (R72).
//
// The original cluster may have issued fencing tokens after the backup, also for new locks. A restored cluster
// therefore starts at the wall-clock time in microseconds. That is above all earlier tokens, which started at 1 or at
// an earlier restore, because a cluster does not issue a million tokens a second. If the clock is behind the stored
// tokens, a fixed gap is added to them instead.

/** The register of the token floor: the bound above which every new lock issues its fencing tokens. */
export const floorRegister: string = `${timePrefix}fence`;

/**
 * The gap that a restore adds to fencing tokens that are ahead of the clock. One lock needs months to issue this many
 * at 1,000 per second, yet the clock in microseconds catches up within hours.
 */
const restoreGap = 1e10;

/**
 * A linearizable read of the lower bound for the fencing tokens of new locks. It is 0 until a lock is deleted or the
 * cluster is restored.
 */
export async function readTokenFloor(replica: Replica, deadline: number): Promise<number> {
  return decodeTokenFloor(await replica.read(floorRegister, deadline));
}

/** Raises the lower bound for the fencing tokens of new locks to at least `fence`, and resolves with the new bound. */
export async function raiseTokenFloor(replica: Replica, fence: number, deadline: number): Promise<number> {
  const raise: Change<number> = (current) => {
    const least = decodeTokenFloor(current);
    return least >= fence
      ? { kind: "keep", output: least }
      : { kind: "write", payload: encodeJson({ least: fence }), output: fence };
  };
  return (await replica.change(floorRegister, raise, deadline)).output;
}

/** Assigns new fencing tokens to the locks of a restored cluster. Registers must be passed in key order. */
export class RestoredFences {
  #least: number;
  #isWritten = false;
  /** Whether the clock was behind that of an earlier restore. */
  isClockBehind = false;

  constructor(wallMs: number) {
    this.#least = Math.max(restoreGap, Math.floor(wallMs) * 1_000);
  }

  /**
   * Returns a backup entry as it is restored. Lock holders and waiters keep their position while their leases are
   * renewed, and get new fencing tokens.
   */
  restoreRegister(entry: BackupEntry): BackupEntry {
    if (entry.key === floorRegister) {
      const least = this.#tokenAbove(decodeTokenFloor(entry));
      this.isClockBehind = least !== this.#least;
      this.#least = least;
      this.#isWritten = true;
      return { ...entry, payload: encodeJson({ least }) };
    }
    if (!entry.key.startsWith(lockPrefix)) return entry;
    const { fence, places, pages, generation } = parseLock(entry);
    const least = this.#tokenAbove(fence);
    // Pages store tokens relative to their base, so they stay valid if all tokens move by the same amount.
    const shift = least + 1 - (places[0]?.fence ?? fence + 1);
    const lock: Lock = {
      fence: fence + shift,
      places: places.map((place) => ({ ...place, fence: place.fence + shift })),
      pages: pages?.map((page) => ({ ...page, base: page.base + shift })),
      generation,
    };
    return { ...entry, payload: encodeContent(lock) };
  }

  /** Returns a token above all that the original cluster may have issued after the given one. */
  #tokenAbove(given: number): number {
    return given < this.#least ? this.#least : given + restoreGap;
  }

  /** The registers to add after the last restored one. */
  additionalRegisters(): readonly BackupEntry[] {
    return this.#isWritten ? [] : [{ key: floorRegister, payload: encodeJson({ least: this.#least }), version: 1 }];
  }
}

/** Returns the token floor, given the content of its register. */
export function decodeTokenFloor(current: Pick<BackupEntry, "payload"> | undefined): number {
  return current === undefined ? 0 : decodeJson<{ readonly least: number }>(current.payload).least;
}
