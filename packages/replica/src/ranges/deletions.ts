import type { Register } from "@quorate/synod";
import type { KeyRange } from "../api/listing.ts";
import { decodeContent, isTombstone, revisionOf } from "../content/envelope.ts";
import { isInRange } from "../content/ranges.ts";

/** Deleted keys that are remembered. Of what is longer ago it is assumed that it was in any range. */
const rememberedMax = 4_096;

/** The keys whose tombstones this store accepted last. */
export class Deletions {
  readonly #keys: string[] = [];
  /** The revisions of tombstones that are in the store: they are promised and accepted again until they are collected. */
  readonly #revisions = new Map<string, string>();
  #count = 0;

  /** The number of deletions since this process started. */
  get count(): number {
    return this.#count;
  }

  /** A register was written or removed, durably. */
  written(key: string, register: Register | undefined): void {
    if (register?.value === undefined || !isTombstone(register.value)) return void this.#revisions.delete(key);
    const revision = revisionOf(decodeContent(register.value));
    if (this.#revisions.get(key) === revision) return;
    const [oldest] = this.#revisions.keys();
    if (oldest !== undefined && this.#revisions.size >= rememberedMax) this.#revisions.delete(oldest);
    this.#revisions.set(key, revision);
    this.#keys[this.#count++ % rememberedMax] = key;
  }

  /** Whether there may have been one in a range since there were so many. */
  isAnyIn(range: KeyRange, since: number): boolean {
    if (this.#count - since > rememberedMax) return true;
    for (let index = since; index < this.#count; index++) {
      if (isInRange(this.#keys[index % rememberedMax] as string, range)) return true;
    }
    return false;
  }
}
