/** A place in the queues of some keys. */
export interface Turn {
  /** Settles when all that came before have given their turns back. */
  readonly given: Promise<void>;
  /** Settles when one of those that came before has changed one of the keys, from now on. */
  overtaken(): Promise<void>;
  /** Gives it back, or the place if it is not given yet. */
  end(): void;
}

/**
 * Lets the transactions of this node that share keys run one after the other, in the order in which they came: they would
 * refuse each other otherwise, and begin again.
 */
export class KeyMutex {
  /** By key: settles when the last one that asked for it has given its turn back. */
  readonly #last = new Map<string, Promise<void>>();
  readonly #overtaken = new Map<string, Set<() => void>>();

  /** All keys are asked for at once, so that nobody waits in a circle. */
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
        // Whoever comes behind this one comes behind those before it, too.
        void given.then(() => {
          for (const key of keys) if (this.#last.get(key) === ended) this.#last.delete(key);
          end();
        });
      },
    };
  }

  /** The one whose turn it is has changed these keys. */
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
