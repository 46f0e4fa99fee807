import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { tryOrUndefined } from "./try.ts";

/**
 * Returns a directory for temporary files. A container with a read-only root has no writable `/tmp`, so unless TMPDIR is
 * set, `fallbacks` are tried next, and then shared memory, which is usually small.
 */
export function findTempDirectory(...fallbacks: readonly string[]): string {
  const candidates = process.env["TMPDIR"] ? [] : [tmpdir(), "/var/tmp", ...fallbacks, "/dev/shm"];
  return candidates.find((path) => tryOrUndefined(() => (accessSync(path, constants.W_OK), true))) ?? tmpdir();
}
