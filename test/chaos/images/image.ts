import { cp, readdir } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { type Cluster, startCluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { sameUrlFlags } from "../../cluster/support/cluster-fixture.ts";
import type { Random } from "../random.ts";

/** The data directories of a crashed three-node cluster, and the writes acknowledged before the crash. */
export interface Images {
  readonly cluster: Cluster;
  /** The data directory of each node. */
  readonly directories: ReadonlyMap<string, string>;
  readonly acknowledged: ReadonlyMap<string, string>;
  /** Starts a node on a directory, at the address that its peers know. */
  start(name: string, directory: string): ReturnType<Cluster["spawn"]>;
}

const NODES = ["n1", "n2", "n3"];
const KEYS = 300;
const SESSIONS = 3;
const WRITERS = 32;

/**
 * Crashes a cluster several times under load, so that its directories contain every kind of file, and leaves it
 * stopped.
 */
export async function createCrashImages(random: Random): Promise<Images> {
  const cluster = await startCluster({ names: NODES, flags: [] });
  const acknowledged = new Map<string, string>();
  for (let session = 1; session <= SESSIONS; session++) {
    if (session > 1) await Promise.all(NODES.map((name) => cluster.start(name, sameUrlFlags(cluster, name))));
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    const turns = Array.from({ length: 2 * KEYS }, (_, turn) => ({ key: `key/${turn % KEYS}`, turn }));
    // Writes to a key are sequential, so its last value is the one acknowledged last.
    for (const half of [turns.slice(0, KEYS), turns.slice(KEYS)]) {
      await mapConcurrently(half, WRITERS, async ({ key, turn }) => {
        const value = `${session}.${turn} ${"y".repeat(random.below(600))}`;
        await client.put(key, value);
        acknowledged.set(key, value);
      });
    }
    client.close();
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));
  }
  const directories = new Map(NODES.map((name) => [name, cluster.node(name).directory]));
  return {
    cluster,
    directories,
    acknowledged,
    start: (name, directory) =>
      cluster.spawn(name, [...sameUrlFlags(cluster, name), "--request-timeout", "2s"], { directory }),
  };
}

/** Copies a directory and resolves with the path of the copy. */
export async function copyDataDirectory(images: Images, name: string, label: string): Promise<string> {
  const copy = join(images.cluster.directory, label);
  await cp(images.directories.get(name) ?? "", copy, { recursive: true });
  return copy;
}

/** The kind of a file, derived from its name without numbers and generations. */
export function fileKind(file: string): string {
  return file.replace(/\d{6,}/, "N");
}

/** The newest log file, whose tail a crash may have truncated. */
export async function newestLog(directory: string): Promise<string> {
  const logs = (await readdir(directory)).filter((name) => name.endsWith(".log")).toSorted();
  const newest = logs.at(-1);
  if (newest === undefined) throw new Error(`there is no log in ${directory}`);
  return newest;
}
