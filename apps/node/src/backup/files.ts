import { buffer } from "node:stream/consumers";
import { openForReading } from "../base/pipes.ts";
import { BackupError } from "./format/backup-error.ts";
import { secretOf, withoutFinalNewline } from "./format/passphrase.ts";

/** The files of one backup: a full backup, and optionally a differential one. */
export interface BackupFiles {
  readonly files: readonly string[];
  readonly passphraseFile: string | undefined;
}

/** The file name that means standard input or output. */
export const stdioFileName = "-";

const secretBytesMax = 64 * 1024;

/** Streams the bytes of a file, a pipe or standard input. `signal` ends a wait for a pipe. */
export async function* readChunks(
  file: string,
  { stdin, signal }: { readonly stdin?: AsyncIterable<string | Uint8Array>; readonly signal?: AbortSignal } = {},
): AsyncGenerator<Uint8Array, void, void> {
  try {
    const stream = file === stdioFileName && stdin !== undefined ? stdin : await openForReading(pathOf(file), signal);
    for await (const chunk of stream) yield typeof chunk === "string" ? Buffer.from(chunk) : (chunk as Uint8Array);
  } catch (error) {
    throw toBackupError("read", file, error);
  }
}

/** The path of an input file, also for `-`. */
export function pathOf(file: string): string {
  return file === stdioFileName ? "/dev/stdin" : file;
}

/** Reads the content of a passphrase file; undefined if no file is given. */
export async function readPassphrase(file: string | undefined): Promise<Uint8Array | undefined> {
  if (file === undefined) return undefined;
  const content = await openForReading(file)
    .then(buffer)
    .catch((error: unknown) => {
      throw toBackupError("read", file, error);
    });
  const { length } = withoutFinalNewline(content);
  if (length > 0 && length <= secretBytesMax) return content;
  const what = length === 0 ? "is empty" : `is larger than ${secretBytesMax} bytes`;
  throw new BackupError(
    "FILE_FAILED",
    `the passphrase file ${file} ${what}`,
    "write the passphrase or key to the file",
  );
}

/** Like {@link readPassphrase}, but rejects a file that cannot encrypt a new backup, before the work begins. */
export async function readNewPassphrase(file: string | undefined): Promise<Uint8Array | undefined> {
  const content = await readPassphrase(file);
  if (content !== undefined) secretOf(content);
  return content;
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
