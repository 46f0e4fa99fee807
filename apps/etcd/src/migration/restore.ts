import { setTimeout as sleep } from "node:timers/promises";
import { newTokenKey } from "../gateway/auth/tokens.ts";
import { restoredRevision } from "../gateway/restored-revision.ts";
import { type SnapshotFile, checkQuota, readBlocks } from "../snapshot/file.ts";
import { EtcdError } from "../wire/errors.ts";
import { hasAccounts } from "./accounts.ts";
import { type Destination, type DestinationOptions, submit, withDestination } from "./destination.ts";

/** The restore that filled a namespace. */
export interface Origin {
  readonly checksum: string;
  /** The namespace's first revision. */
  readonly revision: number;
  /** Whether the namespace was still at that revision. */
  readonly isUnchanged: boolean;
}

const sourcePrefix = "snapshot ";
const failedPrecondition = 9;
const pollIntervalMs = 100;
/** A restore that makes no progress for this long is replaced. */
const stallMs = 5_000;

/** Just before it finishes, a restore stores its checksum in a native key that ends with its revision. */
const originsPrefix = (namespace: string): string => `etcd/${namespace}/restore/origins/`;

/**
 * Loads a snapshot into the namespace, unless that has data. Resolves with the origin of its data, which may be another
 * restore, or with undefined if it is not from a snapshot. Processes can overlap, and stop anywhere.
 */
export async function restoreSnapshot(file: SnapshotFile, options: DestinationOptions): Promise<Origin | undefined> {
  checkQuota(file, options.quotaBytes);
  return await withDestination(options, async (destination) => {
    const { log } = destination;
    // Doubling keeps the processes of a slow cluster from replacing each other's copies forever.
    for (let patienceMs = stallMs; ; patienceMs *= 2) {
      await waitForOtherRestore(destination, patienceMs);
      try {
        return await load(file, destination, options);
      } catch (error) {
        if (!(error instanceof EtcdError && error.code === failedPrecondition)) throw error;
        if (log.machine.migration === undefined) return await readOrigin(destination, options);
        if (!log.machine.migration.startsWith(sourcePrefix)) throw error;
      }
    }
  });
}

async function waitForOtherRestore({ log }: Destination, patienceMs: number): Promise<void> {
  let [sizeBytes, changedAt] = [log.machine.sizeBytes, performance.now()];
  while (log.machine.migration?.startsWith(sourcePrefix) && performance.now() - changedAt < patienceMs) {
    await sleep(pollIntervalMs);
    await log.sync();
    if (log.machine.sizeBytes !== sizeBytes) [sizeBytes, changedAt] = [log.machine.sizeBytes, performance.now()];
  }
}

async function load(file: SnapshotFile, destination: Destination, options: DestinationOptions): Promise<Origin> {
  const { checksum, accounts } = file;
  const { client, namespace, signal, report } = options;
  // Unique to each copy, so that a process cannot finish a copy that replaced its own.
  const source = `${sourcePrefix}${checksum.slice(0, 8)} (copy ${crypto.randomUUID()})`;
  // Everything before the first revision of a migration counts as compacted (E6).
  const revision = restoredRevision(file.revision, Date.now());
  const unfinished = destination.log.machine.migration;
  if (hasAccounts(accounts)) await destination.requireUpgraded();
  await submit(destination, { migrationBegin: { source, revision } });
  if (unfinished !== undefined) report(`discarded the unfinished copy of ${unfinished}`);
  report(`restoring ${file.keys} keys, ${file.leases} leases and ${accounts.users.length} users`);
  await submit(destination, { adopt: { clusterId: destination.clusterId } });
  if (hasAccounts(accounts))
    await submit(destination, { migrationAccounts: { source, accounts, tokenKey: newTokenKey() } });
  await readBlocks(file, ({ kvs, leases }) => submit(destination, { migrationLoad: { source, kvs, leases } }));
  await client.put(`${originsPrefix(namespace)}${revision}`, checksum, { signal });
  await submit(destination, { migrationFinish: { source, revision } });
  return { checksum, revision, isUnchanged: true };
}

async function readOrigin({ log }: Destination, options: DestinationOptions): Promise<Origin | undefined> {
  const prefix = originsPrefix(options.namespace);
  let origin: Origin | undefined;
  for await (const { key, value } of options.client.list({ prefix, signal: options.signal })) {
    const revision = Number(key.slice(prefix.length));
    if (revision > log.machine.compactRevision || revision < (origin?.revision ?? 0)) continue;
    origin = { checksum: Buffer.from(value).toString(), revision, isUnchanged: revision === log.machine.revision };
  }
  return origin;
}
