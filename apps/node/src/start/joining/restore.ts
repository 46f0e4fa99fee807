import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Failpoint, type BackupEntry, OperationError } from "@quorate/replica";
import { StoreError, openLevelStore, refuseLeftovers } from "@quorate/store-level";
import type { BackupFiles } from "../../backup/files.ts";
import type { Entry } from "../../backup/format/block.ts";
import { BackupError } from "../../backup/format/backup-error.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { type RestoreResult, type RestoreSource, restoreFrom } from "@quorate/services/internal";
import { systemRandom } from "@quorate/transport-grpc/system";
import type { Logger } from "../../base/log.ts";
import { memberFile } from "../metadata-files.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { StartOptions } from "../settings/options.ts";
import { initialAddress } from "./address.ts";

/** The failpoint after all registers are written and before the new configuration is written. */
export const restoreFailpoint = "restore-filled";

const progressIntervalMs = 2_000;

/** The backup and the node to restore it into. */
export interface RestoreOptions {
  readonly options: StartOptions;
  readonly failpoint: Failpoint;
  readonly log: Logger;
}

/**
 * Restores a backup into an empty directory as a new single-member cluster (R25). No request is served meanwhile, and a
 * crash leaves the store blank. Like all bootstrap flags, it is ignored in a member's directory. Throws a {@link
 * StartRefusal} if the backup is invalid or the disk is full.
 */
export async function restoreIfRequested({ options, failpoint, log }: RestoreOptions): Promise<void> {
  const { restore, bootstrapMode, dataDirectory } = options;
  if (restore === undefined || bootstrapMode.kind !== "form") return;
  const warnIgnored = (): void => log.warn(`ignoring --restore, because ${dataDirectory} already belongs to a cluster`);
  if ((await memberFile.read(dataDirectory)) !== undefined) return warnIgnored();
  const before = await listDirectory(dataDirectory);
  const hasNoStore = before?.includes("CURRENT") === false;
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
    const { cluster, registers, repairs, isClockBehind } = await runRestore(restore, verifyAndClaim, {
      options,
      failpoint,
      log,
    });
    for (const repair of repairs) log.warn(`repair of the rescued data: ${repair}`);
    if (isClockBehind) {
      log.warn(
        "the system clock is earlier than a previous restore recorded in this backup; correct the clock, or another restore could reuse fencing tokens",
      );
    }
    log.info({ clusterId: cluster, registers }, "restored the backup into a new cluster");
  } catch (error) {
    if (error instanceof OperationError && error.reason === "STORE_MISMATCH") return warnIgnored();
    // Free the space of the partial restore, unless the store may be that of another process.
    if (hasNoStore && ownsStore) await removeAllExcept(before, dataDirectory).catch(() => undefined);
    throw toStartError(error, dataDirectory);
  }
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
  { options, failpoint, log }: RestoreOptions,
): Promise<RestoreResult> {
  const { openMergedBackup } = await import("../../backup/backup-set.ts");
  const open = async (): Promise<RestoreSource> => {
    await verifyAndClaim();
    const { metadata, entries } = await openMergedBackup(restore);
    const facts = { clusterId: metadata.cluster, takenAt: metadata.takenAt, epoch: metadata.epoch };
    log.info(facts, "restoring a backup; the node serves requests once the restore completes");
    const { epoch, rescued = [] } = metadata;
    return { epoch, isPartial: rescued.length > 0, pages: withProgressLog(entries, log) };
  };
  return await restoreFrom(
    open,
    {
      node: options.name,
      address: initialAddress(options),
      store: openLevelStore({ directory: options.dataDirectory }),
      random: systemRandom,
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
