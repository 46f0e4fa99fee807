import type { StorePage, StoreSnapshot } from "@quorate/replica";
import type { Engine } from "./engine.ts";
import { type PageLimits, type PageRange, rangeAbove } from "./records/page.ts";

/** Runs a read on whichever engine is open at that time. */
export type Read = <Result>(task: (opened: { readonly engine: Engine }) => Promise<Result>) => Promise<Result>;

/**
 * Takes a snapshot of the store. Writes continue, but LevelDB retains the disk space of every value in the snapshot.
 * Closing it waits for the pages that are being read.
 */
export function createSnapshot(
  engine: Engine,
  read: Read,
  page: (range: PageRange, limits: PageLimits) => Promise<StorePage>,
): StoreSnapshot {
  const snapshot = engine.database.snapshot();
  engine.snapshots.add(snapshot);
  const reading = new Set<Promise<StorePage>>();
  let isOpen = true;
  return {
    list: (after, entriesMax, bytesMax, end) =>
      read(async (opened) => {
        // Snapshots do not survive when LevelDB is reopened.
        if (!isOpen || opened.engine !== engine) return undefined;
        const pending = page({ ...rangeAbove(after, end), snapshot }, { entriesMax, bytesMax });
        reading.add(pending);
        return await pending.finally(() => reading.delete(pending));
      }),
    close: async () => {
      isOpen = false;
      // A page takes several calls to LevelDB. One that finds the snapshot closed would fail the whole store.
      await Promise.allSettled(reading);
      await snapshot.close().finally(() => engine.snapshots.delete(snapshot));
    },
  };
}
