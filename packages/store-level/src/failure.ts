import { setTimeout as sleep } from "node:timers/promises";
import { StoreError } from "./error.ts";

/** How long a read waits for a descriptor, and how often it tries again. */
const descriptorMs = 5_000;
const descriptorEveryMs = 50;

/**
 * Runs a read, again and again while the process has no descriptor left for a table: whoever takes them gives them back,
 * and nothing is wrong with the disk.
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

/** What LevelDB or the file system reported, as the store's own error. */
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

/** Whether something could not be written for want of room. */
export function saysFull(error: unknown): boolean {
  return /No space left on device|[Qq]uota exceeded/.test(reasonOf(error));
}

/** The disk takes nothing more; what is on it is sound. */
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
