import { statSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { withTimeout } from "@quorate/primitives";
import { type Failpoint, OperationError, type RestoreOrigin } from "@quorate/replica";
import type { BackupEntry } from "@quorate/replica/internal";
import { StoreError, openLevelStore } from "@quorate/store-level";
import { refuseLeftovers } from "@quorate/store-level/internal";
import { keyRepair } from "../../backup/key-repair.ts";
import type { BackupFiles } from "../../backup/files.ts";
import type { Entry } from "../../backup/format/block.ts";
import { BackupError } from "../../backup/format/backup-error.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { type RestoreResult, type RestoreSource, restoreFrom } from "@quorate/services/internal";
import { systemClock, systemRandom } from "@quorate/transport-grpc/system";
import type { Logger } from "../../base/log.ts";
import { memberFile } from "../metadata-files.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import { levelStoreOptions } from "../settings/limits.ts";
import type { StartOptions } from "../settings/options.ts";
import { initialAddress } from "./address.ts";
import { explainClaim } from "./second-cluster.ts";

/** The failpoint after all registers are written and before the new configuration is written. */
export const restoreFailpoint = "restore-filled";

const progressIntervalMs = 2_000;

/** How long a restarted node waits for a pipe to say which backup it has. */
const pipeMs = 10_000;

/** The backup and the node to restore it into. */
export interface RestoreOptions {
  readonly options: StartOptions;
  readonly failpoint: Failpoint;
  readonly log: Logger;
  /** Resolves with an error if another cluster has a member at this node's address (R56). */
  readonly findOtherCluster: () => Promise<OperationError | undefined>;
}

/**
 * Restores a backup into an empty directory as a new single-member cluster (R25). No request is served meanwhile, and a
 * crash leaves the store blank. Resolves with false if it has not restored anything, as in a directory that is in use.
 * Throws a {@link StartRefusal} if the backup is invalid or the disk is full.
 */
export async function restoreIfRequested(given: RestoreOptions): Promise<boolean> {
  const { options, log } = given;
  const { restore, bootstrapMode, dataDirectory } = options;
  if (restore === undefined || bootstrapMode.kind !== "form") return false;
  if ((await memberFile.read(dataDirectory)) !== undefined) return false;
  const before = await listDirectory(dataDirectory);
  // Only a custom store itself can tell whether it has data.
  const hasNoStore = options.createStore === undefined && before?.includes("CURRENT") === false;
  // Loaded lazily, because few starts need it.
  const { verifyBackupFiles } = await import("../../backup/backup-set.ts");
  let ownsStore = false;
  const verifyAndClaim = async (): Promise<void> => {
    // An existing store may turn out to be a member's, which needs no backup, so the files are verified only once it is
    // open.
    if (!hasNoStore) await verifyBackupFiles(restore);
    ownsStore = true;
  };
  try {
    if (hasNoStore) {
      refuseLeftovers(dataDirectory, before);
      await verifyBackupFiles(restore);
    }
    const { cluster, registers, expiredKeys, repairs, isClockBehind } = await runRestore(
      restore,
      verifyAndClaim,
      given,
    );
    for (const repair of repairs) log.warn(`repair of the rescued data: ${repair}`);
    if (isClockBehind) {
      log.warn(
        "the system clock is earlier than a previous restore recorded in this backup; correct the clock, or another restore could reuse fencing tokens",
      );
    }
    log.info({ clusterId: cluster, registers, expiredKeys }, "restored the backup into a new cluster");
    return true;
  } catch (error) {
    if (error instanceof OperationError && error.reason === "STORE_MISMATCH") return false;
    // Free the space of the partial restore, unless the store may be that of another process.
    if (hasNoStore && ownsStore) await removeAllExcept(before, dataDirectory).catch(() => undefined);
    throw toStartError(error, dataDirectory);
  }
}

/**
 * Throws a {@link StartRefusal} unless the store is the result of the restore that the options request. A supervisor
 * restarts that node with the same flags, even after the files were deleted.
 */
export async function requireRestored(
  { restore, dataDirectory }: StartOptions,
  origin: RestoreOrigin | undefined,
): Promise<void> {
  if (restore === undefined) return;
  if (origin?.backup !== undefined) {
    const paths = pathsOf(restore);
    const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    // A deleted file or a drained pipe says nothing, but the same pipe may also deliver another backup.
    const mayBeGone = paths.join() === origin.files?.join() && !paths.every(isFile);
    const { openMergedBackup } = await import("../../backup/backup-set.ts");
    const found = await withTimeout(systemClock, pipeMs, openMergedBackup(restore)).catch((error: unknown) => {
      if (!mayBeGone) throw toStartError(error, dataDirectory);
    });
    if (found ? found.metadata.id === origin.backup : mayBeGone) return;
  }
  const message =
    `${dataDirectory} is already in use, and was not restored from ${restore.files.join(",")}; nothing was restored.\n` +
    "Next: to restore the backup, use an empty --data-dir. To serve the data that is there, remove --restore.";
  throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}

function pathsOf({ files, passphraseFile }: BackupFiles): readonly string[] {
  return [...files, passphraseFile ?? []].flat().map((file) => (file === "-" ? file : resolve(file)));
}

/** Returns undefined if the directory is unreadable; opening the store reports the cause. */
async function listDirectory(directory: string): Promise<readonly string[] | undefined> {
  return await readdir(directory).catch((error: NodeJS.ErrnoException) => (error.code === "ENOENT" ? [] : undefined));
}

async function removeAllExcept(kept: readonly string[], directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (!kept.includes(name)) await rm(join(directory, name), { recursive: true });
  }
}

