import type { StoreId } from "@quorate/synod";
import type { FrameHeader, ResponseBody } from "../api/frame.ts";

/** The cluster and the sender's current configuration, as named in a request. */
export type Context = Omit<FrameHeader, "to">;

/** Receives a store's reply to the request at a position of a page. */
export type OnPageResponse = (store: StoreId, body: ResponseBody, at: number) => void;

/** Requests to the same stores, with consecutive attempt numbers. */
export interface Attempts {
  readonly first: number;
  count: number;
  readonly context: Context;
  /** An empty id stands for any store. */
  readonly stores: readonly (StoreId | "")[];
  /** For each request and store, whether it has replied. Undefined if a store may reply several times. */
  readonly hasReplied: boolean[] | undefined;
  replies: number;
  /** Undefined once they are closed. */
  onResponse: OnPageResponse | undefined;
}

/** The attempts that await replies, in the order of their numbers. */
export class AttemptTable {
  #ranges: Attempts[] = [];
  #closed = 0;

  /** Its numbers must be above all earlier ones. */
  add(attempts: Attempts): void {
    this.#ranges.push(attempts);
  }

  find(attempt: number): Attempts | undefined {
    for (let low = 0, high = this.#ranges.length; low < high;) {
      const middle = (low + high) >>> 1;
      const range = this.#ranges[middle] as Attempts;
      if (attempt < range.first) high = middle;
      else if (attempt >= range.first + range.count) low = middle + 1;
      else return range.onResponse && range;
    }
    return undefined;
  }

  /** Ignores all further replies. It may be called more than once. */
  close(attempts: Attempts): void {
    if (attempts.onResponse === undefined) return;
    attempts.onResponse = undefined;
    if (2 * ++this.#closed <= this.#ranges.length) return;
    this.#ranges = this.#ranges.filter(({ onResponse }) => onResponse !== undefined);
    this.#closed = 0;
  }
}
