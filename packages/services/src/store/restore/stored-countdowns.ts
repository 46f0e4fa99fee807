import { type SurvivingStore, openStoredCountdowns } from "@quorate/replica/internal";
import { lastSaveOf } from "../leases/ages.ts";
import type { Countdowns } from "../leases/expiry-times.ts";
import { parseStamp } from "../leases/running-time.ts";

/** The store of a stopped voter, and what relates its countdowns to the wall clock. */
export interface StoppedStore extends SurvivingStore {
  /** Like `AcceptorStore.getIndex`. */
  getIndex(keys: readonly string[]): Promise<readonly (string | undefined)[]>;
  /** When the store was last written. */
  readonly writtenAt: Date;
  /** The log of `LeaseAges`, and when it was last written. */
  readonly ageLog?: { readonly lines: readonly string[]; readonly writtenAt: Date } | undefined;
}

/** The countdowns of stopped stores, on the wall clock. As in a running cluster, the one that ends first counts. */
export function countdownsOfStores(stores: readonly StoppedStore[], takenByMs: number): Countdowns {
  const clocks = stores.map((store) => {
    const { stamp, dueOf } = openStoredCountdowns(store);
    return { dueOf, offsetMs: stamp === undefined ? Infinity : wallOffsetOf(store, stamp) };
  });
  return {
    takenByMs,
    async endOf(register, renewal) {
      const ends = clocks.map(async ({ dueOf, offsetMs }) => {
        const due = await dueOf(register);
        return due?.renewal === renewal ? due.order + offsetMs : Infinity;
      });
      const first = Math.min(...(await Promise.all(ends)));
      return first < Infinity ? first : undefined;
    },
  };
}

/** The wall-clock time minus the node's running time. A file's time follows the reading in it, so no key ends early. */
function wallOffsetOf({ writtenAt, ageLog }: StoppedStore, stamp: string): number {
  const [stampMs, run] = parseStamp(stamp);
  const { time: [savedMs, ...runs] = [0], wallMs = ageLog?.writtenAt.getTime() } = lastSaveOf(ageLog?.lines ?? []);
  return wallMs !== undefined && runs.includes(run) ? wallMs - savedMs : writtenAt.getTime() - stampMs;
}
