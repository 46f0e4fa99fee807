import type { StoreBatch, StoreHead } from "../api/ports.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { type CountdownRecord, countdownKeyOf, encodeCountdown } from "./countdown.ts";

/** Countdowns by register. Undefined means that the register's own countdown record is current again. */
export type Renewals = ReadonlyMap<string, CountdownRecord | undefined>;

/** The data of an entry usually ends with its renewal, which is then omitted. */
type Entry =
  | readonly [key: string, order: number, renewal: string, queued: number, data: string, endsWithRenewal: 0 | 1]
  | readonly [key: string];

/** The start of the names of the journal's metadata records. */
export const journalPrefix = "index/.renewals/";

/** These bound the batch that empties the journal. */
const recordsMax = 1_024;
const registersMax = 4_096;

/**
 * The latest renewals that left their placeholders in place (R47). A batch writes all of its renewals as one metadata
 * record, because a record for each would double the store's work. When the journal is full, each register's last
 * renewal moves to its countdown record.
 */
export class RenewalJournal {
  readonly #latest = new Map<string, CountdownRecord>();
  #records = 0;
  #bytes = 0;
  #isEmptying = false;

  constructor(meta: StoreHead["meta"] = new Map()) {
    for (let record = meta.get(nameOf(0)); record !== undefined; record = meta.get(nameOf(++this.#records))) {
      this.#apply((JSON.parse(decodeText(record)) as readonly Entry[]).map(decodeEntry));
      this.#bytes += record.length;
    }
  }

  /** Returns a register's durable countdown if it is newer than its countdown record. */
  get(key: string): CountdownRecord | undefined {
    return this.#latest.get(key);
  }

  /** Returns the metadata for a batch's renewals. If the journal is full, it adds countdown records to `records`. */
  write(renewals: Renewals, records: Map<string, string | undefined>, bytesMax: number): StoreBatch["meta"] {
    const entries: Entry[] = [];
    for (const [key, countdown] of renewals) {
      if (countdown !== undefined || this.#latest.has(key)) entries.push(encodeEntry(key, countdown));
    }
    if (entries.length === 0) return [];
    const record = encodeText(JSON.stringify(entries));
    this.#bytes += record.length;
    this.#isEmptying = this.#bytes > bytesMax || this.#records >= recordsMax || this.#latest.size > registersMax;
    if (!this.#isEmptying) return [[nameOf(this.#records++), record]];
    for (const [key, countdown] of new Map([...this.#latest, ...renewals])) {
      if (countdown !== undefined) records.set(countdownKeyOf(key), encodeCountdown(countdown));
    }
    return Array.from({ length: this.#records }, (_, at) => [nameOf(at), undefined]);
  }

  /** Must be called when that batch is durable. */
  onDurable(renewals: Renewals): void {
    if (!this.#isEmptying) return this.#apply(renewals);
    this.#latest.clear();
    [this.#records, this.#bytes, this.#isEmptying] = [0, 0, false];
  }

  #apply(renewals: Iterable<readonly [string, CountdownRecord | undefined]>): void {
    for (const [key, countdown] of renewals) {
      if (countdown === undefined) this.#latest.delete(key);
      else this.#latest.set(key, countdown);
    }
  }
}

function nameOf(position: number): string {
  return `${journalPrefix}${position}`;
}

function encodeEntry(key: string, countdown: CountdownRecord | undefined): Entry {
  if (countdown?.placeholder === undefined) return [key];
  const { order, renewal, placeholder } = countdown;
  const [queued, data] = placeholder;
  if (!data.endsWith(renewal)) return [key, order, renewal, queued, data, 0];
  return [key, order, renewal, queued, data.slice(0, data.length - renewal.length), 1];
}

function decodeEntry(entry: Entry): readonly [string, CountdownRecord | undefined] {
  if (entry.length === 1) return [entry[0], undefined];
  const [key, order, renewal, queued, data, endsWithRenewal] = entry;
  return [key, { order, renewal, placeholder: [queued, endsWithRenewal === 1 ? data + renewal : data] }];
}
