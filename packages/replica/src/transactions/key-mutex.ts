/** A position in the wait queues of a set of keys. */
export interface Turn {
  /** Resolves when all earlier holders have released the keys. */
  readonly given: Promise<void>;
  /** Resolves when an earlier holder next changes one of the keys. */
  overtaken(): Promise<void>;
  /** Releases the keys, or leaves the queues if they have not been acquired yet. */
  end(): void;
}

/**
 * Runs this node's transactions on overlapping keys one at a time, in arrival order. Otherwise they would conflict and
 * restart.
 */
export class KeyMutex {
  /** For each key, a promise that resolves when its last waiter has released it. */
  readonly #last = new Map<string, Promise<void>>();
  readonly #overtaken = new Map<string, Set<() => void>>();

  /** Queues for all keys at once, which rules out deadlocks. */
  take(keys: readonly string[]): Turn {
    let end = (): void => {};
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    const before = keys.map((key) => this.#last.get(key) ?? Promise.resolve());
    const given = Promise.all(before).then(() => undefined);
    for (const key of keys) this.#last.set(key, ended);
    let tell: (() => void) | undefined;
    const forget = (): void => {
      if (tell !== undefined) for (const key of keys) remove(this.#overtaken, key, tell);
      tell = undefined;
    };
    return {
      given,
      overtaken: () =>
        new Promise((resolve) => {
          forget();
          tell = resolve;
          for (const key of keys) add(this.#overtaken, key, resolve);
        }),
      end: () => {
        forget();
        // A successor must also wait for this one's predecessors.
        void given.then(() => {
          for (const key of keys) if (this.#last.get(key) === ended) this.#last.delete(key);
          end();
        });
      },
    };
  }

  /** Notifies the waiters that the current holder changed these keys. */
  changed(keys: Iterable<string>): void {
    for (const key of keys) for (const tell of this.#overtaken.get(key) ?? []) tell();
  }
}

function add(all: Map<string, Set<() => void>>, key: string, tell: () => void): void {
  const some = all.get(key);
  if (some === undefined) all.set(key, new Set([tell]));
  else some.add(tell);
}

function remove(all: Map<string, Set<() => void>>, key: string, tell: () => void): void {
  const some = all.get(key);
  some?.delete(tell);
  if (some?.size === 0) all.delete(key);
}
