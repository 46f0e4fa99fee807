import type { Frame } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { textOf } from "../text.ts";
import type { Disk } from "../world/disk.ts";
import type { Invariant } from "./invariant.ts";

type Sighting = Frame["seen"][number];

/** A store writes within a second. If its disk is full at that moment, it tries again a second later. */
const dueMs = 2_500;
/** A process that resumes after a pause may send frames before its timers run, so one late frame proves nothing. */
const lateFramesMax = 3;
const lateFrameGapMs = 100;

interface Watched {
  readonly durable: number;
  checkAtMs: number;
  lateFrames: number;
}

/** R19: a store persists the batch numbers that it has seen from its peers, even if it has nothing else to write. */
export function seenBatchesArePersisted(now: () => number): Invariant {
  const disks = new Map<StoreId, Disk>();
  /** For each process and peer, the number that it has known for longest without being checked. */
  const watched = new Map<string, Watched>();
  return {
    name: "seen batches are persisted",
    rule: "R19",
    onArrived: (_frame, store, disk) => void (disk && disks.set(store.id, disk)),
    onSent: ({ from, to, seen, isFull }) => {
      const [disk, key] = [disks.get(from.store), `${from.process} ${to}`];
      if (disk === undefined || seen.length === 0 || isFull === true || disk.slowSyncMs !== undefined)
        return void watched.delete(key);
      const entry = watched.get(key);
      if (entry !== undefined && (now() < entry.checkAtMs || disk.pending.length > 0)) return undefined;
      if (entry === undefined || highestOf(readSeen(disk, to)) >= entry.durable)
        return void watched.set(key, { durable: highestOf(seen), checkAtMs: now() + dueMs, lateFrames: 0 });
      entry.checkAtMs = now() + lateFrameGapMs;
      if (++entry.lateFrames <= lateFramesMax) return undefined;
      return `${from.node} is idle, but has not persisted that it saw batch ${entry.durable} of store ${to}`;
    },
  };
}

function highestOf(sightings: readonly Sighting[]): number {
  return Math.max(0, ...sightings.map(({ durable }) => durable));
}

function readSeen({ image }: Disk, store: string): readonly Sighting[] {
  const bytes = image.meta.get("seen");
  return (bytes && new Map(JSON.parse(textOf(bytes)) as [string, Sighting[]][]).get(store)) ?? [];
}
