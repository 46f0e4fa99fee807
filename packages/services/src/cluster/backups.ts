import type { BackupEntry } from "@quorate/replica/internal";
import type { MemoryPlan } from "../store/admission/plan.ts";
import { ServiceError } from "../store/base/error.ts";

/** The content of a backup. */
export interface BackupSource {
  readonly cluster: string;
  readonly takenAtMs: number;
  readonly epoch: number;
  readonly members: readonly string[];
  /** The format level of the entries. */
  readonly level: number;
  readonly pages: AsyncIterable<readonly BackupEntry[]>;
}

/** Writes a backup in its file format. It awaits each `write`, and rejects if that or the source does. */
export type BackupEncoder = (source: BackupSource, write: (bytes: Uint8Array) => Promise<void>) => Promise<void>;

/** The backups that this node serves, up to the number in its memory plan. */
export class Backups {
  /** Undefined if the host has no file format, which needs the platform's compression. */
  readonly encode: BackupEncoder | undefined;
  /** The snapshot time of the newest file that this process has sent completely, as Unix time; 0 if there is none. */
  lastSavedMs = 0;
  readonly #name: string;
  readonly #runningMax: number;
  #running = 0;

  constructor(name: string, plan: MemoryPlan, encode: BackupEncoder | undefined) {
    this.encode = encode;
    this.#name = name;
    this.#runningMax = plan.backups;
  }

  recordSaved(takenAtMs: number): void {
    this.lastSavedMs = Math.max(this.lastSavedMs, takenAtMs);
  }

  /** Counts a backup until the result is disposed. Throws OVERLOADED. */
  admit(): Disposable {
    if (this.#running >= this.#runningMax) {
      const problem = `${this.#name} is already serving as many backups as its memory allows: ${this.#runningMax}`;
      throw new ServiceError("OVERLOADED", `${problem}; try again later`, { limit: String(this.#runningMax) });
    }
    this.#running++;
    return { [Symbol.dispose]: () => void this.#running-- };
  }
}
