import { open } from "node:fs/promises";
import { join } from "node:path";
import { FileDamage } from "./damage.ts";
import type { Table } from "./manifest.ts";
import type { TableFile } from "./table.ts";

export interface OpenTableFile extends TableFile {
  close(): Promise<void>;
}

/** Opens a table, or its link with the given suffix. Throws {@link FileDamage} unless it has its size. */
export async function openTableFile(directory: string, { name, size }: Table, suffix = ""): Promise<OpenTableFile> {
  const handle = await open(join(directory, name + suffix)).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "ENOENT" ? new FileDamage(name, "the table is missing") : error;
  });
  try {
    const found = (await handle.stat()).size;
    if (found !== size) throw new FileDamage(name, `expected ${size} bytes, found ${found}`);
  } catch (error) {
    await handle.close();
    throw error;
  }
  return {
    name,
    size,
    async read(bytes, offset) {
      for (let at = 0; at < bytes.length;) {
        const { bytesRead } = await handle.read(bytes, at, bytes.length - at, offset + at);
        if (bytesRead === 0) throw new FileDamage(name, "the file is truncated");
        at += bytesRead;
      }
      return bytes;
    },
    close: () => handle.close(),
  };
}
