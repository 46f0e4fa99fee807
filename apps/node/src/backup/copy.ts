import type { BackupFile } from "@quorate/client";
import { packageVersion } from "../base/version.ts";
import { diffAgainstFullBackup } from "./backup-set.ts";
import type { BackupSummary } from "./format/metadata.ts";
import { openBackup } from "./format/reader.ts";
import { type BackupSink, BackupWriter } from "./format/writer.ts";

export interface CopyOptions {
  readonly passphrase: Uint8Array | undefined;
  /** The full backup, if only the differences from it are to be written. */
  readonly since: string | undefined;
  readonly signal: AbortSignal;
  /** Called with the number of registers written so far. */
  readonly onProgress: (count: number) => void;
}

type Source = Pick<BackupFile, "chunks" | "level">;

/** Verifies the file that a node streams, and writes it: as received, unless it is encrypted or compared on the way. */
export async function copyBackup(source: Source, sink: BackupSink, options: CopyOptions): Promise<BackupSummary> {
  const copy = options.passphrase === undefined && options.since === undefined ? copyUnchanged : rewrite;
  try {
    return await copy(source, sink, options);
  } finally {
    await source.chunks.return?.();
  }
}

async function copyUnchanged(
  { chunks }: Source,
  sink: BackupSink,
  { onProgress }: CopyOptions,
): Promise<BackupSummary> {
  let fileBytes = 0;
  const written = async function* () {
    for await (const chunk of chunks) {
      await sink.write(chunk);
      fileBytes += chunk.length;
      yield chunk;
    }
  };
  const { metadata, entries } = await openBackup(written(), undefined);
  let page = await entries.next();
  for (let count = 0; page.done !== true; page = await entries.next()) onProgress((count += page.value.length));
  return { metadata, totals: page.value, isEncrypted: false, fileBytes };
}

/** Encrypts here, so that the passphrase stays on this host, and no node needs the memory of the key derivation. */
async function rewrite({ chunks, level }: Source, sink: BackupSink, options: CopyOptions): Promise<BackupSummary> {
  const { passphrase, since, signal, onProgress } = options;
  const { metadata: received, entries: present } = await openBackup(chunks, undefined);
  const { cluster } = received;
  const differential =
    since === undefined ? undefined : await diffAgainstFullBackup(since, passphrase, { cluster, present }, signal);
  const metadata = { ...received, writtenBy: packageVersion(), since: differential?.since };
  const writer = await BackupWriter.begin(sink, metadata, passphrase, level);
  for await (const page of differential?.entries ?? present) {
    await writer.add(page);
    onProgress(writer.count);
  }
  const totals = await writer.end();
  return { metadata, totals, isEncrypted: passphrase !== undefined, fileBytes: writer.bytes };
}
