import { TlsError, createReloader, readUserFile } from "@quorate/client/tls";
import { type Timers, messageOf, withTimeout } from "@quorate/primitives";
import type { Logger } from "../../base/log.ts";
import { type RevocationList, parseRevocationList } from "./revocation-list.ts";

const refreshTimeoutMs = 1_000;

/** A file of revoked certificates. While it is invalid or does not respond, its last valid content stays in use. */
export class RevocationFile {
  /** The flag and the path, for messages. */
  readonly origin: string;
  /** Why the last attempt to read the file failed. */
  problem: string | undefined;
  list: RevocationList = new Set();
  readonly #path: string;
  readonly #reloadIfChanged: () => Promise<void>;
  #refreshing: Promise<void> | undefined;

  constructor(flag: string, path: string, log: Logger, onReload: () => void) {
    this.origin = `${flag} ${path}`;
    this.#path = path;
    this.#read();
    this.#reloadIfChanged = createReloader([path], log, () => {
      this.#read();
      if (this.problem !== undefined) throw new TlsError(this.problem);
      onReload();
    });
  }

  /** Callers share one check and its timeout, so a hung disk delays only the first ones, and gets no further requests. */
  refresh(timers: Timers): Promise<void> {
    this.#refreshing ??= withTimeout(
      timers,
      refreshTimeoutMs,
      this.#reloadIfChanged().finally(() => (this.#refreshing = undefined)),
    );
    return this.#refreshing;
  }

  #read(): void {
    try {
      this.list = parseRevocationList(readUserFile(this.#path));
      this.problem = undefined;
    } catch (error) {
      this.problem = `${this.origin} cannot be read: ${messageOf(error)}`;
    }
  }
}
