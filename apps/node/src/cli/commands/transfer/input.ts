import { randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { decodeText } from "@quorate/primitives";
import { tryOrUndefined } from "../../../base/try.ts";
import { findTempDirectory } from "../../../base/temp-directory.ts";
import { toBackupError } from "../../../backup/files.ts";
import { InvalidInput } from "../../failure.ts";
import type { Shell } from "../../shell.ts";
import { emptyExport } from "./markers.ts";

const chunkBytes = 64 * 1024;

/** Input that can be read more than once: an import validates all of it before the first write. */
export interface Input {
  /** The file name, or "standard input". */
  readonly name: string;
  /** Whether the input has only white space or a byte order mark, and is not the export of an empty range. */
  readonly isBlank: boolean;
  chunks(): AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

/** Opens a file, or standard input for "-". A pipe is first copied to a temporary file. */
export async function openInput(file: string, stdin: Shell["stdin"]): Promise<Input> {
  if (file === "-") return await createInput("standard input", await spoolToTempFile(stdin));
  try {
    const handle = await open(file);
    const stats = await handle.stat();
    return await createInput(file, stats.isFile() ? handle : await spoolToTempFile(handle.createReadStream()));
  } catch (error) {
    // `consul kv import` takes @FILE.
    if (file.startsWith("@") && (error as NodeJS.ErrnoException).code === "ENOENT") {
      throw new InvalidInput(`cannot read ${file}: no such file or directory`, 'pass the file name without "@"');
    }
    throw toBackupError("read", file, error);
  }
}

async function createInput(name: string, handle: FileHandle): Promise<Input> {
  const opened = await handle.stat();
  const { buffer: start } = await handle.read({ buffer: Buffer.alloc(chunkBytes), position: 0 });
  const text = opened.size <= chunkBytes ? tryOrUndefined(() => decodeText(start.subarray(0, opened.size))) : undefined;
  return {
    name,
    isBlank: text !== undefined && text !== emptyExport && text.trim() === "",
    async *chunks() {
      for (let position = 0; ;) {
        const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(chunkBytes), position });
        const { size, mtimeMs } = await handle.stat();
        if (size !== opened.size || mtimeMs !== opened.mtimeMs) {
          throw new InvalidInput(
            `${name} changed during the import`,
            "wait until the file is completely written, then import it again",
          );
        }
        if (bytesRead === 0) return;
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    },
    close: () => handle.close(),
  };
}

async function spoolToTempFile(stream: AsyncIterable<string | Uint8Array>): Promise<FileHandle> {
  const directory = findTempDirectory(".");
  const path = join(directory, `quorate-import-${randomUUID()}`);
  const throwCopyError = (error: Error): never => {
    const next = "free space there, set TMPDIR to another directory, or import from a file";
    throw new InvalidInput(`cannot copy the input to ${directory}: ${error.message}`, next);
  };
  const handle = await open(path, "wx+", 0o600).catch(throwCopyError);
  try {
    // Unlink the file immediately, so that no copy of the data remains even if the process is killed.
    await rm(path).catch(throwCopyError);
    for await (const chunk of stream) await handle.appendFile(chunk).catch(throwCopyError);
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}
