import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@quorate/primitives";
import { StoreError } from "./error.ts";

/** How long a read waits for a file descriptor, and the retry interval. */
const descriptorMs = 5_000;
const descriptorEveryMs = 50;

/**
 * Retries a task while the process is out of file descriptors. That condition is temporary and is not a disk failure.
 */
export async function retryWhileOutOfDescriptors<Result>(read: () => Promise<Result>): Promise<Result> {
  for (let waitedMs = 0; ; waitedMs += descriptorEveryMs) {
    try {
      return await read();
    } catch (error) {
      if (waitedMs >= descriptorMs || !isOutOfDescriptorsError(error)) throw error;
      await sleep(descriptorEveryMs);
    }
  }
}

export function isOutOfDescriptorsError(error: unknown): boolean {
  // The second text is that of musl.
  return /Too many open files|No file descriptors available|EMFILE|ENFILE/.test(rootMessageOf(error));
}

/** Wraps a LevelDB or file system error in a {@link StoreError}, unless it is one. */
export function toStoreError(directory: string, cause: unknown): StoreError {
  if (cause instanceof StoreError) return cause;
  const codes = errorCodesOf(cause);
  const message = rootMessageOf(cause);
  if (codes.includes("LEVEL_CORRUPTION")) {
    return new StoreError(directory, { code: "CORRUPT", what: `LevelDB reported corruption: ${message}`, cause });
  }
  const table = /(\d{6,}\.(ldb|sst)): No such file or directory/.exec(message)?.[1];
  if (table !== undefined) {
    const what = "A LevelDB table file is missing";
    return new StoreError(directory, { code: "INCOMPLETE", what, item: `file ${table}`, cause });
  }
  if (isDiskFullError(cause)) return diskFullError(directory, cause);
  const isReadOnly = codes.includes("EROFS") || /Read-only file system/.test(message);
  const what = isReadOnly
    ? "The file system is mounted read-only; mount it writable, or use another directory"
    : `A storage operation failed: ${message}`;
  return new StoreError(directory, { code: "FAILED", what, cause });
}

/** Whether an error means that the disk is full. */
export function isDiskFullError(error: unknown): boolean {
  return /No space left on device|ENOSPC|[Qq]uota exceeded/.test(rootMessageOf(error));
}

/** Creates the error for a full disk. The stored data is intact. */
export function diskFullError(directory: string, cause: unknown): StoreError {
  return new StoreError(directory, { code: "NOSPACE", what: "The disk is full", cause });
}

function errorCodesOf(error: unknown): readonly unknown[] {
  if (!(error instanceof Error)) return [];
  return ["code" in error ? error.code : undefined, ...errorCodesOf(error.cause)];
}

/** Returns the message of the innermost cause. */
export function rootMessageOf(error: unknown): string {
  return error instanceof Error && error.cause instanceof Error ? rootMessageOf(error.cause) : messageOf(error);
}
