import { constants, createReadStream, open } from "node:fs";
import { stat } from "node:fs/promises";
import { Socket } from "node:net";
import { type Readable, addAbortSignal } from "node:stream";
import { promisify } from "node:util";

// Node.js reads and writes files on a thread, which a pipe can block for good. The process then cannot exit, even after
// a signal. Pipes are therefore used as sockets, which the event loop polls.

const openDescriptor = promisify(open);
const chunkBytes = 256 * 1024;

/** Standard input can be a socket, which cannot be opened by its path. */
const stdinPaths: ReadonlySet<string> = new Set(["/dev/stdin", "/dev/fd/0", "/proc/self/fd/0"]);

/** Whether a path can be read more than once. One that cannot be examined counts, so that reading it reports why. */
export async function isRereadable(path: string): Promise<boolean> {
  const stats = await stat(path).catch(() => undefined);
  return !stdinPaths.has(path) && (stats === undefined || stats.isFile() || stats.isDirectory());
}

/** Opens a file or a pipe. The stream of a named pipe waits for a writer. `signal` destroys the stream. */
export async function openForReading(path: string, signal?: AbortSignal): Promise<Readable> {
  const stream = await openStream(path);
  return signal === undefined ? stream : addAbortSignal(signal, stream);
}

async function openStream(path: string): Promise<Readable> {
  if (stdinPaths.has(path)) return process.stdin;
  if (!(await stat(path)).isFIFO()) return createReadStream(path, { highWaterMark: chunkBytes });
  return new Socket({ fd: await openDescriptor(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
}

/** Opens a pipe for writing, once it has a reader. Only the default action of a signal ends that wait. */
export async function openPipeForWriting(path: string): Promise<Socket> {
  const socket = new Socket({ fd: await openDescriptor(path, constants.O_WRONLY), readable: false });
  // The callback of each write receives the error.
  return socket.on("error", () => {});
}
