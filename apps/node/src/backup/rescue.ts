import { mkdtemp, readdir, rm, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { hasWitness, levelOf } from "@quorate/membership";
import {
  type Survey,
  BackupResolver,
  findUndecidedTransactions,
  mergeStoreRegisters,
  surveyStores,
} from "@quorate/replica";
import { type StoreCopy, openStoreCopy } from "@quorate/store-level";
import { withoutPeerKeys } from "@quorate/services/internal";
import { findTempDirectory } from "../base/temp-directory.ts";
import { stdioFileName } from "./files.ts";
import type { BackupMetadata, BackupTotals } from "./format/metadata.ts";
import { BackupError } from "./format/backup-error.ts";
import { BackupWriter } from "./format/writer.ts";
import type { BackupTarget } from "./target.ts";

/** A surviving store and the time of its last write. */
export interface SurvivingStore extends StoreCopy {
  readonly directory: string;
  readonly writtenAt: Date;
}

export interface RescueOptions {
  readonly directories: readonly string[];
  /** The output file. Temporary files are created next to it. */
  readonly out: string;
  readonly passphrase: Uint8Array | undefined;
  readonly writtenBy: string;
  /** Receives the number of registers written so far. */
  readonly onProgress: (registers: number) => void;
}

export interface RescueResult {
  readonly metadata: BackupMetadata;
  readonly totals: BackupTotals;
  /** The size of the file, after compression. */
  readonly fileBytes: number;
  readonly survey: Survey<SurvivingStore>;
  /** Whether the backup contains every acknowledged write. */
  readonly isWhole: boolean;
}

/**
 * Builds a backup offline from the surviving stores of a cluster, without modifying them (R25). Rejects with a
 * StoreError or a BackupError. The caller finishes or abandons the target.
 */
export async function rescueToBackup(options: RescueOptions, target: BackupTarget): Promise<RescueResult> {
  // `mkdtemp` makes the directory private, and unique even where containers share a PID.
  const scratch = await mkdtemp(
    options.out === stdioFileName ? join(findTempDirectory(), "quorate-") : `${resolve(options.out)}.scratch-`,
  );
  const stores: SurvivingStore[] = [];
  try {
    for (const [index, directory] of options.directories.entries()) {
      const writtenAt = await lastWriteTime(directory);
      stores.push({ directory, writtenAt, ...(await openStoreCopy(directory, join(scratch, String(index)))) });
    }
    const survey = surveyStores(stores);
    if (typeof survey === "string") {
      throw new BackupError("BACKUPS_APART", survey, "pass data directories of members of the same cluster");
    }
    return await writeRescuedBackup(survey, options, target);
  } finally {
    for (const store of stores) await store.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

async function writeRescuedBackup(
  survey: Survey<SurvivingStore>,
  options: RescueOptions,
  target: BackupTarget,
): Promise<RescueResult> {
  const { cluster, configuration } = survey;
  const members = membersWithData(survey);
  const metadata: BackupMetadata = {
    id: crypto.randomUUID(),
    takenAt: new Date(Math.max(...members.map(({ store }) => store.writtenAt.getTime()))).toISOString(),
    cluster,
    epoch: configuration.epoch,
    members: members.map(({ member }) => member.node),
    writtenBy: options.writtenBy,
    rescued: await describePossibleLosses(survey),
  };
  const writer = await BackupWriter.begin(target, metadata, options.passphrase, levelOf(configuration));
  const settling = new BackupResolver();
  for await (const page of mergeStoreRegisters(members.map(({ store }) => store))) {
    await writer.add(page.flatMap(({ key, content }) => settling.settle(key, content) ?? []).map(withoutPeerKeys));
    options.onProgress(writer.count);
  }
  const totals = await writer.end();
  return { metadata, totals, fileBytes: writer.bytes, survey, isWhole: metadata.rescued?.length === 0 };
}

/** A witness's store only helps to identify the newest configuration. */
function membersWithData({ members }: Survey<SurvivingStore>): Survey<SurvivingStore>["members"] {
  return members.filter(({ member }) => member.role !== "witness");
}

/** Describes the data that may be missing; empty if the backup is complete. */
async function describePossibleLosses(survey: Survey<SurvivingStore>): Promise<readonly string[]> {
  const { missing, isMajority, configuration } = survey;
  const members = membersWithData(survey);
  const damaged = members.filter(({ store }) => store.damage !== undefined);
  if (isMajority && damaged.length === 0) return [];
  const rolledBack = members.filter(({ lostBatches }) => lostBatches > 0);
  const undecided = (await findUndecidedTransactions(members.map(({ store }) => store))).length;
  const transactions = undecided === 1 ? "1 undecided transaction" : `${undecided} undecided transactions`;
  const missingNames = missing.map(({ node }) => node).join(", ");
  const why = hasWitness(configuration)
    ? "a witness holds no copy of them"
    : "fewer than a majority of the members survive";
  const last = members.map(({ member, store }) => `${member.node} at ${store.writtenAt.toISOString()}`).join(", ");
  return [
    ...damaged.map(({ member, store }) => {
      return `unreadable data of ${member.node}: ${store.damage?.message.split(".\n", 1)[0]}`;
    }),
    ...rolledBack.map(({ member, store, lostBatches }) => {
      return `the last ${lostBatches} write batches of ${member.node}: ${store.directory} is older than the state that its peers saw`;
    }),
    ...(missing.length === 0 ? [] : [`writes stored only on ${missingNames}, because ${why}`]),
    ...(undecided === 0 ? [] : [`the writes of ${transactions}, which may have committed on other members`]),
    `writes made after the last write to these stores: ${last}`,
    "as a result, keys may have stale values, deleted keys may reappear, and transactions may be partially applied",
  ];
}

async function lastWriteTime(directory: string): Promise<Date> {
  const names = await readdir(directory).catch(() => []);
  const logs = names.filter((name) => /\.(log|ldb)$/.test(name));
  const times = await Promise.all(logs.map(async (name) => (await stat(join(directory, name))).mtimeMs));
  return new Date(Math.max(0, ...times));
}
