import { createReadStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { BackupError } from "./format/backup-error.ts";

/** The files of one backup: a full backup, and optionally a differential one. */
export interface BackupFiles {
  readonly files: readonly string[];
  readonly passphraseFile: string | undefined;
}

/** The file name that means standard input or output. */
export const stdioFileName = "-";

const chunkBytes = 256 * 1024;
const secretBytesMax = 64 * 1024;

/** Streams the bytes of a file, or of standard input. */
export async function* readChunks(
  file: string,
  stdin: AsyncIterable<string | Uint8Array> = process.stdin,
): AsyncGenerator<Uint8Array, void, void> {
  try {
    const stream = file === stdioFileName ? stdin : createReadStream(file, { highWaterMark: chunkBytes });
    for await (const chunk of stream) yield typeof chunk === "string" ? Buffer.from(chunk) : (chunk as Uint8Array);
  } catch (error) {
    throw toBackupError("read", file, error);
  }
}

/** Reads a passphrase file without its trailing newline; undefined if no file is given. */
export async function readPassphrase(file: string | undefined): Promise<Uint8Array | undefined> {
  if (file === undefined) return undefined;
  const content = await readFile(file).catch((error: unknown) => {
    throw toBackupError("read", file, error);
  });
  const length = content.length - (/\r?\n$/.exec(content.subarray(-2).toString("latin1"))?.[0].length ?? 0);
  if (length > 0 && length <= secretBytesMax) return content.subarray(0, length);
  const what = length === 0 ? "is empty" : `is larger than ${secretBytesMax} bytes`;
  throw new BackupError(
    "FILE_FAILED",
    `the passphrase file ${file} ${what}`,
    "write the passphrase or key to the file",
  );
}

const adviceByCode: Readonly<Record<string, string>> = {
  ENOENT: "check the path",
  EACCES: "check the file permissions, or choose another path",
  EISDIR: "pass a file, not a directory",
  EPIPE: "the backup is incomplete; check why the program that reads it exited",
  ENOSPC: "free up disk space, or write to another disk",
  EDQUOT: "free up disk space, or write to another disk",
};

/** Converts a file system error to a BackupError. */
export function toBackupError(what: "read" | "write", file: string, cause: unknown): unknown {
  if (!(cause instanceof Error) || !("code" in cause) || typeof cause.code !== "string") return cause;
  const isFull = cause.code === "ENOSPC" || cause.code === "EDQUOT";
  const name = file === stdioFileName ? `standard ${what === "read" ? "input" : "output"}` : file;
  const why = isFull ? "no space left on the device" : cause.message.replace(/^([A-Z]+): ([^,]*), .*$/, "$2");
  const next = adviceByCode[cause.code] ?? "fix the cause, then retry";
  return new BackupError(isFull ? "NOSPACE" : "FILE_FAILED", `cannot ${what} ${name}: ${why}`, next, cause);
}
