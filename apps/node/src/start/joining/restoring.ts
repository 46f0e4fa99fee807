import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Failpoint, type Founded, type Kept, OperationError, foundCluster } from "@quorate/replica";
import { StoreError, openLevelStore, refuseLeftovers } from "@quorate/store-level";
import type { BackupFiles } from "../../backup/files.ts";
import type { Entry } from "../../backup/format/block.ts";
import { BackupError } from "../../backup/format/problem.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { RestoredFences } from "@quorate/services/leases/fencing-tokens";
import type { Logger } from "../../base/log.ts";
import { systemRandom } from "../../base/random.ts";
import { memberNote } from "../member-note.ts";
import { StartRefusal } from "../../base/start-refusal.ts";
import type { StartOptions } from "../settings/options.ts";
import { addressAtBirth } from "./address.ts";

/** Reached when everything is written but the new cluster itself. */
export const restoreFailpoint = "restore-filled";

const sayEveryMs = 2_000;

/** What is restored, and where. */
export interface Restoring {
  readonly options: StartOptions;
  readonly failpoint: Failpoint;
  readonly log: Logger;
}

/**
 * Fills a blank directory with a new cluster of one that has what the backup has (R25). Nobody is served meanwhile, and what a
 * crash leaves is a blank directory again. Does nothing on a member's directory, as any other word. Throws a
 * {@link StartRefusal} if the backup is no good, or finds no room.
 */
export async function restoreIfAsked({ options, failpoint, log }: Restoring): Promise<void> {
  const { restore, word, dataDirectory } = options;
  if (restore === undefined || word.kind !== "form") return;
  const ignore = (): void => log.warn(`${dataDirectory} belongs to a cluster already, so nothing is restored`);
  if ((await memberNote.read(dataDirectory)) !== undefined) return ignore();
  const before = await namesIn(dataDirectory);
  const hasNone = before?.includes("CURRENT") === false;
  // Loaded only now: hardly a node needs it.
  const { checkFiles } = await import("../../backup/backup-set.ts");
  let isOurs = false;
  const begin = async (): Promise<void> => {
    // Only once it is open a store shows whether it is a member's, which needs no backup any more.
    if (!hasNone) await checkFiles(restore);
    isOurs = true;
  };
  try {
    if (hasNone) {
      refuseLeftovers(dataDirectory, before);
      await checkFiles(restore);
    }
    const { cluster, registers } = await found(restore, begin, { options, failpoint, log });
    log.info({ clusterId: cluster, registers }, "a new cluster has what the backup has");
  } catch (error) {
    if (error instanceof OperationError && error.reason === "STORE_MISMATCH") return ignore();
    // What was restored so far would take the room until the next start. Another process may have made a store meanwhile.
    if (hasNone && isOurs) await removeAllBut(before, dataDirectory).catch(() => undefined);
    throw refusalOf(error, dataDirectory);
  }
}

/** Undefined if it cannot be read: the store says what is wrong with it. */
async function namesIn(directory: string): Promise<readonly string[] | undefined> {
  return await readdir(directory).catch((error: NodeJS.ErrnoException) => (error.code === "ENOENT" ? [] : undefined));
}

async function removeAllBut(kept: readonly string[], directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (!kept.includes(name)) await rm(join(directory, name), { recursive: true });
  }
}

/** `begin` is awaited once the store is open, and blank. */
async function found(
  restore: BackupFiles,
  begin: () => Promise<void>,
  { options, failpoint, log }: Restoring,
): Promise<Founded> {
  const { openTogether } = await import("../../backup/backup-set.ts");
  const pages = async function* (): AsyncGenerator<readonly Kept[], void, void> {
    await begin();
    const { about, entries } = await openTogether(restore);
    const facts = { clusterId: about.cluster, takenAt: about.takenAt, epoch: about.epoch };
    log.info(facts, "restoring a backup; this node serves when it is done");
    yield* told(restoredPages(entries, log), log);
  };
  return await foundCluster(
    {
      node: options.name,
      address: addressAtBirth(options),
      store: openLevelStore({ directory: options.dataDirectory }),
      random: systemRandom,
      beforeBirth: () => failpoint(restoreFailpoint),
    },
    pages(),
  );
}

/** What the new cluster begins with. */
async function* restoredPages(
  pages: AsyncIterable<readonly Entry[]>,
  log: Logger,
): AsyncGenerator<readonly Kept[], void, void> {
  const fences = new RestoredFences(Date.now());
  for await (const page of pages) {
    yield page.flatMap((entry) => (entry.payload === undefined ? [] : [fences.restored(entry)]));
  }
  yield fences.rest();
  if (fences.isClockBehind) {
    log.warn("the clock of this machine is behind that of an earlier restore; set it right before the next one");
  }
}

/** Says now and then how far it is. */
async function* told(pages: AsyncIterable<readonly Kept[]>, log: Logger): AsyncGenerator<readonly Kept[], void, void> {
  let [registers, saidAt] = [0, performance.now()];
  for await (const page of pages) {
    yield page;
    registers += page.length;
    if (performance.now() - saidAt < sayEveryMs) continue;
    saidAt = performance.now();
    log.info({ registers }, "restoring");
  }
}

function refusalOf(error: unknown, dataDirectory: string): unknown {
  if (error instanceof BackupError) {
    const { reason, message, next } = error;
    return new StartRefusal(ExitCode.invalidInput, reason, `${message}; nothing is restored.\nNext: ${next}.`, {
      cause: error,
    });
  }
  const isFull = error instanceof StoreError ? error.code === "NOSPACE" : error instanceof OperationError;
  if (!isFull) return error;
  const message = `the disk of ${dataDirectory} has no room for what the backup has, and nothing is restored.`;
  return new StartRefusal(ExitCode.error, "NOSPACE", `${message}\nNext: make room there, or name another --data-dir.`, {
    cause: error,
  });
}
