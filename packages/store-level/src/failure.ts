import { setTimeout as sleep } from "node:timers/promises";
import { StoreError } from "./error.ts";

/** How long a read waits for a file descriptor, and the retry interval. */
const descriptorMs = 5_000;
const descriptorEveryMs = 50;

/**
 * Retries a read while the process is out of file descriptors. That condition is temporary and is not a disk failure.
 */
export async function withDescriptors<Result>(read: () => Promise<Result>): Promise<Result> {
  for (let waitedMs = 0; ; waitedMs += descriptorEveryMs) {
    try {
      return await read();
    } catch (error) {
      if (waitedMs >= descriptorMs || !/Too many open files/.test(reasonOf(error))) throw error;
      await sleep(descriptorEveryMs);
    }
  }
}

/** Wraps a LevelDB or file system error in a {@link StoreError}. */
export function failedError(directory: string, cause: unknown): StoreError {
  const codes = causesOf(cause);
  if (codes.includes("LEVEL_CORRUPTION")) {
    return new StoreError(directory, {
      code: "CORRUPT",
      what: `LevelDB reported corruption: ${reasonOf(cause)}`,
      cause,
    });
  }
  const table = /(\d{6,}\.(ldb|sst)): No such file or directory/.exec(reasonOf(cause))?.[1];
  if (table !== undefined) {
    return new StoreError(directory, {
      code: "INCOMPLETE",
      what: "A LevelDB table file is missing",
      item: `file ${table}`,
      cause,
    });
  }
  if (saysFull(cause)) return fullError(directory, cause);
  const isReadOnly = codes.includes("EROFS") || /Read-only file system/.test(reasonOf(cause));
  const what = isReadOnly
    ? "The file system is mounted read-only; mount it writable, or use another directory"
    : `A storage operation failed: ${reasonOf(cause)}`;
  return new StoreError(directory, { code: "FAILED", what, cause });
}

/** Whether an error means that the disk is full. */
export function saysFull(error: unknown): boolean {
  return /No space left on device|[Qq]uota exceeded/.test(reasonOf(error));
}

/** Creates the error for a full disk. The stored data is intact. */
export function fullError(directory: string, cause: unknown): StoreError {
  return new StoreError(directory, { code: "NOSPACE", what: "The disk is full", cause });
}

function causesOf(error: unknown): readonly unknown[] {
  if (!(error instanceof Error)) return [];
  return ["code" in error ? error.code : undefined, ...causesOf(error.cause)];
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? reasonOf(error.cause) : error.message;
}
