import type { IndexQuery, LocalIndex } from "@quorate/replica";
import { type WaitingEffect, afterTopic, decodeWaiting, effectQueues } from "./effect-entries.ts";

/**
 * Rotates through the waiting effects in the index, one page at a time. Every other page belongs to a second rotation
 * that skips the rest of each topic, so that a large backlog does not delay the other topics.
 */
export class WaitingScan {
  #afterEntry: IndexQuery["after"];
  #afterTopic: IndexQuery["after"];
  #skipsTopics = true;

  async next(index: LocalIndex, entriesMax: number): Promise<readonly WaitingEffect[]> {
    const queue = effectQueues.waiting;
    if (index.count(queue) === 0) return [];
    this.#skipsTopics = !this.#skipsTopics;
    const page = await index.page({
      queue,
      after: this.#skipsTopics ? this.#afterTopic : this.#afterEntry,
      entriesMax,
    });
    const last = page[entriesMax - 1];
    if (this.#skipsTopics) this.#afterTopic = last && afterTopic(decodeWaiting(last).topic);
    else this.#afterEntry = last;
    return page.map(decodeWaiting);
  }
}
