import { join, resolve } from "node:path";
import { type NodeId, levelOf } from "@quorate/membership";
import { messageOf } from "@quorate/primitives";
import { OperationError } from "@quorate/replica";
import { type BackupEntry, type Survey, BackupResolver } from "@quorate/replica/internal";
import { StoreError, openLevelStore } from "@quorate/store-level";
import { abridgeForRepair, rescueRegisters, restoreFrom } from "@quorate/services/internal";
import { systemRandom } from "@quorate/transport-grpc/system";
import { pluralize } from "../base/text.ts";
import { findTempDirectory } from "../base/temp-directory.ts";
import { stdioFileName } from "./files.ts";
import { keyRepair } from "./key-repair.ts";
import type { BackupMetadata, BackupTotals } from "./format/metadata.ts";
import { type SurvivingStore, type Survivors, withSurvivors } from "./survivors.ts";
import { BackupWriter } from "./format/writer.ts";
import type { BackupTarget } from "./target.ts";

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
  readonly healed: Survivors["healed"];
}

/**
 * Builds a backup offline from the surviving stores of a cluster, without modifying them (R25). Rejects with a
 * StoreError or a BackupError. The caller finishes or abandons the target.
 */
export async function rescueToBackup(options: RescueOptions, target: BackupTarget): Promise<RescueResult> {
  const { directories, out } = options;
  const scratchPrefix = out === stdioFileName ? join(findTempDirectory(), "quorate-") : `${resolve(out)}.scratch-`;
  return await withSurvivors(directories, scratchPrefix, (survivors) => writeRescuedBackup(survivors, options, target));
}

async function writeRescuedBackup(
  survivors: Survivors,
  options: RescueOptions,
  target: BackupTarget,
): Promise<RescueResult> {
  const { survey, voters: members, takenAtMs, mayMiss, healed } = survivors;
  const { cluster, configuration } = survey;
  const metadata: BackupMetadata = {
    id: crypto.randomUUID(),
    takenAt: new Date(takenAtMs).toISOString(),
    cluster,
    epoch: configuration.epoch,
    members: members.map(({ member }) => member.node),
    writtenBy: options.writtenBy,
    rescued: mayMiss,
    repairs: mayMiss.length === 0 ? undefined : await previewRepairs(survivors),
  };
  const writer = await BackupWriter.begin(target, metadata, options.passphrase, levelOf(configuration));
  for await (const page of rescueRegisters(
    members.map(({ store }) => store),
    takenAtMs,
  )) {
    await writer.add(page);
    options.onProgress(writer.count);
  }
  const totals = await writer.end();
  return { metadata, totals, fileBytes: writer.bytes, survey, healed, isWhole: metadata.rescued?.length === 0 };
}

/**
 * Describes what a restore will repair (R45), by restoring into a temporary store. The file itself keeps every
 * surviving register, so that `backup get` can still read what a restore drops.
 */
async function previewRepairs({ voters, takenAtMs, scratch }: Survivors): Promise<readonly string[]> {
  const [stores, resolver] = [voters.map(({ store }) => store), new BackupResolver()];
  async function* pages(): AsyncGenerator<readonly BackupEntry[], void, void> {
    for await (const page of rescueRegisters(stores, takenAtMs, resolver))
      yield page.map((entry) => abridgeForRepair(entry, keyRepair));
  }
  const store = openLevelStore({ directory: join(scratch, "trial") });
  const target = { node: "trial" as NodeId, address: "trial", store, random: systemRandom, keyRepair };
  try {
    const { repairs } = await restoreFrom(
      async () => ({ epoch: 0, isPartial: true, takenAtMs, pages: pages() }),
      target,
      Date.now(),
    );
    if (resolver.undecided === 0) return repairs;
    return [
      ...repairs,
      `keep the old values of ${pluralize(resolver.undecided, "key")} locked by undecided transactions`,
    ];
  } catch (error) {
    // A lack of space for the preview must not prevent the rescue.
    if (!(error instanceof StoreError || error instanceof OperationError)) throw error;
    return [`log its repairs, which could not be determined in advance: ${messageOf(error).split("\n", 1)[0]}`];
  }
}
