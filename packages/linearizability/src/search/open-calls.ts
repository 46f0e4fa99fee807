import type { Schedule } from "./schedule.ts";

/**
 * The completed operations that are in progress at the search's current point in the history: called but not yet
 * returned. They are kept in two doubly linked lists in call order, one for writes and one for reads. Operations are
 * unlinked as the search passes them, and relinked in reverse on backtracking, so the cost of a step does not grow with
 * the length of the history.
 */
export class OpenCalls {
  readonly #calls: Float64Array;
  readonly #returns: Float64Array;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #end: number;
  #decision = 0;

  constructor({ required, readOnly, callOrder }: Schedule<unknown, unknown>) {
    this.#end = required.length;
    this.#calls = Float64Array.from(required, ({ call }) => call);
    this.#returns = Float64Array.from(required, ({ return: returned }) => returned);
    // Each list begins and ends with a sentinel.
    this.#next = new Int32Array(this.#end + 2);
    this.#previous = new Int32Array(this.#end + 2);
    for (const isRead of [false, true]) {
      const end = isRead ? this.#end + 1 : this.#end;
      let last = end;
      for (const number of [...callOrder.filter((each) => readOnly[each] === isRead), end]) {
        this.#next[last] = number;
        this.#previous[number] = last;
        last = number;
      }
    }
  }

  /**
   * Updates the lists to hold the operations in progress when operation number `decision` returns. The search may move
   * forwards or backwards.
   */
  moveTo(decision: number): void {
    while (this.#decision < decision) this.#remove(this.#decision++);
    while (this.#decision > decision) this.#restore(--this.#decision);
  }

  /** Returns the earliest-called operation in progress that may change the state. */
  firstWrite(): number | undefined {
    return this.nextAfter(this.#end);
  }

  /** Returns the earliest-called read-only operation in progress. */
  firstRead(): number | undefined {
    return this.nextAfter(this.#end + 1);
  }

  /** Returns the next operation in the same list (reads or writes), in call order. */
  nextAfter(number: number): number | undefined {
    const next = this.#next[number] ?? this.#end;
    if (next >= this.#end) return undefined;
    return (this.#calls[next] ?? 0) <= (this.#returns[this.#decision] ?? 0) ? next : undefined;
  }

  #remove(number: number): void {
    const next = this.#next[number] ?? this.#end;
    const previous = this.#previous[number] ?? this.#end;
    this.#next[previous] = next;
    this.#previous[next] = previous;
  }

  #restore(number: number): void {
    this.#next[this.#previous[number] ?? this.#end] = number;
    this.#previous[this.#next[number] ?? this.#end] = number;
  }
}
