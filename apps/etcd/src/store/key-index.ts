import type { KeyRange } from "./keys.ts";
import { type Version, bisect, countBefore, visibleAt } from "./versions.ts";

const blockKeysMax = 512;

interface Block {
  /** The lower bound of the keys. */
  readonly start: string;
  readonly keys: string[];
  /** The versions of each key, oldest first. */
  readonly versions: Version[][];
  /** No key has changed after this revision. */
  modRevision: number;
  /** The cached number of keys that exist at one revision. */
  counted: { readonly revision: number; readonly count: number } | undefined;
}

/**
 * The versions of all keys, in sorted blocks. Each page of a list reports how many keys remain at its revision. The
 * blocks cache that count, without which a paged list would take quadratic time.
 */
export class KeyIndex {
  readonly #blocks: Block[] = [{ start: "", keys: [], versions: [], modRevision: 0, counted: undefined }];

  get(key: string): readonly Version[] {
    const { block, offset } = this.#locate(key);
    return block.keys[offset] === key ? (block.versions[offset] as Version[]) : [];
  }

  /** Adds the newest version of a key, and returns the one before it. */
  append(version: Version): Version | undefined {
    const { block, index, offset } = this.#locate(version.key);
    block.modRevision = Math.max(block.modRevision, version.modRevision);
    if (block.counted && block.counted.revision >= version.modRevision) block.counted = undefined;
    if (block.keys[offset] === version.key) {
      const versions = block.versions[offset] as Version[];
      versions.push(version);
      return versions.at(-2);
    }
    block.keys.splice(offset, 0, version.key);
    block.versions.splice(offset, 0, [version]);
    if (block.keys.length > blockKeysMax) {
      block.counted = undefined;
      const [keys, versions] = [block.keys.splice(blockKeysMax / 2), block.versions.splice(blockKeysMax / 2)];
      this.#blocks.splice(index + 1, 0, { ...block, start: keys[0] as string, keys, versions });
    }
    return undefined;
  }

  /** Removes the oldest versions of an existing key. They must be invisible at every revision that can still be read. */
  trim(key: string, count: number): void {
    const { block, index, offset } = this.#locate(key);
    block.versions[offset] = (block.versions[offset] as Version[]).slice(count);
    if (block.versions[offset].length > 0) return;
    block.keys.splice(offset, 1);
    block.versions.splice(offset, 1);
    const left = this.#blocks[index - 1];
    if (left === undefined || (block.keys.length > 0 && left.keys.length + block.keys.length > blockKeysMax / 2))
      return;
    left.keys.push(...block.keys);
    left.versions.push(...block.versions);
    left.modRevision = Math.max(left.modRevision, block.modRevision);
    left.counted = undefined;
    this.#blocks.splice(index, 1);
  }

  /** Yields the keys that exist at a revision. The index must not change meanwhile. */
  *scan(range: KeyRange, revision: number, descending = false): Generator<Version> {
    const spans = this.#spans(range);
    for (const { block, from, to } of descending ? spans.toReversed() : spans) {
      for (let step = 0; step < to - from; step++) {
        const version = visibleAt(block.versions[descending ? to - 1 - step : from + step] as Version[], revision);
        if (version) yield version;
      }
    }
  }

  /** Finds the versions from `first` through `last`, unless that means visiting more than `limit` keys and versions. */
  search(range: KeyRange, first: number, last: number, limit: number): { found?: Version[]; searched: number } {
    const spans = this.#spans(range);
    const keys = spans.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);
    if (keys > limit) return { searched: spans.length };
    const found: Version[] = [];
    for (const versions of spans.flatMap(({ block, from, to }) => block.versions.slice(from, to))) {
      const [start, end] = [countBefore(versions, first), countBefore(versions, last + 1)];
      if (keys + found.length + end - start > limit) return { searched: limit };
      found.push(...versions.slice(start, end));
    }
    return { found, searched: keys + found.length };
  }

  count(range: KeyRange, revision: number): number {
    let total = 0;
    for (const { block, from, to } of this.#spans(range)) {
      if (to - from < block.keys.length) total += countVisible(block.versions.slice(from, to), revision);
      else {
        const effective = Math.min(revision, block.modRevision);
        if (block.counted?.revision !== effective) {
          block.counted = { revision: effective, count: countVisible(block.versions, effective) };
        }
        total += block.counted.count;
      }
    }
    return total;
  }

  #spans({ start, end }: KeyRange): { block: Block; from: number; to: number }[] {
    const [first, last] = [this.#locate(start), end === undefined ? undefined : this.#locate(end)];
    return this.#blocks.slice(first.index, last && last.index + 1).map((block) => ({
      block,
      from: block === first.block ? first.offset : 0,
      to: block === last?.block ? last.offset : block.keys.length,
    }));
  }

  #locate(key: string): { block: Block; index: number; offset: number } {
    const index = bisect(this.#blocks, ({ start }) => start <= key) - 1;
    const block = this.#blocks[index] as Block;
    return { block, index, offset: bisect(block.keys, (other) => other < key) };
  }
}

function countVisible(keys: readonly Version[][], revision: number): number {
  return keys.reduce((count, versions) => count + (visibleAt(versions, revision) ? 1 : 0), 0);
}
