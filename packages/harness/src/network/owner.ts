import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** The process that owns a connection; undefined for an unknown process, or `gone` if the connection is closed. */
type Owner = number | "gone" | undefined;

interface Lookup {
  readonly port: number;
  readonly toPort: number;
  readonly resolve: (owner: Owner) => void;
}

/**
 * Identifies the process that opened a loopback connection. Linux only, because it reads /proc. The traffic identifies
 * its sender only after the first bytes are decoded, and only between nodes, whereas the kernel knows immediately.
 *
 * A lookup takes milliseconds of CPU time, callers time out and reconnect, and the machine may be busy. One lookup
 * therefore serves all waiting connections, is followed by an equally long pause, and never waits for the thread pool.
 * Otherwise lookups would pile up until no connection is forwarded in time.
 */
export class OwnerResolver {
  readonly #pids: () => Iterable<number>;
  readonly #waiting: Lookup[] = [];
  #pausedUntil = 0;

  /** `pids` returns the candidate owners. */
  constructor(pids: () => Iterable<number>) {
    this.#pids = pids;
  }

  /** The owner of the connection from `port` to `toPort`. */
  findOwner(port: number, toPort: number): Promise<Owner> {
    return new Promise((resolve) => {
      this.#waiting.push({ port, toPort, resolve });
      if (this.#waiting.length > 1) return;
      setTimeout(() => this.#runLookups(), Math.max(0, this.#pausedUntil - performance.now()));
    });
  }

  #runLookups(): void {
    const startedAt = performance.now();
    const lookups = this.#waiting.splice(0);
    const results = this.#findOwners(lookups);
    lookups.forEach(({ resolve }, at) => resolve(results[at]));
    const endedAt = performance.now();
    this.#pausedUntil = 2 * endedAt - startedAt;
  }

  #findOwners(lookups: readonly Lookup[]): readonly Owner[] {
    let table = readFileSync("/proc/net/tcp", "latin1");
    // The table is not a snapshot: a read can skip a row while other sockets close.
    if (lookups.some(({ port, toPort }) => findSocketInode(table, port, toPort) === undefined)) {
      table += readFileSync("/proc/net/tcp", "latin1");
    }
    const sockets = lookups.map(({ port, toPort }) => {
      const inode = findSocketInode(table, port, toPort) ?? "0";
      return inode === "0" ? "gone" : `socket:[${inode}]`;
    });
    const wanted = new Set(sockets);
    wanted.delete("gone");
    const pidBySocket = new Map<string, number>();
    for (const pid of this.#pids()) {
      if (pidBySocket.size === wanted.size) break;
      for (const file of listOpenFiles(pid)) if (wanted.has(file)) pidBySocket.set(file, pid);
    }
    return sockets.map((socket) => (socket === "gone" ? socket : pidBySocket.get(socket)));
  }
}

/** The inode of the socket with this local and remote port in a table like /proc/net/tcp. */
export function findSocketInode(table: string, port: number, toPort: number): string | undefined {
  const [local, remote] = [port, toPort].map((one) => `0100007F:${one.toString(16).toUpperCase().padStart(4, "0")}`);
  const at = table.indexOf(` ${local} ${remote} `);
  if (at < 0) return undefined;
  const end = table.indexOf("\n", at);
  return table
    .slice(at, end < 0 ? undefined : end)
    .trim()
    .split(/\s+/)[8];
}

/** The open files of a process; empty if it has exited. */
function listOpenFiles(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).map((name) => readLinkTarget(`${folder}/${name}`));
  } catch {
    return [];
  }
}

/** The target of a file descriptor's symlink. The descriptor may already be closed. */
function readLinkTarget(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}
