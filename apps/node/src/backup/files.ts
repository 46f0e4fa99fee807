import { createReadStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { BackupError } from "./format/problem.ts";

/** The files of one backup: a whole one, and one with the differences from it, if there is one. */
export interface BackupFiles {
  readonly files: readonly string[];
  readonly passphraseFile: string | undefined;
}

/** Stands for standard input or output, wherever a file is asked for. */
export const standard = "-";

const chunkBytes = 256 * 1024;
const secretBytesMax = 64 * 1024;

/** The bytes of a file, or of standard input. */
export async function* bytesOf(
  file: string,
  stdin: AsyncIterable<string | Uint8Array> = process.stdin,
): AsyncGenerator<Uint8Array, void, void> {
  try {
    const stream = file === standard ? stdin : createReadStream(file, { highWaterMark: chunkBytes });
    for await (const chunk of stream) yield typeof chunk === "string" ? Buffer.from(chunk) : (chunk as Uint8Array);
  } catch (error) {
    throw fileError("read", file, error);
  }
}

/** What a passphrase file holds, without the line end that editors and `echo` leave; undefined if none is named. */
export async function passphraseIn(file: string | undefined): Promise<Uint8Array | undefined> {
  if (file === undefined) return undefined;
  const content = await readFile(file).catch((error: unknown) => {
    throw fileError("read", file, error);
  });
  const length = content.length - (/\r?\n$/.exec(content.subarray(-2).toString("latin1"))?.[0].length ?? 0);
  if (length > 0 && length <= secretBytesMax) return content.subarray(0, length);
  const what = length === 0 ? "is empty" : `has more than ${secretBytesMax} bytes`;
  throw new BackupError(
    "FILE_FAILED",
    `the passphrase file ${file} ${what}`,
    "write the passphrase, or a key, into it",
  );
}

const nextByCode: Readonly<Record<string, string>> = {
  ENOENT: "check the path",
  EACCES: "let this user have it, or choose another path",
  EISDIR: "name a file, and not a folder",
  EPIPE: "the backup is incomplete; check why the program that reads it exited",
  ENOSPC: "make room there, or write to another disk",
  EDQUOT: "make room there, or write to another disk",
};

/** What the system says of a file, as a refusal. */
export function fileError(what: "read" | "write", file: string, cause: unknown): unknown {
  if (!(cause instanceof Error) || !("code" in cause) || typeof cause.code !== "string") return cause;
  const isFull = cause.code === "ENOSPC" || cause.code === "EDQUOT";
  const name = file === standard ? `standard ${what === "read" ? "input" : "output"}` : file;
  const why = isFull ? "there is no room left" : cause.message.replace(/^([A-Z]+): ([^,]*), .*$/, "$2");
  const next = nextByCode[cause.code] ?? "look at the cause, then try again";
  return new BackupError(isFull ? "NOSPACE" : "FILE_FAILED", `cannot ${what} ${name}: ${why}`, next, cause);
}
