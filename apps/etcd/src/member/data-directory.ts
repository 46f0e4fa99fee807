import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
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

function hasStore(directory: string): boolean {
  return hasCluster(directory) || existsSync(join(directory, "CURRENT"));
}

function hasCluster(directory: string): boolean {
  return ["member", "standby", "damage", "removed", "forced"].some((name) =>
    existsSync(join(directory, `quorate-${name}.json`)),
  );
}
