import type { StorePage, StoreSnapshot } from "@quorate/replica";
import type { Engine } from "./engine.ts";
import { type PageLimits, type PageRange, rangeAbove } from "./records/page.ts";

/** Runs a read with the engine that is open then. */
export type Read = <Result>(task: (opened: { readonly engine: Engine }) => Promise<Result>) => Promise<Result>;

/**
 * Takes a snapshot of the store. Writes continue, but LevelDB keeps the disk space of every value that the snapshot shows.
 * Closing it waits for the pages that are being read.
 */
export function snapshotOf(
  engine: Engine,
  read: Read,
  page: (range: PageRange, limits: PageLimits) => Promise<StorePage>,
): StoreSnapshot {
  const snapshot = engine.database.snapshot();
  let isOpen = true;
  return {
    list: (after, entriesMax, bytesMax, end) =>
      read(async (opened) => {
        // Snapshots do not survive when LevelDB is reopened.
        if (!isOpen || opened.engine !== engine) return undefined;
        // A page takes several calls to LevelDB. Without this reference, close() could free the snapshot between two of
        // them, and the next one would fail the whole store.
        snapshot.ref();
        try {
          return await page({ ...rangeAbove(after, end), snapshot }, { entriesMax, bytesMax });
        } finally {
          snapshot.unref();
        }
      }),
    close: async () => {
      isOpen = false;
      await snapshot.close();
    },
  };
}
