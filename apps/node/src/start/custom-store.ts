import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { ExitCode } from "../base/exit-code.ts";
import { writeSmallFile } from "../base/small-file.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { memberFile, removedFile } from "./metadata-files.ts";

// A custom store is apart from the node's own files, so either can be lost or exchanged without the other.

/** LevelDB's store refuses a directory with a file that it does not know, instead of starting empty in it. */
const markerName = "CUSTOM-STORE";

/** Creates the data directory of a node with a custom store. Throws a {@link StartRefusal} if it has a LevelDB store. */
export async function prepareCustomDirectory(directory: string): Promise<void> {
  if (existsSync(join(directory, "CURRENT"))) {
    const next =
      "Remove the option `store` to serve that data. To change the store, replace the member, or restore a backup";
    throw mismatchError(`${directory} contains a LevelDB store, but a custom store was given.\n${next}.`);
  }
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const marker = join(directory, markerName);
  if (!existsSync(marker)) await writeSmallFile(marker, "The data of this node is in a custom store.\n");
}

/** Throws a {@link StartRefusal} if the directory is that of a member, and the store with this id is not that member's. */
export async function requireRecordedStore(directory: string, store: string | undefined): Promise<void> {
  const membership = await memberFile.read(directory);
  if (membership === undefined || membership.stores.some((id) => id === store)) return;
  // The store of a removed member reports no id. The start explains the removal.
  if (store === undefined && (await removedFile.read(directory)) !== undefined) return;
  const problem = `${directory} belongs to member ${membership.node} with store ${membership.stores[0]}, but the custom store is empty or another one`;
  throw mismatchError(
    `${problem}.\nPass the original store. If it is lost, empty the directory too, and replace the member.`,
  );
}

function mismatchError(message: string): StartRefusal {
  return new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}
