import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@quorate/replica";
import type { Logger } from "../../base/log.ts";
import { writeSmallFile } from "../../base/small-file.ts";
import { tryOrUndefined } from "../../base/try.ts";
import { type PeerKeys, encodePeerKeys, decodePeerKeys } from "@quorate/services/internal";

export const peerKeyFileName = "quorate-peers.json";
const retryMs = 1_000;

/** Whether the node of a data directory last knew authentication to be enabled. */
export function hasCurrentPeerKey(directory: string): boolean {
  return tryOrUndefined(() => readKeys(join(directory, peerKeyFileName)))?.current !== undefined;
}

function readKeys(path: string): PeerKeys | undefined {
  const { cluster, keys } = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
  if (typeof cluster === "string" && typeof keys === "string") return decodePeerKeys(keys, cluster);
  throw new Error("the file must be a JSON object with the string fields `cluster` and `keys`");
}

/**
 * A node's copy of the peer keys, next to its store. After a restart the node needs them to reach a quorum, so it
 * cannot read them from a quorum, and the copy in its store may never have been chosen.
 */
export class PeerKeyFile {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #log: Logger;
  #unsaved: string | undefined;
  #writing: Promise<void> | undefined;
  #cancelRetry: (() => void) | undefined;
  #hasFailed = false;
  #isClosed = false;

  constructor(directory: string, clock: Clock, log: Logger) {
    this.#path = join(directory, peerKeyFileName);
    this.#clock = clock;
    this.#log = log;
  }

  /** Returns undefined if there are no keys. An unreadable file is logged and treated as empty. */
  read(): PeerKeys | undefined {
    try {
      return readKeys(this.#path);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === "ENOENT" || code === "ENOTDIR") return undefined;
      // The message of a SyntaxError quotes the file, which would leak the keys into the log.
      const why = error instanceof SyntaxError ? "invalid JSON" : message;
      this.#log.warn(
        `cannot read ${this.#path} (${why}); peers are not authenticated until this node reaches a quorum`,
      );
      return undefined;
    }
  }

  /** Writes in the background, and retries on a full disk. The last call wins. */
  save(keys: PeerKeys | undefined): void {
    if (this.#isClosed) return;
    const content = { cluster: keys?.cluster ?? "", keys: keys === undefined ? "" : encodePeerKeys(keys) };
    this.#unsaved = `${JSON.stringify(content)}\n`;
    this.#flush();
  }

  /** Completes pending writes, without retries. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelRetry?.();
    while (this.#writing !== undefined) await this.#writing;
  }

  #flush(): void {
    const content = this.#unsaved;
    if (content === undefined || this.#writing !== undefined) return;
    this.#cancelRetry?.();
    this.#writing = writeSmallFile(this.#path, content, { mode: 0o600 }).then(
      () => {
        this.#writing = undefined;
        this.#hasFailed = false;
        if (this.#unsaved === content) this.#unsaved = undefined;
        this.#flush();
      },
      (error: unknown) => {
        this.#writing = undefined;
        if (!this.#hasFailed) this.#log.warn({ err: error }, `cannot write ${this.#path}; retrying`);
        this.#hasFailed = true;
        if (!this.#isClosed) this.#cancelRetry = this.#clock.after(retryMs, () => this.#flush());
      },
    );
  }
}
