import { hashKey } from "../records/digest.ts";

/** A deletion counts as at least this size, because every scan steps over it and the key's old versions. */
const deletionBytesMin = 512;
/** A record that shrinks by less is an ordinary overwrite, which writes enough to drive LevelDB's own compaction. */
const shrinkFactorMin = 4;
const slots = 2 ** 17;
const slotsPerRegion = 512;

/**
 * Estimates the bytes that a write frees, without reading the old record. An acceptor has read or written a register
 * before it changes it, so a fixed-size hash table of recent sizes is enough. A collision forgets the older size.
 */
export class RecordSizes {
  readonly #hashes = new Uint32Array(slots);
  readonly #sizes = new Uint32Array(slots);
  /** Marks the parts of the table that have entries. With few large records, most writes need not read the table. */
  readonly #usedRegions = new Uint8Array(slots / slotsPerRegion);

  onRead(key: Buffer, bytes: number): void {
    if (bytes > deletionBytesMin) this.#exchange(key, bytes);
  }

  /** Records a key's new size, which is undefined for a deletion. Returns the bytes freed. */
  onWritten(key: Buffer, bytes: number | undefined): number {
    const previous = this.#exchange(key, bytes ?? 0);
    if (bytes === undefined) return Math.max(deletionBytesMin, key.length + previous);
    return previous >= shrinkFactorMin * bytes ? previous - bytes : 0;
  }

  /** Stores a size and returns the previous one, or 0 if it is unknown. Small records do not evict others. */
  #exchange(key: Buffer, bytes: number): number {
    const hash = hashKey(key);
    const slot = hash % slots;
    const region = Math.floor(slot / slotsPerRegion);
    if (this.#usedRegions[region] === 0 && bytes <= deletionBytesMin) return 0;
    this.#usedRegions[region] = 1;
    const previous = this.#hashes[slot] === hash ? (this.#sizes[slot] ?? 0) : 0;
    if (previous > 0 || bytes > deletionBytesMin) {
      this.#hashes[slot] = hash;
      this.#sizes[slot] = bytes;
    }
    return previous;
  }
}
