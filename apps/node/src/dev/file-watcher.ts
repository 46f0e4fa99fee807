import { absentStamp, fileStampOf } from "../sandbox/file-stamp.ts";

/** The polling interval. A change is reported once the files have been unchanged for one interval. */
const pollMs = 100;
/** Some editors save by deleting and re-creating a file, so a deletion is reported only after this many intervals. */
const deletionPolls = 5;

/**
 * Watches the few paths that the loaded state machine code depends on. It polls them, because file system events cannot
 * compare a file with the version that was loaded, do not cover paths in missing directories, and are lost on many
 * container mounts.
 */
export class FileWatcher {
  readonly #stamps = new Map<string, string>();
  readonly #onChange: () => void;
  readonly #timer: NodeJS.Timeout;
  /** The differences found by the last poll, and for how many polls they have stayed the same. */
  #differences = "";
  #stablePolls = 0;

  /** `onChange` is called at most once; the watcher is closed by then. */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
    this.#timer = setInterval(() => this.#poll(), pollMs).unref();
  }

  /** Watches a path for a difference from `stamp`, which may be out of date already. */
  add(path: string, stamp: string): void {
    this.#stamps.set(path, stamp);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #poll(): void {
    const changed = [...this.#stamps.keys()]
      .map((path) => [path, fileStampOf(path)] as const)
      .filter(([path, stamp]) => stamp !== this.#stamps.get(path));
    const differences = JSON.stringify(changed);
    this.#stablePolls = differences === this.#differences ? this.#stablePolls + 1 : 0;
    this.#differences = differences;
    const requiredPolls = changed.some(([, stamp]) => stamp === absentStamp) ? deletionPolls : 1;
    if (changed.length === 0 || this.#stablePolls < requiredPolls) return;
    this.close();
    this.#onChange();
  }
}
