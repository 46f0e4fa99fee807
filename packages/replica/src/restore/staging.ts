import { type Register, zeroBallot } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { notAppliedError } from "../api/error.ts";
import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { absentEnvelope, decodeContent, encodeEnvelope } from "../encoding/envelope.ts";
import { cursorBefore, isAtOrBelow, withPrefix } from "../encoding/keys.ts";
import type { BackupEntry } from "./backup-entry.ts";

/** The registers of a restore, before their cluster exists. Calls must not overlap. */
export interface StagedRegisters {
  /** Reads a register. */
  get(key: string): Promise<BackupEntry | undefined>;
  /** Reads several registers with one request to the store. */
  getAll(keys: readonly string[]): Promise<readonly (BackupEntry | undefined)[]>;
  /** Yields pages of the registers with a prefix, in key order. A page reflects the changes made before it was read. */
  scan(prefix: string): AsyncIterable<readonly BackupEntry[]>;
  /** Writes a register without a tag. Its version is incremented when the change reaches the store. */
  put(key: string, payload: Uint8Array): Promise<void>;
  /** Deletes a register if it exists. */
  delete(key: string): Promise<void>;
}

/** The size of a page, and of the changes that share one write to the store. */
const entriesMax = 1_000;
const bytesMax = 1024 * 1024;

/** Keeps the registers of a restore in a store, which remains blank until a later batch writes its configuration. */
export class Staging implements StagedRegisters {
  /** The number of registers as of the last flush. */
  count = 0;
  readonly #store: AcceptorStore;
  readonly #meta: StoreBatch["meta"];
  readonly #ballots: Ballots;
  readonly #epoch: number;
  readonly #changes = new Map<string, BackupEntry | undefined>();
  #changedBytes = 0;

  constructor(store: AcceptorStore, meta: StoreBatch["meta"], ballots: Ballots, epoch: number) {
    [this.#store, this.#meta, this.#ballots, this.#epoch] = [store, meta, ballots, epoch];
  }

  /** Writes registers that do not exist yet. */
  async add(page: readonly BackupEntry[]): Promise<void> {
    // A page of small values can have tens of thousands, each of which takes far more memory in a batch.
    for (let at = 0; at < page.length; at += entriesMax) {
      const part = page.slice(at, at + entriesMax);
      this.count += part.length;
      await this.#write(part.map((entry) => [entry.key, entry]));
    }
  }

  async get(key: string): Promise<BackupEntry | undefined> {
    return (await this.getAll([key]))[0];
  }

  async getAll(keys: readonly string[]): Promise<readonly (BackupEntry | undefined)[]> {
    const stored = await this.#store.get(keys);
    return keys.map((key, at) =>
      this.#changes.has(key) ? this.#changes.get(key) : stored[at] && decodeEntry(key, stored[at]),
    );
  }

  async *scan(prefix: string): AsyncGenerator<readonly BackupEntry[], void, void> {
    const { end } = withPrefix(prefix);
    for (let after: string | undefined = cursorBefore(prefix); after !== undefined && isAtOrBelow(after, end);) {
      await this.flush();
      const { entries, last } = await this.#store.list(after, entriesMax, bytesMax, end);
      yield entries.filter(([key]) => key.startsWith(prefix)).map(([key, register]) => decodeEntry(key, register));
      after = last ? undefined : entries.at(-1)?.[0];
    }
  }

  async put(key: string, payload: Uint8Array): Promise<void> {
    await this.#change(key, { key, payload, version: 1 });
  }

  async delete(key: string): Promise<void> {
    await this.#change(key, undefined);
  }

  /** Writes the buffered changes. */
  async flush(): Promise<void> {
    if (this.#changes.size === 0) return;
    const stored = await this.#store.get([...this.#changes.keys()]);
    const changes = [...this.#changes].map(([key, entry], at) => {
      const before = stored[at] && decodeEntry(key, stored[at]);
      return [key, entry && { ...entry, version: (before?.version ?? 0) + 1 }] as const;
    });
    this.count += changes.filter(([, entry]) => entry !== undefined).length - stored.filter(Boolean).length;
    await this.#write(changes);
    this.#changes.clear();
    this.#changedBytes = 0;
  }

  async #change(key: string, entry: BackupEntry | undefined): Promise<void> {
    this.#changes.set(key, entry);
    this.#changedBytes += entry?.payload.length ?? 0;
    if (this.#changes.size >= entriesMax || this.#changedBytes >= bytesMax) await this.flush();
  }

  async #write(changes: readonly (readonly [string, BackupEntry | undefined])[]): Promise<void> {
    if ((this.#store.room?.() ?? "ample") !== "ample") {
      throw notAppliedError("NOSPACE", "not enough disk space to restore the data");
    }
    const { forgotten } = absentEnvelope({ floor: zeroBallot, epoch: this.#epoch });
    const ballot = this.#ballots.draw(this.#epoch);
    const encode = ({ payload, version, tag }: BackupEntry): Register => {
      const value = encodeEnvelope({ ballot, index: 0, version, payload, tag, entries: [], forgotten });
      return { promised: ballot, accepted: ballot, value };
    };
    const registers = changes.map(([key, entry]) => [key, entry && encode(entry)] as const);
    const { counter } = this.#ballots;
    await this.#store.write({ registers, meta: this.#meta, counter, registersTotal: this.count, isUnfinished: true });
  }
}

/** A restore writes neither promises nor tombstones, so every register has a payload. */
function decodeEntry(key: string, { value }: Register): BackupEntry {
  const { payload, version, tag } = decodeContent(value as Uint8Array);
  return { key, payload: payload as Uint8Array, version, tag };
}
