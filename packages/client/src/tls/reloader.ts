import { stat } from "node:fs/promises";
import { messageOf } from "@quorate/primitives";

/**
 * Returns a function that calls `reload` the first time, and then if one of a server's certificate files has changed.
 * The files may be half written, so a `reload` that throws is repeated the next time. Each distinct error is logged once.
 */
export function createReloader(
  files: readonly string[],
  log: { warn(message: string): void },
  reload: () => void,
): () => Promise<void> {
  let loadedStamps: string | undefined;
  let lastError: string | undefined;
  return async () => {
    const found = await Promise.all(files.map((file) => stat(file).catch(() => undefined)));
    const stamps = found.map((file) => file && `${file.ino}:${file.size}:${file.mtimeMs}:${file.ctimeMs}`).join();
    if (stamps === loadedStamps) return;
    try {
      reload();
      [loadedStamps, lastError] = [stamps, undefined];
    } catch (error) {
      const why = messageOf(error);
      if (why !== lastError) log.warn(`cannot reload the certificates; keeping the previous ones: ${why}`);
      lastError = why;
    }
  };
}
