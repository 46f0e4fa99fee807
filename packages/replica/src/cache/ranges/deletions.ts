import { BoundedMap, keyWeight } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { KeyRange } from "../../api/listing.ts";
import { decodePosition, isTombstone, revisionOf } from "../../encoding/envelope.ts";
import { isInRange } from "../../encoding/keys.ts";

/** The total weight of the keys that are retained. An older deletion is assumed to affect every key range. */
const rememberedMax = 4_096;

/** The keys whose tombstones this store accepted most recently. */
export class Deletions {
  readonly #keys: string[] = [];
  /** The revisions of stored tombstones, so that accepting one again before it is collected is not a new deletion. */
  readonly #revisions = new BoundedMap<string, string>(rememberedMax);
  #count = 0;
  /** The number of deletions that are no longer retained. */
  #forgotten = 0;
  #weight = 0;

  /** The number of deletions since this process started. */
  get count(): number {
    return this.#count;
  }

  /** Called after a register was durably written or removed. */
  onWritten(key: string, register: Register | undefined): void {
    if (register?.value === undefined || !isTombstone(register.value)) return void this.#revisions.delete(key);
    const revision = revisionOf(decodePosition(register.value));
    if (this.#revisions.get(key) === revision) return;
    this.#revisions.set(key, revision);
    this.#weight += keyWeight(key);
    while (this.#weight > rememberedMax && this.#forgotten < this.#count) {
      const oldest = this.#forgotten++ % rememberedMax;
      this.#weight -= keyWeight(this.#keys[oldest]);
      this.#keys[oldest] = "";
    }
    this.#keys[this.#count++ % rememberedMax] = key;
  }

  /** Whether a key in the range may have been deleted since {@link count} was `since`. */
  mayHaveDeletedIn(range: KeyRange, since: number): boolean {
    if (since < this.#forgotten) return true;
    for (let index = since; index < this.#count; index++) {
      if (isInRange(this.#keys[index % rememberedMax] as string, range)) return true;
    }
    return false;
  }
}
