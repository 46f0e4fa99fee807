import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { StartRefusal } from "./settings.ts";

interface DataDirectory {
  readonly directory: string;
  readonly hasStore: boolean;
  /** A node that formed a cluster alone records it only at its next start or membership change. */
  readonly hasCluster: boolean;
}

/** Locates the node's store without changing anything. Throws a {@link StartRefusal} for a directory of etcd. */
export function inspectDataDirectory(dataDir: string): DataDirectory {
  if (["member/wal", "member/snap", "proxy/cluster"].some((path) => existsSync(join(dataDir, path)))) {
    throw new StartRefusal(
      `${dataDir} is a data directory of etcd, and was not changed; use an empty --data-dir, and copy the data ` +
        "from the running etcd with `quorate-etcd migrate`",
    );
  }
  // `quorate start` keeps its store at the top. A member needs that level for a staged snapshot.
  const directory = resolve(dataDir, hasStore(dataDir) ? "" : "node");
  return { directory, hasStore: hasStore(directory), hasCluster: hasCluster(directory) };
}

function hasStore(directory: string): boolean {
  return hasCluster(directory) || existsSync(join(directory, "CURRENT"));
}

function hasCluster(directory: string): boolean {
  return ["member", "standby", "damage", "removed"].some((name) => existsSync(join(directory, `quorate-${name}.json`)));
}
