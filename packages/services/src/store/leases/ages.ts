import { crc32 } from "node:zlib";
import type { Clock } from "@quorate/replica";
import type { SavedTime } from "./running-time.ts";

/** The last renewal of a lease, and when this node first saw it. The time may precede the start of the process. */
export interface ObservedRenewal {
  readonly renewal: string;
  readonly ttlMs: number;
  readonly atMs: number;
  /**
   * Whether the register's latest local value may be deleted in a batch. It can change without a renewal. It is not
   * saved, so after a restart it is false until the store reports the register.
   */
  isBatchable: boolean;
}

/**
 * Persists the time since each lease's last renewal across restarts. Nothing needs to be synced: a lost line only makes
 * a lease live longer.
 */
export interface AgeLog {
  readonly append: (lines: Iterable<string>) => Promise<void>;
  /** Replaces the whole log atomically. */
  readonly replace: (lines: Iterable<string>) => Promise<void>;
}

/** A log entry. One that has only the register cancels the earlier entries for that register. */
type Entry = readonly [register: string, renewal: string, atMs: number, ttlMs: number] | readonly [register: string];

type Line = readonly [nowMs: number, entries: readonly Entry[], runningTime?: SavedTime | null, wallMs?: number | null];

/** The interval between saves. A restart loses at most this much of a lease's elapsed TTL. */
const saveMs = 500;
/** Lines are serialized one at a time, so this bounds how long the event loop is blocked. */
const entriesPerLine = 500;
/** The log is rewritten when it has this many more entries than twice the number of leases. */
const surplusMax = 5_000;
/**
 * The heap memory of one tracked renewal and its scheduled task, without the name of the register, as measured on
 * Node.js 24.
 */
const entryBytes = 340;

/**
 * How long this node has seen each lease's last renewal, summed over its runs (R24). Without the sum, restarting each member once
 * per TTL would keep a lease alive forever. Downtime does not count, because only a wall clock could measure it.
 */
