import { statSync } from "node:fs";
import { tryOrUndefined } from "../base/try.ts";

/** What `fileStampOf` returns for a path that is not a readable regular file. */
export const absentStamp = "absent";

/** A string that changes whenever the file is written, replaced, created or deleted. Follows symbolic links. */
export function fileStampOf(path: string): string {
  const stats = tryOrUndefined(() => statSync(path, { bigint: true, throwIfNoEntry: false }));
  return stats?.isFile() === true ? `${stats.ino}:${stats.size}:${stats.mtimeNs}:${stats.ctimeNs}` : absentStamp;
}
