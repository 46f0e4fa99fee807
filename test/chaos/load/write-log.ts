import { crc32 } from "node:zlib";

/** The checksum of a value, or undefined for an absent key. */
export type Checksum = number | undefined;

/** A period on the `performance.now()` clock. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

type Outcome = "applied" | "not-applied" | "unknown";

interface Write {
  readonly checksum: Checksum;
  readonly sentAtMs: number;
  /** Infinite while the write is pending, and if its outcome is unknown, because it can then take effect at any time. */
  endedAtMs: number;
  isApplied: boolean;
}

export function checksumOf(value: Uint8Array | undefined): Checksum {
  return value === undefined ? undefined : crc32(value);
}

/** Every put and deletion of some keys, each of which is written sequentially. It tells what a read may return. */
export class WriteLog {
  readonly #writes = new Map<string, Write[]>();
  readonly #now: () => number;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  keys(): readonly string[] {
    return [...this.#writes.keys()];
  }

  /** Records that a put, or without a value a deletion, is sent. Returns a function that records its outcome. */
  recordCall(key: string, value: Uint8Array | undefined): (outcome: Outcome) => void {
    const write: Write = { checksum: checksumOf(value), sentAtMs: this.#now(), endedAtMs: Infinity, isApplied: false };
    this.#writes.getOrInsertComputed(key, () => []).push(write);
    return (outcome) => {
      write.isApplied = outcome === "applied";
      if (outcome !== "unknown") write.endedAtMs = this.#now();
    };
  }

  /**
   * Describes the violation unless `found` is the last write acknowledged before the period, or a write that overlaps
   * it. A backup can contain an overlapping write even if it later fails. The default period is this instant.
   */
  checkKey(key: string, found: Checksum, period?: Period): string | undefined {
    const { fromMs, toMs } = period ?? { fromMs: this.#now(), toMs: this.#now() };
    const writes = this.#writes.get(key) ?? [];
    const last = writes.findLast(({ isApplied, endedAtMs }) => isApplied && endedAtMs < fromMs);
    if (found === last?.checksum) return undefined;
    const overlaps = ({ sentAtMs, endedAtMs }: Write): boolean => sentAtMs <= toMs && endedAtMs >= fromMs;
    if (writes.some((write) => write.checksum === found && overlaps(write))) return undefined;
    return `${key} has ${this.describe(key, found)}, expected ${this.describe(key, last?.checksum)}`;
  }

  /** Checks the complete result of a listing or backup, so a key that is missing from it counts as absent. */
  checkContent(content: ReadonlyMap<string, Checksum>, period?: Period): readonly string[] {
    const keys = new Set([...this.#writes.keys(), ...content.keys()]);
    return [...keys].flatMap((key) => this.checkKey(key, content.get(key), period) ?? []);
  }

  /** Names the write that has this checksum, such as `write 7 of 12`. */
  describe(key: string, checksum: Checksum): string {
    if (checksum === undefined) return "no value";
    const writes = this.#writes.get(key) ?? [];
    const index = writes.findIndex((write) => write.checksum === checksum);
    return index < 0 ? "a value that was never written" : `write ${index + 1} of ${writes.length}`;
  }
}