export class LeaseAges {
  readonly #clock: Clock;
  readonly #seen = new Map<string, ObservedRenewal>();
  #log: AgeLog | undefined;
  #unsaved = new Set<string>();
  /**
   * The number of entries and lines in the log. It is infinite if the log must be rewritten, as it must after a restart
   * because its times belong to the previous process.
   */
  #logged = Number.POSITIVE_INFINITY;
  #cancel = (): void => {};
  #isStopped = false;
  #bytes = 0;
  #savedTime: SavedTime | undefined;
  #timeToSave = (): SavedTime | undefined => this.#savedTime;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#seen.size;
  }

  /** An estimate of the memory that the expiry timers use. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The last reading of the node's running time in the previous log. */
  get savedTime(): SavedTime | undefined {
    return this.#savedTime;
  }

  /** Saves the node's running time too, unless `read` returns undefined. */
  saveTimeFrom(read: () => SavedTime | undefined): void {
    this.#timeToSave = read;
  }

  /**
   * Loads the elapsed TTLs (ages) from `saved`, the text or the lines of the previous log, and saves to `log` from now
   * on. Only the first call counts. An age may be obsolete. That is harmless, because the deletion is conditional on
   * its renewal.
   */
  resume(saved: string | readonly string[], log: AgeLog): void {
    if (this.#log !== undefined || this.#isStopped) return;
    const lines = typeof saved === "string" ? saved.split("\n") : saved;
    const { lastMs, time } = lastSaveOf(lines);
    this.#savedTime = time;
    const nowMs = this.#clock.now();
    for (const line of lines) {
      for (const [register, renewal, atMs, ttlMs] of parseLine(line)?.[1] ?? []) {
        if (renewal === undefined || atMs === undefined || ttlMs === undefined) this.forget(register);
        else this.#set(register, { renewal, ttlMs, atMs: nowMs - (lastMs - atMs), isBatchable: false });
      }
    }
    this.#log = log;
    this.#scheduleSave(log);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  get(register: string): ObservedRenewal | undefined {
    return this.#seen.get(register);
  }

  entries(): Iterable<readonly [register: string, seen: ObservedRenewal]> {
    return this.#seen;
  }

  /** Records a renewal. One that was seen before keeps its time. */
  see(register: string, renewal: string, ttlMs: number, isBatchable = false): ObservedRenewal {
    const known = this.#seen.get(register);
    const seen = { renewal, ttlMs, atMs: known?.renewal === renewal ? known.atMs : this.#clock.now(), isBatchable };
    this.#set(register, seen);
    if (this.#log !== undefined) this.#unsaved.add(register);
    return seen;
  }

  /** Moves the time of a register's renewal back to `atMs`. Returns the result; undefined if nothing has changed. */
  backdate(register: string, atMs: number): ObservedRenewal | undefined {
    const known = this.#seen.get(register);
    if (known === undefined || known.atMs <= atMs) return undefined;
    const seen = { ...known, atMs };
    this.#set(register, seen);
    if (this.#log !== undefined) this.#unsaved.add(register);
    return seen;
  }

  setBatchable(register: string, isBatchable: boolean): void {
    const seen = this.#seen.get(register);
    if (seen !== undefined) seen.isBatchable = isBatchable;
  }

  forget(register: string): void {
    if (!this.#seen.delete(register)) return;
    this.#bytes -= entryBytes + register.length;
    if (this.#log !== undefined) this.#unsaved.add(register);
  }

  #set(register: string, seen: ObservedRenewal): void {
    const { size } = this.#seen;
    if (this.#seen.set(register, seen).size > size) this.#bytes += entryBytes + register.length;
  }

  #scheduleSave(log: AgeLog): void {
    if (this.#isStopped) return;
    this.#cancel = this.#clock.after(saveMs, () => void this.#save(log).then(() => this.#scheduleSave(log)));
  }

  async #save(log: AgeLog): Promise<void> {
    if (this.#seen.size === 0 && this.#unsaved.size === 0 && this.#timeToSave() === undefined) return;
    const unsaved = this.#unsaved;
    this.#unsaved = new Set();
    try {
      if (this.#logged <= 2 * this.#seen.size + surplusMax) return await log.append(this.#serializeAges(unsaved));
      this.#logged = 0;
      await log.replace(this.#serializeAges([...this.#seen.keys()]));
    } catch {
      this.#logged = Number.POSITIVE_INFINITY;
    }
  }

  /**
   * Serializes the ages of these registers. It yields at least one line, because each line also records the current
   * time.
   */
  *#serializeAges(registers: Iterable<string>): Generator<string> {
    let entries: Entry[] = [];
    for (const register of registers) {
      const seen = this.#seen.get(register);
      entries.push(seen === undefined ? [register] : [register, seen.renewal, Math.ceil(seen.atMs), seen.ttlMs]);
      if (entries.length < entriesPerLine) continue;
      yield this.#formatLine(entries);
      entries = [];
    }
    yield this.#formatLine(entries);
  }

  #formatLine(entries: readonly Entry[]): string {
    this.#logged += entries.length + 1;
    const wallMs = this.#clock.wall && Math.ceil(this.#clock.wall());
    const json = JSON.stringify([Math.floor(this.#clock.now()), entries, this.#timeToSave(), wallMs]);
    return `${crc32(json)} ${json}\n`;
  }
}

/** The readings of the monotonic clock, the running time and the wall clock in the last intact line of a log. */
export function lastSaveOf(lines: readonly string[]): {
  readonly lastMs: number;
  readonly time: SavedTime | undefined;
  readonly wallMs: number | undefined;
} {
  const [lastMs = 0, , time, wallMs] = parseLine(lines.findLast((line) => parseLine(line) !== undefined) ?? "") ?? [];
  return { lastMs, time: time ?? undefined, wallMs: wallMs ?? undefined };
}

/** Parses a line of the log. Returns undefined for a corrupt line, because a wrong time could end a lease early. */
function parseLine(line: string): Line | undefined {
  const json = line.slice(line.indexOf(" ") + 1);
  return line.startsWith(`${crc32(json)} [`) ? (JSON.parse(json) as Line) : undefined;
}
