import { join } from "node:path";
import { claimStaged } from "../snapshot/staging.ts";
import { inspectDataDirectory } from "./data-directory.ts";
import { StartRefusal } from "./settings.ts";

/**
 * Call this before the node of a member with a staged snapshot starts. A store from before the snapshot is refused,
 * even if it was once restored from the same file, because it would serve its own data.
 */
export async function requireStoreOfSnapshot(dataDir: string): Promise<void> {
  if (await claimStaged(dataDir, inspectDataDirectory(dataDir).hasStore)) return;
  throw new StartRefusal(
    `cannot restore the snapshot, because ${dataDir} already has a store. Stop all members and restore each into a ` +
      `new data directory, or remove ${join(dataDir, "restore")} to keep the store`,
  );
}
