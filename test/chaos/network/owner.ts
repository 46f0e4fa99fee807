import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** The process that owns a connection; undefined for an unknown process, or `gone` if the connection is closed. */
export type Owner = number | "gone" | undefined;

interface Asked {
  readonly port: number;
  readonly toPort: number;
  readonly answer: (owner: Owner) => void;
}

/**
 * Identifies the process that opened a loopback connection. Linux only, because it reads /proc. The traffic identifies
 * its sender only after the first bytes are decoded, and only between nodes, whereas the kernel knows immediately.
 *
 * A lookup takes milliseconds of CPU time, callers time out and reconnect, and the machine may be busy. One lookup
 * therefore serves all waiting connections, is followed by an equally long pause, and never waits for the thread pool.
 * Otherwise lookups would pile up until no connection is forwarded in time.
 */
export class Owners {
  readonly #pids: () => Iterable<number>;
  #waiting: Asked[] = [];
  #isDue = false;
  #pausedUntil = 0;

  /** `pids` returns the candidate owners. */
  constructor(pids: () => Iterable<number>) {
    this.#pids = pids;
  }

  /** The owner of the connection from `port` to `toPort`. */
  of(port: number, toPort: number): Promise<Owner> {
    return new Promise((answer) => {
      this.#waiting.push({ port, toPort, answer });
      if (this.#isDue) return;
      this.#isDue = true;
      setTimeout(() => this.#look(), Math.max(0, this.#pausedUntil - performance.now()));
    });
  }

  #look(): void {
    const startedAt = performance.now();
    const asked = this.#waiting;
    this.#waiting = [];
    this.#isDue = false;
    const owners = this.#owners(asked);
    asked.forEach(({ answer }, at) => answer(owners[at]));
    const endedAt = performance.now();
    this.#pausedUntil = 2 * endedAt - startedAt;
  }

  #owners(asked: readonly Asked[]): readonly Owner[] {
    const table = readFileSync("/proc/net/tcp", "latin1");
    const sockets = asked.map(({ port, toPort }) => {
      const inode = inodeOf(table, port, toPort) ?? "0";
      return inode === "0" ? "gone" : `socket:[${inode}]`;
    });
    const wanted = new Set(sockets);
    wanted.delete("gone");
    const owners = new Map<string, number>();
    for (const pid of this.#pids()) {
      if (owners.size === wanted.size) break;
      for (const file of filesOf(pid)) if (wanted.has(file)) owners.set(file, pid);
    }
    return sockets.map((socket) => (socket === "gone" ? socket : owners.get(socket)));
  }
}

/** The inode of the socket with this local and remote port in a table like /proc/net/tcp. */
export function inodeOf(table: string, port: number, toPort: number): string | undefined {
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
function filesOf(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).map((name) => linkAt(`${folder}/${name}`));
  } catch {
    return [];
  }
}

/** The target of a file descriptor's symlink. The descriptor may already be closed. */
function linkAt(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}
