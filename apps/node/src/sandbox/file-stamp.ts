import { statSync } from "node:fs";

/** The stamp of a path that is not a readable regular file. */
export const absentStamp = "absent";

/** A string that changes whenever the file is written, replaced, created or deleted. Follows symbolic links. */
export function fileStampOf(path: string): string {
  try {
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats?.isFile() === true ? `${stats.ino}:${stats.size}:${stats.mtimeNs}:${stats.ctimeNs}` : absentStamp;
  } catch {
    return absentStamp;
  }
}
