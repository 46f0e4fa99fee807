import { readdirSync, statSync } from "node:fs";
import { connect } from "node:net";
import { extname, join } from "node:path";
import { text } from "node:stream/consumers";
import { createTempDirectory } from "./cleanup.ts";
import { hangMs } from "./wait.ts";

const mebibyte = 2 ** 20;

export interface MemoryProbe {
  /** A server with this environment sizes itself for the limit. V8 enforces the heap's share; the kernel enforces nothing. */
  readonly env: Readonly<Record<string, string>>;
  /** Collects the garbage in all threads of such a server, and returns the heap that remains in use. */
  readHeapMiB(pid: number): Promise<number>;
}

/** Simulates a container's memory limit, which needs no privileges. */
export function createMemoryProbe(limitMiB: number): MemoryProbe {
  const { path: directory } = createTempDirectory("memory");
  const query = new URLSearchParams({ directory, limitBytes: String(limitMiB * mebibyte) });
  const preload = new URL(`memory-preload${extname(import.meta.url)}?${query.toString()}`, import.meta.url);
  return {
    env: { NODE_OPTIONS: `--import=${preload.href}` },
    async readHeapMiB(pid) {
      const sockets = readdirSync(directory).filter((name) => name.startsWith(`${pid}-`));
      if (sockets.length === 0) throw new Error(`process ${pid} was started without the probe's environment`);
      const signal = AbortSignal.timeout(hangMs);
      const sizes = await Promise.all(sockets.map((name) => text(connect({ path: join(directory, name), signal }))));
      return sizes.reduce((sum, bytes) => sum + Number(bytes), 0) / mebibyte;
    },
  };
}

/** The size of the files below a directory, which may change meanwhile. */
export function readDirectoryMiB(directory: string): number {
  const sizeOf = (file: string): number => statSync(join(directory, file), { throwIfNoEntry: false })?.size ?? 0;
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return files.reduce((sum, file) => sum + sizeOf(file), 0) / mebibyte;
}
