import { existsSync } from "node:fs";
import { mkdir, readFile, readdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rescue } from "@quorate/node";
import { messageOf } from "@quorate/primitives";
import { findStaged, syncDirectory } from "../snapshot/staging.ts";
import {
  findNewCluster,
  inspectDataDirectory,
  isLearnerDirectory,
  newClusterPrefix,
  readPeerUrls,
} from "./data-directory.ts";
import { type Peer, StartRefusal } from "./settings.ts";

interface ForceOptions extends Peer {
  readonly dataDir: string;
  /** Whether `--force-new-cluster` is set. */
  readonly isRequested: boolean;
  readonly hasQuorum: (peerUrl: string) => Promise<boolean>;
  readonly warn: (message: string) => void;
}

/** Exists from a start with the flag until one without it. After a refusal, it holds the URL that had a quorum. */
const markerName = "force-new-cluster.done";
const partialName = "new-cluster.partial";
/** The files of a node. If its store is at the top of the data directory, the operator's files can be there too. */
const nodeFile =
  /^(node|quorate-(pass|(member|standby|removed|damage|leases|peers|users)\.json)|CURRENT|LOCK|LOG(\.old)?|(MANIFEST|UNWRITTEN)-\d+|\d+\.(log|ldb|sst|dbtmp|.+\.kept))$/;

/**
 * Replaces the member's store with that of a new one-member cluster, once per use of the flag (E11). Call it at every
 * start, because it also finishes after a crash. Resolves with whether the store was replaced.
 */
export async function forceNewCluster(options: ForceOptions): Promise<boolean> {
  const { dataDir, isRequested, warn } = options;
  const marker = join(dataDir, markerName);
  if (isRequested && findNewCluster(dataDir) === undefined) {
    const { directory, hasStore } = inspectDataDirectory(dataDir);
    if (existsSync(marker)) {
      const serving = await readFile(marker, "utf8");
      if (serving !== "" && hasStore) throw splitRefusal(serving, dataDir);
      if (serving !== "") await writeFile(marker, "", { flush: true });
      warn(
        `ignoring --force-new-cluster, which was also set at the last start; remove the flag. If the quorum is lost again, delete ${marker} and restart`,
      );
    } else if (findStaged(dataDir) !== undefined) {
      warn(
        "ignoring --force-new-cluster, because the restored snapshot starts a new cluster; to start it alone, restore it again with only this member in --initial-cluster",
      );
    } else if (hasStore) await stage(directory, options);
    else warn(`ignoring --force-new-cluster, because ${dataDir} has no data; remove the flag`);
  }
  // The marker is durable before the new store is in place, and so before any member can join.
  if (isRequested !== existsSync(marker)) {
    await mkdir(dataDir, { recursive: true, mode: 0o700 });
    await (isRequested ? writeFile(marker, "", { flush: true }) : rm(marker));
    await syncDirectory(dataDir);
  }
  const clusterId = findNewCluster(dataDir);
  if (clusterId !== undefined) await install(clusterId, options);
  return clusterId !== undefined;
}

/** Builds the new store. Its final rename commits the operation. */
async function stage(directory: string, { dataDir, name, url, hasQuorum, warn }: ForceOptions): Promise<void> {
  if (isLearnerDirectory(directory) && readPeerUrls(directory) === undefined)
    throw new StartRefusal(
      `${name} is a learner and stores no data; use --force-new-cluster on a voter, or restore a snapshot`,
    );
  const others = readPeerUrls(directory)?.others ?? [];
  const serving = others[(await Promise.all(others.map(hasQuorum))).indexOf(true)];
  if (serving !== undefined) {
    // A supervisor would otherwise retry until that member misses a probe.
    await writeFile(join(dataDir, markerName), serving, { flush: true });
    await syncDirectory(dataDir);
    throw splitRefusal(serving, dataDir);
  }
  const partial = join(dataDir, partialName);
  const discard = (): Promise<void> => rm(partial, { recursive: true, force: true });
  await discard();
  await mkdir(partial, { mode: 0o700 });
  try {
    const dir = join(partial, "node");
    const { clusterId, mayMiss, repairs } = await rescue({ from: [directory], dir, name, advertise: url });
    if (mayMiss.length > 0) warn(`the store, before the recovery of the etcd keys, may lack: ${mayMiss.join("; ")}`);
    for (const repair of repairs) warn(`repair of the rescued data: ${repair}`);
    // The node records its membership only when it opens. Until then, this keeps it from forming or joining a cluster.
    await writeFile(join(dir, "quorate-forced.json"), JSON.stringify({ clusterId }), { flush: true });
    await syncDirectory(dir);
    await rename(dir, join(dataDir, newClusterPrefix + clusterId));
  } catch (cause) {
    throw new StartRefusal(`--force-new-cluster failed, and the data is unchanged: ${messageOf(cause)}`, { cause });
  } finally {
    await discard();
  }
  await syncDirectory(dataDir);
}

function splitRefusal(peerUrl: string, dataDir: string): StartRefusal {
  return new StartRefusal(
    `--force-new-cluster would split the cluster, because the member at ${peerUrl} had a quorum; remove the flag. ` +
      "If that member has formed a new cluster, also empty --data-dir, and run `etcdctl member add`. " +
      `If its quorum has since been lost, delete ${join(dataDir, markerName)} instead`,
  );
}

async function install(clusterId: string, { dataDir, name, warn }: ForceOptions): Promise<void> {
  const former = join(dataDir, `before-${clusterId}`);
  await mkdir(former, { recursive: true, mode: 0o700 });
  for (const file of await readdir(dataDir))
    if (nodeFile.test(file)) await rename(join(dataDir, file), join(former, file));
  for (const directory of [former, dataDir]) await syncDirectory(directory);
  await rename(join(dataDir, newClusterPrefix + clusterId), join(dataDir, "node"));
  await syncDirectory(dataDir);
  warn(
    `${name} is the only member of a new cluster; never start the former members with their data. Delete the old store in ${former} once the cluster works`,
  );
}