/** Writes the backup into the store as a new cluster. Awaits `begin` once the store is open and known to be blank. */
async function runRestore(
  restore: BackupFiles,
  verifyAndClaim: () => Promise<void>,
  { options, failpoint, log, findOtherCluster }: RestoreOptions,
): Promise<RestoreResult> {
  let origin: RestoreOrigin | undefined;
  const { openMergedBackup } = await import("../../backup/backup-set.ts");
  const open = async (): Promise<RestoreSource> => {
    await verifyAndClaim();
    const claim = await findOtherCluster();
    const { metadata, entries } = await openMergedBackup(restore);
    // The backup's own cluster is meant to be replaced. Another one may be the result of these flags on a lost disk.
    if (claim !== undefined && claim.metadata["claimedBy"] !== metadata.cluster) throw explainClaim(claim, options);
    origin = { cluster: metadata.cluster, backup: metadata.id, files: pathsOf(restore) };
    const facts = { clusterId: metadata.cluster, takenAt: metadata.takenAt, epoch: metadata.epoch };
    log.info(facts, "restoring a backup; the node serves requests once the restore completes");
    const { epoch, rescued = [] } = metadata;
    return {
      epoch,
      isPartial: rescued.length > 0,
      takenAtMs: Date.parse(metadata.takenAt),
      pages: withProgressLog(entries, log),
    };
  };
  return await restoreFrom(
    open,
    {
      node: options.name,
      address: initialAddress(options),
      store: options.createStore?.() ?? openLevelStore(levelStoreOptions(options)),
      random: systemRandom,
      keyRepair,
      origin: () => origin,
      beforeBirth: () => failpoint(restoreFailpoint),
    },
    Date.now(),
  );
}

/** Yields the registers that exist, and logs progress periodically. */
async function* withProgressLog(
  pages: AsyncIterable<readonly Entry[]>,
  log: Logger,
): AsyncGenerator<readonly BackupEntry[], void, void> {
  let [registers, loggedAt] = [0, performance.now()];
  for await (const page of pages) {
    yield page.filter((entry) => entry.payload !== undefined);
    registers += page.length;
    if (performance.now() - loggedAt < progressIntervalMs) continue;
    loggedAt = performance.now();
    log.info({ registers }, "restoring");
  }
}

function toStartError(error: unknown, dataDirectory: string): unknown {
  const restoreError = (exitCode: ExitCode, reason: string, message: string, next: string): StartRefusal =>
    new StartRefusal(exitCode, reason, `${message}; nothing was restored.\nNext: ${next}.`, { cause: error });
  if (error instanceof BackupError) return restoreError(ExitCode.invalidInput, error.reason, error.message, error.next);
  const isFull = error instanceof StoreError ? error.code === "NOSPACE" : error instanceof OperationError;
  if (!isFull) return error;
  const message = `not enough disk space in ${dataDirectory} for the backup`;
  return restoreError(ExitCode.error, "NOSPACE", message, "free up disk space, or use another --data-dir");
}
