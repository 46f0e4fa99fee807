import { basename, join } from "node:path";
import { type SurvivingStore, surveyStores } from "@quorate/replica/internal";
import { StoreError } from "@quorate/store-level";
import { listDamagedStores } from "../base/damaged-stores.ts";

/** The codes of a folder that has nothing to read, or that the caller has opened already. */
const unusableCodes: ReadonlySet<string> = new Set(["CORRUPT", "INCOMPLETE", "FOREIGN", "LOCKED"]);

/**
 * Adds to `stores` the stores that nodes have moved aside in these directories, if they still belong to members. That is
 * so until a replacement is complete.
 */
export async function addAsideStores<Store extends SurvivingStore & { close(): Promise<void> }>(
  stores: Store[],
  directories: readonly string[],
  open: (directory: string) => Promise<Store>,
): Promise<void> {
  const folders = directories.flatMap((directory) => listDamagedStores(directory).map((name) => join(directory, name)));
  // The newest comes first, because an old one may even belong to an earlier cluster.
  for (const folder of folders.toSorted((a, b) => (basename(a) < basename(b) ? 1 : -1))) {
    const before = surveyStores(stores);
    if (typeof before !== "string" && before.missing.length === 0) return;
    const store = await open(folder).catch((error: unknown) => {
      if (error instanceof StoreError && unusableCodes.has(error.code)) return undefined;
      throw error;
    });
    if (store === undefined) continue;
    const after = surveyStores([...stores, store]);
    if (typeof after !== "string" && !after.strangers.includes(store)) stores.push(store);
    else await store.close();
  }
}
