import { existsSync, readFileSync, readdirSync } from "node:fs";
import { chmod, readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { isHousekeepingEntry } from "@quorate/primitives";
import { claimStaged } from "../snapshot/staging.ts";
import { StartRefusal } from "./settings.ts";

interface DataDirectory {
  readonly directory: string;
  readonly hasStore: boolean;
  /** A node that formed a cluster alone records it only at its next start or membership change. */
  readonly hasCluster: boolean;
}

/** Followed by the cluster's ID, it names a complete store that is about to replace the member's (E11). */
export const newClusterPrefix = "new-cluster-";

/** Locates the node's store without changing anything. Throws a {@link StartRefusal} for a directory of etcd. */
export function inspectDataDirectory(dataDir: string): DataDirectory {
  if (["member/wal", "member/snap", "proxy/cluster"].some((path) => existsSync(join(dataDir, path)))) {
    throw new StartRefusal(
      `${dataDir} is a data directory of etcd, and was not changed; use an empty --data-dir, and copy the data ` +
        "from the running etcd with `quorate-etcd migrate`",
    );
  }
  if (findNewCluster(dataDir) !== undefined)
    return { directory: resolve(dataDir, "node"), hasStore: true, hasCluster: true };
  // `quorate start` keeps its store at the top. A member needs that level for a staged snapshot.
  const directory = resolve(dataDir, hasStore(dataDir) ? "" : "node");
  return { directory, hasStore: hasStore(directory), hasCluster: hasCluster(directory) };
}

/** Returns the ID of the cluster that an unfinished `--force-new-cluster` has created. */
export function findNewCluster(dataDir: string): string | undefined {
  const names = existsSync(dataDir) ? readdirSync(dataDir) : [];
  const isStaged = (name: string): boolean =>
    name.startsWith(newClusterPrefix) && existsSync(join(dataDir, name, "quorate-forced.json"));
  return names.find(isStaged)?.slice(newClusterPrefix.length);
}

/** Returns the peer URLs that a member's node last recorded, if they are readable. */
export function readPeerUrls(
  directory: string,
): { readonly address: string; readonly others: readonly string[] } | undefined {
  try {
    return JSON.parse(readFileSync(join(directory, "quorate-member.json"), "utf8")) as ReturnType<typeof readPeerUrls>;
  } catch {
    return undefined;
  }
}

export function isLearnerDirectory(directory: string): boolean {
  return existsSync(join(directory, "quorate-standby.json"));
}

const ownEntry = /^(node|restore(\.\w+)?|before-.+|new-cluster[-.].+|force-new-cluster\.done)$/;

/**
 * Restricts an existing data directory to its owner. The member's data is in private subdirectories, so a directory that
 * is shared with other files, or that the process does not own, can stay as it is.
 */
export async function restrictDataDirectory(dataDir: string): Promise<void> {
  try {
    if ((await readdir(dataDir)).every((name) => ownEntry.test(name) || isHousekeepingEntry(name)))
      await chmod(dataDir, (await stat(dataDir)).mode & 0o7700);
  } catch {
    // It does not exist yet, or is another user's.
  }
}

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

function hasStore(directory: string): boolean {
  return hasCluster(directory) || existsSync(join(directory, "CURRENT"));
}

function hasCluster(directory: string): boolean {
  return ["member", "standby", "damage", "removed", "forced"].some((name) =>
    existsSync(join(directory, `quorate-${name}.json`)),
  );
}
