/** An item of a {@link Heap}. It can be in one heap at a time. */
export interface HeapItem {
  /** Items with a lower priority come first. It must not change while the item is in a heap. */
  priority: number;
  /** The position in the heap, which maintains this field. */
  index: number;
}

/** A binary min-heap that removes any item in logarithmic time. */
export class Heap<Item extends HeapItem> {
  readonly #items: Item[] = [];

  get first(): Item | undefined {
    return this.#items[0];
  }

  get size(): number {
    return this.#items.length;
  }

  /** Lists the items in no particular order. */
  [Symbol.iterator](): Iterator<Item> {
    return this.#items.values();
  }

  add(item: Item): void {
    this.#siftUp(item, this.#items.length);
  }

  /** Removes an item, which must be in this heap. */
  remove(item: Item): void {
    const last = this.#items.pop() as Item;
    if (last === item) return;
    if (last.priority < item.priority) this.#siftUp(last, item.index);
    else this.#siftDown(last, item.index);
  }

  #siftUp(item: Item, from: number): void {
    let index = from;
    while (index > 0) {
      const parent = this.#items[(index - 1) >> 1] as Item;
      if (parent.priority <= item.priority) break;
      const next = parent.index;
      this.#setAt(parent, index);
      index = next;
    }
    this.#setAt(item, index);
  }

  #siftDown(item: Item, from: number): void {
    let index = from;
    for (;;) {
      const left = this.#items[2 * index + 1];
      const right = this.#items[2 * index + 2];
      const child = left !== undefined && right !== undefined && right.priority < left.priority ? right : left;
      if (child === undefined || child.priority >= item.priority) break;
      const next = child.index;
      this.#setAt(child, index);
      index = next;
    }
    this.#setAt(item, index);
  }

  #setAt(item: Item, index: number): void {
    this.#items[index] = item;
    item.index = index;
  }
}
