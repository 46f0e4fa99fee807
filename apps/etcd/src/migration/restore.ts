import { sleep } from "@quorate/primitives";
import { newTokenKey } from "../gateway/auth/tokens.ts";
import { restoredRevision } from "../gateway/restored-revision.ts";
import { LogError } from "../log/api.ts";
import { timers } from "../log/timing.ts";
import { type SnapshotFile, checkQuota, readBlocks } from "../snapshot/file.ts";
import type { Command } from "../store/commands.ts";
import type { Sparse } from "../wire/codec.ts";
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

type Context = Destination & DestinationOptions;

const sourcePrefix = "snapshot ";
const failedPrecondition = 9;
const pollIntervalMs = 100;
const attemptsMax = 5;
const heartbeatIntervalMs = 1_000;
/** A restore that shows neither progress nor a heartbeat for this long, and for this many rounds, is replaced. */
const stallMs = 5_000;
const stallRounds = 8;

const heartbeatKey = (namespace: string): string => `etcd/${namespace}/restore/heartbeat`;

/** Just before it finishes, a restore stores its checksum in a native key that ends with its revision. */
const originsPrefix = (namespace: string): string => `etcd/${namespace}/restore/origins/`;

/**
 * Loads a snapshot into the namespace, unless that has data. Resolves with the origin of its data, which may be another
 * restore, or with undefined if it is not from a snapshot. Processes can overlap, and stop anywhere.
 */
export async function restoreSnapshot(file: SnapshotFile, options: DestinationOptions): Promise<Origin | undefined> {
  checkQuota(file, options.quotaBytes);
  return await withDestination(options, async (destination) => {
    const [{ log }, context] = [destination, { ...options, ...destination }];
    // Doubling keeps the processes of a slow cluster from replacing each other's copies forever.
    for (let patienceMs = stallMs; ; patienceMs *= 2) {
      await waitForOtherRestore(context, patienceMs);
      try {
        return await load(file, context);
      } catch (error) {
        if (!(error instanceof EtcdError && error.code === failedPrecondition)) throw error;
        if (log.machine.migration === undefined) return await readOrigin(context);
        if (!log.machine.migration.startsWith(sourcePrefix)) throw error;
      }
    }
  });
}

async function waitForOtherRestore(context: Context, patienceMs: number): Promise<void> {
  const { log, client, namespace, signal } = context;
  const isRestoring = (): boolean => log.machine.migration?.startsWith(sourcePrefix) === true;
  if (!isRestoring()) return;
  // Progress and heartbeats are writes, which can be much slower than this process's reads.
  const startedAt = timers.now();
  await client.put(`etcd/${namespace}/restore/probe`, "", { signal });
  const timeoutMs = Math.max(patienceMs, stallRounds * (timers.now() - startedAt));
  let [seen, changedAt] = ["", timers.now()];
  while (isRestoring() && timers.now() - changedAt < timeoutMs) {
    await sleep(timers, pollIntervalMs);
    const heartbeat = await client.get(heartbeatKey(namespace), { signal });
    await log.sync();
    const progress = `${log.machine.migration} ${log.machine.sizeBytes} ${heartbeat?.revision}`;
    if (progress !== seen) [seen, changedAt] = [progress, timers.now()];
  }
}

/** A late copy of each command must be harmless (R81). The heartbeat keeps other processes waiting during a slow write. */
async function submitWithRetries(context: Context, createCommand: () => Sparse<Command>): Promise<void> {
  const { client, namespace, signal, warn } = context;
  const beat = (): void => void client.put(heartbeatKey(namespace), "", { signal }).catch(() => undefined);
  for (let attempt = 1; ; attempt++) {
    const timer = setInterval(beat, heartbeatIntervalMs);
    try {
      return await submit(context, createCommand());
    } catch (error) {
      if (!(error instanceof LogError && error.reason === "timeout") || attempt === attemptsMax) throw error;
      warn(`retrying: ${error.message}`);
    } finally {
      clearInterval(timer);
    }
  }
}

async function load(file: SnapshotFile, context: Context): Promise<Origin> {
  const { checksum, accounts } = file;
  const { client, namespace, signal, report } = context;
  const write = (command: Sparse<Command>) => submitWithRetries(context, () => command);
  // Everything before the first revision of a migration counts as compacted (E6).
  const revision = restoredRevision(file.revision, Date.now());
  const unfinished = context.log.machine.migration;
  let source = "";
  await submitWithRetries(context, () => {
    // Unique to each attempt, so that no process can finish a copy that another, or a late attempt, has replaced.
    source = `${sourcePrefix}${checksum.slice(0, 8)} (copy ${crypto.randomUUID()})`;
    return { migrationBegin: { source, revision } };
  });
  if (unfinished !== undefined) report(`discarded the unfinished copy of ${unfinished}`);
  report(`restoring ${file.keys} keys, ${file.leases} leases and ${accounts.users.length} users`);
  // The ports close before the first key or user is stored (R79).
  if (accounts.isEnabled || context.requiresCertificates === true) await context.closeNativePorts?.(true);
  await write({ adopt: { clusterId: context.clusterId } });
  if (hasAccounts(accounts)) await write({ migrationAccounts: { source, accounts, tokenKey: newTokenKey() } });
  await readBlocks(file, ({ kvs, leases }) => write({ migrationLoad: { source, kvs, leases } }));
  await client.put(`${originsPrefix(namespace)}${revision}`, checksum, { signal });
  await write({ migrationFinish: { source, revision } });
  return { checksum, revision, isUnchanged: true };
}

async function readOrigin({ log, client, namespace, signal }: Context): Promise<Origin | undefined> {
  const prefix = originsPrefix(namespace);
  let origin: Origin | undefined;
  for await (const { key, value } of client.list({ prefix, snapshot: false, signal })) {
    const revision = Number(key.slice(prefix.length));
    if (revision > log.machine.compactRevision || revision < (origin?.revision ?? 0)) continue;
    origin = { checksum: Buffer.from(value).toString(), revision, isUnchanged: revision === log.machine.revision };
  }
  return origin;
}
