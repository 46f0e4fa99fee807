import type { Register } from "@quorate/synod";
import type { AcceptorStore, Clock } from "../api/ports.ts";

export interface StoreScanOptions {
  readonly store: AcceptorStore;
  readonly clock: Clock;
  readonly pageEntriesMax: number;
  readonly pageBytesMax: number;
  /** Whether there is memory to track the keys of another page. */
  readonly hasCapacity: () => boolean;
  readonly onFound: (key: string, register: Register) => void;
  readonly onFatal: (error: unknown) => void;
}

/** The delay between pages, which leaves disk bandwidth for clients. */
const pauseMs = 250;

/** The delay before `hasCapacity` is checked again. */
const capacityRetryMs = 500;

/** Scans a store page by page, when it opens and on request. */
export class StoreScan {
  readonly #options: StoreScanOptions;
  #after: string | undefined;
  #isRequested = false;
  /** The keys that were written while a page is being read; undefined between pages. */
  #overwritten: Set<string> | undefined;
  #cancel: (() => void) | undefined;
  #stopped = false;

  constructor(options: StoreScanOptions) {
    this.#options = options;
  }

  /** Starts a scan in `delayMs`. If one is running, another follows it. */
  begin(delayMs: number): void {
    this.#isRequested = true;
    if (this.#cancel === undefined) this.#schedulePage(delayMs);
  }

  /** Must be called for every write to the store, so that the scan never reports an older register after it. */
  onWritten(key: string): void {
    this.#overwritten?.add(key);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  #schedulePage(delayMs: number): void {
    if (this.#stopped) return;
    this.#cancel = this.#options.clock.after(delayMs, () => {
      this.#readPage().then(
        (nextMs) => {
          this.#cancel = undefined;
          if (nextMs !== undefined) this.#schedulePage(nextMs);
        },
        (error: unknown) => {
          // Errors are expected while the store is being closed.
          if (!this.#stopped) this.#options.onFatal(error);
        },
      );
    });
  }

  /**
   * Reads the next page. Resolves with the delay until the following page, or undefined if there is nothing more to
   * scan.
   */
  async #readPage(): Promise<number | undefined> {
    const { store, pageEntriesMax, pageBytesMax, hasCapacity, onFound } = this.#options;
    if (!hasCapacity()) return capacityRetryMs;
    if (this.#after === undefined) this.#isRequested = false;
    const overwritten = new Set<string>();
    this.#overwritten = overwritten;
    const { entries, last } = await store.list(this.#after, pageEntriesMax, pageBytesMax);
    this.#overwritten = undefined;
    if (this.#stopped) return undefined;
    for (const [key, register] of entries) if (!overwritten.has(key)) onFound(key, register);
    this.#after = last ? undefined : entries.at(-1)?.[0];
    return this.#after !== undefined || this.#isRequested ? pauseMs : undefined;
  }
}
