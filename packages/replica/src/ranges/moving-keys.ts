import { BoundedMap } from "@quorate/primitives";

/** Jobs pass through a range at about the same time, so only the latest rounds matter to them. */
const rememberedMax = 1_024;

/** The keys whose values the jobs of this node are moving, so that no two of them move the same one (R54). */
export class MovingKeys {
  /** For the keys that were last settled, the epoch in which an identity round has chosen their unlocked value. */
  readonly rewrittenIn: Map<string, number> = new BoundedMap(rememberedMax);
  readonly #released = new Map<string, Promise<void>>();

  /**
   * Waits until no other job has any of the keys, and resolves with the function that releases them. The caller must
   * then check whether they still differ. It must not wait for a window meanwhile, which the next job may hold.
   */
  async claim(keys: readonly string[]): Promise<() => void> {
    for (let busy; (busy = keys.find((key) => this.#released.has(key))) !== undefined;) await this.#released.get(busy);
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const key of keys) this.#released.set(key, promise);
    return () => {
      for (const key of keys) if (this.#released.get(key) === promise) this.#released.delete(key);
      resolve();
    };
  }
}
