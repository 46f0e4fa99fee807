import { constants, openSync, readFileSync, statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { decodeText } from "@quorate/primitives";

// A pipe yields its content only once, but a file can be needed by several settings, by reloads and by threads that
// start later. So the content is kept, in the data that threads inherit.

const keyOf = (path: string, { ino }: { readonly ino: number }): string => `quorate pipe ${ino} ${path}`;

/** Reads a text file that a user has named, which may be a pipe. Throws a system error, or that of `decodeText`. */
export function readTextFile(path: string): string {
  return decodeText(readUserFile(path));
}

/** Reads a file that a user has named, which may be a pipe. */
export function readUserFile(path: string): Buffer {
  const stats = statSync(path);
  if (!stats.isFIFO()) return readFileSync(path);
  const key = keyOf(path, stats);
  if (getEnvironmentData(key) === undefined) setEnvironmentData(key, readFileSync(path));
  return Buffer.from(getEnvironmentData(key) as Uint8Array);
}

/**
 * Waits for the content of those files that are pipes, so that reading them does not block. A blocked read would keep
 * signal handlers from running, and one in the thread pool would keep the process from exiting. Never rejects: reading
 * a file reports its problem.
 */
export async function waitForPipes(paths: readonly (string | undefined)[]): Promise<void> {
  const waitFor = async (path: string): Promise<void> => {
    const stats = await stat(path);
    if (!stats.isFIFO() || getEnvironmentData(keyOf(path, stats)) !== undefined) return;
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    setEnvironmentData(keyOf(path, stats), await buffer(new Socket({ fd, writable: false })));
  };
  await Promise.allSettled([...new Set(paths)].filter((path) => path !== undefined).map(waitFor));
}
