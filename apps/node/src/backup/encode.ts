import type { BackupEncoder } from "@quorate/services/internal";
import { packageVersion } from "../base/version.ts";

/** Writes the file that `Maintenance.SaveBackup` streams. */
export const encodeBackup: BackupEncoder = async ({ cluster, takenAtMs, epoch, members, level, pages }, write) => {
  // Loaded lazily, to keep it out of the start of a node.
  const { BackupWriter } = await import("./format/writer.ts");
  const identity = { id: crypto.randomUUID(), takenAt: new Date(takenAtMs).toISOString() };
  const metadata = { ...identity, cluster, epoch, members, writtenBy: packageVersion() };
  const writer = await BackupWriter.begin({ write }, metadata, undefined, level);
  for await (const page of pages) await writer.add(page);
  await writer.end();
};
