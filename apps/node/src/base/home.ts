import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

/**
 * Replaces a leading `~` with the home directory, which a shell does not do in `--flag=~/x`, a file or a unit. If the
 * path exists as it is written, relative to `base`, it is returned unchanged, because it may hold a node's data.
 */
export function expandHome(path: string, base = "."): string {
  return /^~(\/|$)/.test(path) && !existsSync(resolve(base, path)) ? join(homedir(), path.slice(1)) : path;
}
